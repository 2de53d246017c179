import { canEnforceLimits } from './capacity.ts'
import { PATHS } from './paths.ts'
import type { StepContext } from './step.ts'
import { findAdmin } from './steps/doctor.ts'

/** Returns what the administrator still has to know or do, and at the end the address and the way to sign in. */
export function closingText(context: StepContext): string {
  const notes = [...originNotes(context), ...siteNotes(context)].filter((note) => note !== false)
  const address = context.config.routing.public_url ?? `https://${context.answers.site}`
  return [
    ...notes.map((note) => `- ${note}`),
    ...(notes.length > 0 ? [''] : []),
    `Atelier is at ${address}`,
    describeSignIn(context),
  ].join('\n')
}

function describeSignIn(context: StepContext): string {
  const { method, admin_group: adminGroup } = context.config.auth
  const admin = findAdmin(context)
  if (admin !== undefined) return `Sign in as ${admin}, with the password of that Linux account.`
  const where = method === 'pam' ? 'with a Linux account' : 'through your identity provider'
  return `Sign in ${where}.${adminGroup ? ` Members of ${adminGroup} are administrators.` : ''}`
}

function originNotes({ origin, answers, config, database, siteFile, record }: StepContext) {
  const isRestore = origin.kind === 'restore'
  const hadData = database !== undefined && 'hasData' in database && database.hasData
  return [
    isRestore &&
      hadData &&
      record?.steps['restore'] === undefined &&
      'The database had data, which stays as it is. To go back to the backup, use "atelier restore".',
    isRestore &&
      'A backup has no homes, team folders or output of jobs. Restore them from your backup of files.',
    isRestore &&
      config.auth.method === 'pam' &&
      'Give the other users their accounts again, with their old uids.',
    isRestore &&
      answers.cluster !== undefined &&
      'If this server has a new address, write a new site file, and repeat the join on the other nodes.',
    siteFile !== undefined &&
      `Copy ${siteFile} to each further server, and run there: atelier setup --join FILE. The file has the cluster key, so delete it afterwards.`,
    origin.kind !== 'join' &&
      `A daily backup goes to ${PATHS.backups}. Copy it to another server, and back up the homes too.`,
  ]
}

function siteNotes(context: StepContext) {
  const { answers, isSiteInDns, server, origin } = context
  const admin = findAdmin(context)
  const doctor = `atelier doctor${admin === undefined ? '' : ` --user ${admin}`}`
  const hasBalancer = (answers.cluster?.balancers.length ?? 0) > 0
  return [
    !canEnforceLimits(server) &&
      'This server has no cgroups for memory and processes, as in many containers. So its limits are weaker, and the doctor reports that.',
    hasBalancer && `Add port 8787 of this server to your load balancer. Then run: ${doctor}`,
    !hasBalancer &&
      !isSiteInDns &&
      `${answers.site} has no address, so nothing was tried under that name. Add it to your DNS, and run: ${doctor}`,
    origin.kind !== 'join' &&
      answers.certificate?.kind === 'self-signed' &&
      'Browsers warn about the self-signed certificate. To replace it, run: atelier setup --certificate certbot',
  ]
}
