import { z } from 'zod'
import type { Config } from '../config.ts'
import { idRange, isInRange } from '../system/accounts/id-range.ts'
import { DEFAULT_ADMIN_GROUP } from './answers.ts'
import type { Server } from './server.ts'

/** Smaller ids belong to groups of the system, such as sudo, which each server fills itself. */
const MIN_GID = 1000

const field = z.string().regex(/^[^:\p{Cc}]*$/u)
const name = field.regex(/^[^-]/)
const group = z.object({ name, gid: z.int().positive() })

export const accountSchema = z.object({
  name,
  uid: z.int().positive(),
  group,
  comment: field,
  home: field,
  shell: field,
  /** The fields of /etc/shadow from the hash of the password to the day of expiry. */
  shadow: z.array(field).length(7).readonly(),
  groups: z.array(group).readonly(),
})

/** An account of /etc/passwd, with all that another server needs to create it. */
export type LocalAccount = z.infer<typeof accountSchema>

/** Returns the lines of a file such as /etc/group, by their first field. */
export function readEntries(server: Server, file: string): ReadonlyMap<string, readonly string[]> {
  const lines = server.read(file)?.toString().split('\n') ?? []
  return new Map(lines.map((line) => line.split(':')).map(([key = '', ...fields]) => [key, fields]))
}

/** Returns the local groups whose members are the same on all nodes. Atelier itself fills the groups that it creates. */
export function listSharedGroups(server: Server, { accounts }: Config) {
  const range = idRange(accounts.uids)
  return [...readEntries(server, '/etc/group')]
    .map(([name, [, gid, members = '']]) => ({
      name,
      gid: Number(gid),
      members: members.split(','),
    }))
    .filter(
      ({ name, gid }) =>
        name === DEFAULT_ADMIN_GROUP || (gid >= MIN_GID && !(range && isInRange(gid, range))),
    )
}

/** Returns the accounts of those users that this server has in its own files, and not from a directory. */
export function listLocalAccounts(
  server: Server,
  config: Config,
  users: readonly { readonly name: string; readonly uid: number }[],
): readonly LocalAccount[] {
  const [passwd, shadow] = [readEntries(server, '/etc/passwd'), readEntries(server, '/etc/shadow')]
  const groupNames = new Map(
    [...readEntries(server, '/etc/group')].map(([name, [, gid]]) => [gid, name]),
  )
  const shared = listSharedGroups(server, config)
  return [...new Map(users.map(({ name, uid }) => [name, uid]))].flatMap(([name, uid]) => {
    const [, ownUid, gid, comment, home, shell] = passwd.get(name) ?? []
    if (Number(ownUid) !== uid || uid < config.launcher.minimum_uid) return []
    const { data } = accountSchema.safeParse({
      name,
      uid,
      comment,
      home,
      shell,
      group: { name: groupNames.get(gid) ?? name, gid: Number(gid) },
      shadow: shadow.get(name)?.slice(0, 7) ?? ['!', '', '', '', '', '', ''],
      groups: shared.filter(({ members }) => members.includes(name)),
    })
    return data ?? []
  })
}
