import { QUOTA_MANUAL } from '../system/linux/disk-quota.ts'
import { formatTime } from '../system/formats/format-time.ts'
import { canEnforceLimits } from './capacity.ts'
import { readEntries } from './local-accounts.ts'
import { PATHS } from './paths.ts'
import type { PlannedStep } from './plan.ts'
import type { StepContext } from './step.ts'
import { checksPasswords } from './steps/accounts.ts'
import { findOwnAddress, listOtherNodes } from './steps/cluster.ts'
import { findAdmin } from './steps/doctor.ts'
import { hasFirstServer } from './steps/first-server.ts'

/** Returns what the administrator still has to know or do after the steps, and at the end the address and the way to sign in. */
export function closingText(context: StepContext, steps: readonly PlannedStep[] = []): string {
  const restore = steps.find(({ name }) => name === 'restore')
  const hasChanged = steps.some(({ name }) =>
    ['configuration', 'certificate', 'cluster'].includes(name),
  )
  const notes = [
    ...restoreNotes(context, restore),
    ...clusterNotes(context, hasChanged),
    ...siteNotes(context),
    ...accountNotes(context),
  ].filter((note) => typeof note === 'string')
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

function restoreNotes(context: StepContext, restore: PlannedStep | undefined) {
  const { origin, answers, config } = context
  if (origin.kind !== 'restore') return []
  const isKept = restore?.actions.length === 0
  // A run that continues an earlier one does not know whether that one has loaded the backup.
  const data = restore === undefined ? 'Unless the database had survived, its data' : 'The data'
  const canFollow = origin.site?.authority !== undefined && answers.database === 'local'
  const locks = answers.cluster === undefined ? 'locks, ' : ''
  return [
    isKept
      ? 'The database had data, which stays as it is. To go back to the backup, use "atelier restore".'
      : `${data} is that of ${formatTime(origin.madeAt)}. Repeat what was restricted since: ${locks}revoked tokens, sign-outs, changed passwords, disabled accounts, and members of groups and teams.`,
    !isKept &&
      answers.cluster !== undefined &&
      'Each node stores the later locks that it knows again. Check them with "atelier user list", and repeat any that is missing.',
    !origin.isPromotion &&
      'A backup has no homes, team folders or output of jobs. Restore them from your backup of files.',
    config.auth.method === 'pam' &&
      (origin.site?.accounts === undefined
        ? 'Give the other users their accounts again, with their old uids.'
        : 'Accounts that Atelier did not know yet, and members of system groups such as sudo, are not restored.'),
    origin.isPromotion && `Point ${answers.site} to this server in your DNS.`,
    answers.cluster !== undefined &&
      (canFollow
        ? `On each other node, run: atelier setup --follow ${findOwnAddress(context)}`
        : 'Write a new site file, and repeat the join on the other nodes.'),
  ]
}

/** Names the command for the other nodes, if this run may have changed what they share. */
function clusterNotes(context: StepContext, hasChanged: boolean) {
  const { origin, siteFile } = context
  const address = findOwnAddress(context)
  const others = listOtherNodes(context)
  const isNeeded = origin.kind === 'new' && hasChanged && address !== undefined && others.length > 0
  return [
    isNeeded &&
      siteFile === undefined &&
      (hasFirstServer(context)
        ? `On each other node, run: atelier setup --follow ${address}`
        : 'Write a new site file, and repeat the join on the other nodes.'),
    others.some(({ url }) => address !== undefined && url.startsWith('http:')) &&
      origin.kind === 'new' &&
      'The other nodes send their traffic in clear text, and cannot reach this one, until they have joined again.',
    hasBalancer(context) &&
      'The traffic from your load balancer to port 8787 is not encrypted, so keep it in a network that you trust.',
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
    answers.apps !== undefined &&
      !context.areAppsInDns &&
      `*.${answers.apps.domain} has no address. Add that name to your DNS, and run: atelier doctor --only app-domain`,
    isFirst &&
      answers.certificate?.kind === 'self-signed' &&
      'Browsers warn about the self-signed certificate. To replace it, run: atelier setup --certificate certbot',
  ]
}

function accountNotes(context: StepContext) {
  const { config, server } = context
  const [admin, group] = [findAdmin(context), config.auth.admin_group]
  if (admin === undefined || group === undefined) return []
  const [, , members = ''] = readEntries(server, '/etc/group').get(group) ?? []
  const others = members.split(',').filter((name) => name !== '' && name !== admin)
  const [password] = readEntries(server, '/etc/shadow').get(admin) ?? []
  return [
    others.length > 0 &&
      `Administrators besides ${admin}: ${others.join(', ')}. To remove one, run: gpasswd --delete NAME ${group}`,
    checksPasswords(context) &&
      /^[!*]/.test(password ?? '') &&
      `${admin} has no password on this server, and cannot sign in yet. To set one, run: passwd ${admin}`,
  ]
}

function hasBalancer({ answers }: StepContext): boolean {
  return (answers.cluster?.balancers.length ?? 0) > 0
}
