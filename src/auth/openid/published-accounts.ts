import { createHash } from 'node:crypto'
import { join } from 'node:path'
import type { Account, AccountSource } from '../../system/accounts/accounts.ts'
import { groupField } from '../../system/accounts/group-field.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

/** The ids of groups that have none: a range that no directory service uses. */
const FIRST_GROUP_ID = 2 ** 30

interface PublishedUser {
  readonly account: Account
  readonly groups: readonly string[]
}

/**
 * Writes accounts that only Atelier knows to the files `passwd` and `group` of a directory. There the name service of
 * the Launcher's container finds them (libnss-extrausers), so that the Launcher can submit jobs for these users.
 */
export class PublishedAccounts {
  readonly #directory: string
  readonly #users = new Map<string, PublishedUser>()

  constructor({ directory }: { readonly directory: string }) {
    this.#directory = directory
  }

  /** Returns a source like `source`, whose accounts are in the files before a caller gets them. */
  publishing(source: AccountSource): AccountSource {
    return {
      ...source,
      find: async (name) => {
        const account = await source.find(name)
        if (account !== undefined) this.#add(account, (await source.groupsOf(name)) ?? [])
        return account
      },
    }
  }

  #add(account: Account, groups: readonly string[]): void {
    const user = { account, groups }
    if (JSON.stringify(this.#users.get(account.name)) === JSON.stringify(user)) return
    const { passwd, group } = accountLines([
      ...new Map(this.#users).set(account.name, user).values(),
    ])
    for (const [name, lines] of Object.entries({ group, passwd })) {
      const text = lines.map((line) => `${line}\n`).join('')
      replaceFile(join(this.#directory, name), text, { mode: 0o644 })
    }
    this.#users.set(account.name, user)
  }
}

/** Returns the lines of passwd(5) and group(5) for these users. Omits what the formats cannot express. */
export function accountLines(users: readonly PublishedUser[]): {
  readonly passwd: readonly string[]
  readonly group: readonly string[]
} {
  const plain = users.filter(({ account: { name, home, shell } }) =>
    [name, home, shell].every(isField),
  )
  const passwd = plain.map(
    ({ account: { name, uid, gid, home, shell } }) => `${name}:x:${uid}:${gid}::${home}:${shell}`,
  )
  const members = new Map<string, string[]>()
  for (const { account, groups } of plain) {
    for (const group of groups.filter((each) => isField(groupField(each)))) {
      members.set(group, [...(members.get(group) ?? []), account.name])
    }
  }
  const taken = new Set<number>()
  const group = [...members].flatMap(([name, names]) => {
    const gid = groupId(name)
    // Two groups with one id would be the same group.
    if (taken.has(gid)) return []
    taken.add(gid)
    return [`${groupField(name)}:x:${gid}:${names.join(',')}`]
  })
  return { passwd, group }
}

function isField(text: string): boolean {
  return /^[^:,\p{Cc}]+$/u.test(text)
}

/** The same for a group on every node. */
function groupId(name: string): number {
  return (
    FIRST_GROUP_ID + (createHash('sha256').update(name).digest().readUInt32BE() % FIRST_GROUP_ID)
  )
}
