import type { Assignment } from './assignment.ts'

/** The entries of /etc/passwd and /etc/group, by their ids. */
export interface AccountFiles {
  readonly users: ReadonlyMap<number, { readonly name: string; readonly gid: number }>
  readonly groups: ReadonlyMap<
    number,
    { readonly name: string; readonly members: ReadonlySet<string> }
  >
}

export type Command = readonly [program: string, ...args: string[]]

/** Subordinate ids would differ between nodes, and could overlap the ids of other accounts. */
const NO_SUBORDINATE_IDS = ['--key', 'SUB_UID_COUNT=0', '--key', 'SUB_GID_COUNT=0']

/** Not the user's name, because users can often choose that, and settings give rights to the names of groups. */
export function privateGroup(id: number): string {
  return `user-${id}`
}

/** Returns whether the server has this account or group, or for a retired id that nothing of it is left. */
export function isApplied({ id, name, isGroup }: Assignment, files: AccountFiles): boolean {
  if (isGroup) return files.groups.get(id)?.name === name
  return name === null ? !hasPrivateGroup(id, files) : ownAccount(id, files) === name
}

/** Returns the keys that the name service must not know before Atelier creates this account or group. */
export function keysToBeFree(
  { id, name, isGroup }: Assignment,
  files: AccountFiles,
): readonly (readonly ['passwd' | 'group', string])[] {
  if (name === null) return []
  const ofGroup = !isGroup && hasPrivateGroup(id, files) ? [] : [['group', `${id}`] as const]
  return [[isGroup ? 'group' : 'passwd', name], ['passwd', `${id}`], ...ofGroup]
}

/** Returns the commands for an assignment that is not applied yet. None of them touches a home. */
export function commandsFor(
  { id, name, isGroup, home }: Assignment,
  files: AccountFiles,
): readonly Command[] {
  const commands: Command[] = []
  if (name === null) {
    const account = ownAccount(id, files)
    if (account !== undefined) commands.push(['userdel', '--', account])
    return [...commands, ['groupdel', '--', privateGroup(id)]]
  }
  if (isGroup) return [['groupadd', '--gid', `${id}`, '--', name]]
  if (!hasPrivateGroup(id, files))
    commands.push(['groupadd', '--gid', `${id}`, '--', privateGroup(id)])
  const ids = ['--uid', `${id}`, '--gid', `${id}`, '--key', `UID_MAX=${id}`, ...NO_SUBORDINATE_IDS]
  const login = ['--no-create-home', '--home-dir', `${home}`, '--shell', '/bin/bash']
  return [...commands, ['useradd', ...ids, ...login, '--no-log-init', '--', name]]
}

/** Returns the commands after which a user is in exactly the `wanted` ones of Atelier's `groups`. */
export function memberCommands(
  user: string,
  wanted: readonly Assignment[],
  groups: readonly Assignment[],
  files: AccountFiles,
): readonly Command[] {
  return groups.flatMap((group): Command[] => {
    const isWanted = wanted.some(({ id }) => id === group.id)
    if (!isApplied(group, files) || isWanted === isMember(user, group, files)) return []
    return [['gpasswd', isWanted ? '--add' : '--delete', user, `${group.name}`]]
  })
}

export function isMember(user: string, { id }: Assignment, files: AccountFiles): boolean {
  return files.groups.get(id)?.members.has(user) ?? false
}

/** Returns the name of the account with this uid if Atelier has created it. */
function ownAccount(id: number, files: AccountFiles): string | undefined {
  const user = files.users.get(id)
  return user?.gid === id && hasPrivateGroup(id, files) ? user.name : undefined
}

function hasPrivateGroup(id: number, files: AccountFiles): boolean {
  return files.groups.get(id)?.name === privateGroup(id)
}
