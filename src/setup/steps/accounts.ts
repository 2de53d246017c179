import { idRange, isInRange } from '../../system/accounts/id-range.ts'
import { DEFAULT_ADMIN_GROUP } from '../answers.ts'
import { listSharedGroups, type LocalAccount, readEntries } from '../local-accounts.ts'
import type { SyncedAccount } from '../record.ts'
import {
  hasBegun,
  type PlanInput,
  run,
  type RunAction,
  type Step,
  type StepContext,
} from '../step.ts'
import { syncAccount } from '../sync-account.ts'

/** The day of expiry that disables an account. */
const DISABLED = '1'

/** Returns the local accounts that this server gets from its site. An old site file brings back no user who has left. */
export function findSiteAccounts({ origin, database }: PlanInput): readonly LocalAccount[] {
  const { accounts = [], admin } = origin.site ?? {}
  if (origin.kind !== 'join' || database === undefined || 'problem' in database) return accounts
  const uids = new Map(database.users.map(({ name, uid }) => [name, uid]))
  return accounts.filter(({ name, uid }) => name === admin?.name || uids.get(name) === uid)
}

/** True if users type their passwords at this server. Without a load balancer, only the first one checks them. */
export function checksPasswords({
  answers,
  origin,
}: Pick<PlanInput, 'answers' | 'origin'>): boolean {
  return origin.kind !== 'join' || (answers.cluster?.balancers.length ?? 0) > 0
}

/** Gives this server the local accounts of the site's users, with their uids, groups and passwords. */
export function accountsStep(context: StepContext): Step | undefined {
  const { origin, record, server } = context
  if (origin.site?.accounts === undefined) return undefined
  const accounts = findSiteAccounts(context)
  const syncedOf = ({ name, uid }: LocalAccount) =>
    record?.accounts?.[name]?.uid === uid ? record.accounts[name] : undefined
  return {
    name: 'accounts',
    title: "The users' accounts",
    inputs: [accounts, checksPasswords(context)],
    plan() {
      // After a removal, the accounts of the former first server are newer than its backup.
      const isNewer =
        origin.kind === 'restore' && !origin.isPromotion && hasBegun(context, 'backups')
      if (isNewer && server.postgres()?.hasData) return {}
      // An account that has come here before was deleted on purpose.
      const missing = accounts.filter(
        (account) => !server.account(account.name) && !syncedOf(account),
      )
      const [local, shadow] = [
        readEntries(server, '/etc/passwd'),
        readEntries(server, '/etc/shadow'),
      ]
      const own = accounts.filter((account) => local.has(account.name) || missing.includes(account))
      const groups = [...missing.map(({ group }) => group), ...own.flatMap(({ groups }) => groups)]
      const needed = [...new Map(groups.map((group) => [group.name, group])).values()]
      const shared = listSharedGroups(server, context.config)
      const syncs = own.map((account) => {
        const { name } = account
        const here = {
          shadow: shadow.get(name),
          shell: local.get(name)?.[5],
          groups: shared.filter(({ members }) => members.includes(name)).map((group) => group.name),
          synced: syncedOf(account),
        }
        return { name, ...syncAccount(account, here, checksPasswords(context)) }
      })
      const leavers = findLeavers(context)
      const synced = [...leavers, ...syncs].map(({ name, synced }) => [name, synced] as const)
      return {
        conflicts: [
          ...accounts.map((account) => findAccountConflict(context, account)),
          ...needed.map((group) => findGroupConflict(context, group)),
        ],
        actions: [
          ...needed.filter(({ name }) => server.group(name) === undefined).map(addGroup),
          ...missing.map((account) => addAccount(context, account)),
          ...syncs.flatMap(({ actions }) => actions),
          ...leavers.map(({ name }) => run('chage', '--expiredate', DISABLED, name)),
        ],
        notes: { accounts: { ...record?.accounts, ...Object.fromEntries(synced) } },
      }
    },
  }
}

function findAccountConflict({ origin, server }: StepContext, { name, uid }: LocalAccount) {
  const own = server.account(name)?.uid
  const holder = own === undefined ? server.account(uid) : undefined
  if (holder !== undefined)
    return `${name} needs the uid ${uid}, which belongs to ${holder.name} here. Give that account another uid.`
  // A join compares the uids of all users.
  const differs = origin.kind !== 'join' && own !== undefined && own !== uid
  return (
    differs && `${name} needs the uid ${uid}, but has ${own} here. Correct or remove that account.`
  )
}

function findGroupConflict({ server }: StepContext, { name, gid }: LocalAccount['group']) {
  const other = server.group(name) ?? server.group(gid)
  const isSame = other === undefined || (other.name === name && other.gid === gid)
  return (
    !isSame &&
    name !== DEFAULT_ADMIN_GROUP &&
    `The group ${name} needs the id ${gid}, but this server has the group ${other.name} with ${other.gid}. Correct or remove that group.`
  )
}

function addGroup({ name, gid }: LocalAccount['group']): RunAction {
  return run(
    'groupadd',
    ...(name === DEFAULT_ADMIN_GROUP ? ['--system'] : ['--gid', `${gid}`]),
    name,
  )
}

function addAccount({ origin, server }: StepContext, account: LocalAccount): RunAction {
  const { name, uid, group, comment, home, shell } = account
  // The doctor needs that one home. For other users, an empty home would hide a missing mount.
  const needsHome =
    origin.kind === 'restore' && name === origin.site?.admin?.name && !server.stat(home)
  const ids = ['--uid', `${uid}`, '--gid', `${group.gid}`, '--no-log-init']
  const login = ['--comment', comment, '--home-dir', home, '--shell', shell]
  // Subordinate ids would differ between nodes.
  const keys = ['HOME_MODE=0700', `UID_MAX=${uid}`, 'SUB_UID_COUNT=0', 'SUB_GID_COUNT=0']
  return run(
    'useradd',
    ...ids,
    ...login,
    ...keys.flatMap((key) => ['--key', key]),
    needsHome ? '--create-home' : '--no-create-home',
    name,
  )
}

/** Returns the accounts that the site had, and that its first server has deleted since. */
function findLeavers(context: StepContext): readonly { name: string; synced: SyncedAccount }[] {
  const { answers, config, database, origin, record, server } = context
  // Without the database's copy of the site, the accounts may be those of an old site file.
  if (answers.database !== 'local' && !checksPasswords(context)) return []
  const wasFirst = hasBegun(context, 'backups') && database !== undefined && 'users' in database
  const earlier = [
    ...Object.keys(record?.accounts ?? {}),
    ...(wasFirst ? database.users.map(({ name }) => name) : []),
  ]
  const current = new Set(origin.site?.accounts?.map(({ name }) => name))
  const range = idRange(config.accounts.uids)
  const local = readEntries(server, '/etc/passwd')
  return [...new Set(earlier)].flatMap((name) => {
    const [uid, before] = [Number(local.get(name)?.[1]), record?.accounts?.[name]]
    const isOwn = uid >= config.launcher.minimum_uid && !(range && isInRange(uid, range))
    if (current.has(name) || !isOwn || before?.expiry === DISABLED) return []
    return { name, synced: { password: '', groups: [], ...before, uid, expiry: DISABLED } }
  })
}
