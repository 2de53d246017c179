import { canEnforceLimits } from '../capacity.ts'
import { run, type Step, type StepContext } from '../step.ts'

const PUBLIC_CHECKS = ['public-url', 'certificate-public', 'websocket', 'long-connections']

/** Returns the first administrator, if that is an account which exists before anybody has signed in. */
export function findAdmin({ answers: { signIn }, config }: StepContext): string | undefined {
  return signIn.method === 'pam' && config.auth.method === 'pam' ? signIn.admin : undefined
}

/** Runs the doctor. It leaves out only what the closing text names as the administrator's next task. */
export function doctorStep(context: StepContext): Step {
  const { answers, isSiteInDns, origin, server } = context
  return {
    name: 'doctor',
    title: 'The doctor',
    follows: ['admin-group', 'nginx', 'ides', 'services'],
    plan() {
      const isPublic = isSiteInDns && (answers.cluster?.balancers.length ?? 0) === 0
      // The doctor opens the sessions of a user at the public address.
      const admin = isPublic ? findAdmin(context) : undefined
      const skipped = [
        ...(isPublic ? [] : PUBLIC_CHECKS),
        ...(canEnforceLimits(server) ? [] : ['limits']),
        // Another node that is away is no fault of this server.
        ...(origin.kind === 'join' ? ['nodes'] : []),
        ...(origin.kind === 'restore' && answers.cluster !== undefined ? ['cluster'] : []),
      ]
      const user = admin === undefined ? [] : ['--user', admin]
      const skip = skipped.length === 0 ? [] : ['--skip', ...skipped]
      return { actions: [run('atelier', 'doctor', ...user, ...skip)] }
    },
  }
}
