import { IDE_NAMES } from '../../config/ide-names.ts'
import { canEnforceLimits } from '../capacity.ts'
import { run, type RunAction, type Step, type StepContext } from '../step.ts'
import { listOtherNodes } from './cluster.ts'

/** The checks that use the public address. */
const PUBLIC_CHECKS = [
  'public-url',
  'certificate-public',
  'websocket',
  'long-connections',
  ...IDE_NAMES.map((name) => `ide-${name}`),
]

/** Returns the first administrator, if that is an account which exists before anybody has signed in. */
export function findAdmin({ answers: { signIn }, config }: StepContext): string | undefined {
  return signIn.method === 'pam' && config.auth.method === 'pam' ? signIn.admin : undefined
}

/** Runs the doctor, which also starts each IDE as the first administrator. */
export function doctorStep(context: StepContext): Step {
  const admin = findAdmin(context)
  return {
    name: 'doctor',
    title: 'The doctor',
    follows: ['admin-group', 'nginx', 'ides', 'services'],
    plan: () => ({ actions: [doctor(context, admin === undefined ? [] : ['--user', admin])] }),
  }
}

/** Returns the checks for a run without that step. They start no session, and write no file. */
export function quickChecks(context: StepContext): readonly RunAction[] {
  const hasNginx = context.origin.kind !== 'join' && context.answers.certificate !== undefined
  const units = ['atelier-launcher', 'atelier', ...(hasNginx ? ['nginx'] : [])]
  const isActive = (unit: string) => ({
    ...run('systemctl', 'is-active', unit),
    advice: `To start it, run: systemctl start ${unit}`,
  })
  return [...units.map(isActive), doctor(context, [])]
}

/** Leaves out only what the closing text names, or what other servers decide. */
function doctor(context: StepContext, options: readonly string[]): RunAction {
  const { answers, isSiteInDns, origin, server } = context
  const isPublic = isSiteInDns && (answers.cluster?.balancers.length ?? 0) === 0
  // Nodes that have not changed over to TLS cannot reach this one yet.
  const isMixed = listOtherNodes(context).some(
    ({ url, isOnline }) => isOnline && url.startsWith('http:'),
  )
  const skipped = [
    ...(isPublic ? [] : PUBLIC_CHECKS),
    ...(answers.apps === undefined || (isPublic && context.areAppsInDns) ? [] : ['app-domain']),
    ...(canEnforceLimits(server) ? [] : ['limits']),
    // Other nodes may be away, or wait for the site file that this run writes.
    ...(answers.cluster === undefined ? [] : ['nodes', 'peers-alike']),
    ...((origin.kind === 'restore' || isMixed) && answers.cluster !== undefined ? ['cluster'] : []),
  ]
  return run('atelier', 'doctor', ...options, ...(skipped.length > 0 ? ['--skip', ...skipped] : []))
}
