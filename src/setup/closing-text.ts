import { QUOTA_MANUAL } from '../system/linux/disk-quota.ts'
import { canEnforceLimits } from './capacity.ts'
import { PATHS } from './paths.ts'
import type { Server } from './server.ts'
import type { StepContext } from './step.ts'
import { findAdmin } from './steps/doctor.ts'

/** Returns what the administrator still has to know or do after the steps, and at the end the address and the way to sign in. */
export function closingText(context: StepContext): string {
  const notes = [restoreNotes, siteNotes, accountNotes]
    .flatMap((findNotes) => findNotes(context))
    .filter((note) => note !== false)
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

function restoreNotes({ origin, answers, config, database, record }: StepContext) {
  if (origin.kind !== 'restore') return []
  const hadData = database !== undefined && 'hasData' in database && database.hasData
  return [
    hadData &&
      record?.steps['restore'] === undefined &&
      'The database had data, which stays as it is. To go back to the backup, use "atelier restore".',
    'A backup has no homes, team folders or output of jobs. Restore them from your backup of files.',
    config.auth.method === 'pam' &&
      'Give the other users their accounts again, with their old uids.',
    answers.cluster !== undefined &&
      'If this server has a new address, write a new site file, and repeat the join on the other nodes.',
  ]
}

function siteNotes(context: StepContext) {
  const { answers, isSiteInDns, server, origin, siteFile } = context
  const admin = findAdmin(context)
  const doctor = `atelier doctor${admin === undefined ? '' : ` --user ${admin}`}`
  const isFirst = origin.kind !== 'join'
  const homes =
    context.config.accounts.uids === undefined ? answers.homes : context.config.accounts.homes
  const hasTimer = server.stat(`${PATHS.units}/timers.target.wants/atelier-backup.timer`)
  return [
    siteFile !== undefined &&
      `Copy ${siteFile} to each further server, and run there: atelier setup --join FILE. The file has the cluster key, so delete it afterwards.`,
    isFirst &&
      (hasTimer
        ? `A daily backup goes to ${PATHS.backups}. Copy it to another server, and back up the homes too.`
        : 'There is no daily backup, because atelier-backup.timer is not enabled.'),
    !canEnforceLimits(server) &&
      'This server has no cgroups for memory and processes, as in many containers. So its limits are weaker, and the doctor reports that.',
    isFirst &&
      !server.hasQuotas(homes) &&
      `This server enforces no disk quotas in ${homes}, so one user can fill that disk. To turn them on, see ${QUOTA_MANUAL}`,
    hasBalancer(context) &&
      `Add port 8787 of this server to your load balancer. Then run: ${doctor}`,
    !hasBalancer(context) &&
      !isSiteInDns &&
      `${answers.site} has no address, so nothing was tried under that name. Add it to your DNS, and run: ${doctor}`,
    isFirst &&
      answers.certificate?.kind === 'self-signed' &&
      'Browsers warn about the self-signed certificate. To replace it, run: atelier setup --certificate certbot',
  ]
}

function accountNotes(context: StepContext) {
  const { config, origin, server } = context
  const [admin, group] = [findAdmin(context), config.auth.admin_group]
  if (admin === undefined || group === undefined) return []
  const [, , , members = ''] = findEntry(server, '/etc/group', group)
  const others = members.split(',').filter((name) => name !== '' && name !== admin)
  const [, password] = findEntry(server, '/etc/shadow', admin)
  return [
    others.length > 0 &&
      `Administrators besides ${admin}: ${others.join(', ')}. To remove one, run: gpasswd --delete NAME ${group}`,
    (origin.kind !== 'join' || hasBalancer(context)) &&
      /^[!*]/.test(password ?? '') &&
      `${admin} has no password on this server, and cannot sign in yet. To set one, run: passwd ${admin}`,
  ]
}

function hasBalancer({ answers }: StepContext): boolean {
  return (answers.cluster?.balancers.length ?? 0) > 0
}

/** Returns the fields of a name's line in a file such as /etc/group. */
function findEntry(server: Server, file: string, name: string): readonly string[] {
  const lines = server.read(file)?.toString().split('\n') ?? []
  return lines.find((line) => line.startsWith(`${name}:`))?.split(':') ?? []
}
