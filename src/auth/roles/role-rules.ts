import type { Config } from '../../config.ts'
import type { Right } from '../../config/tables/roles-table.ts'

export type RoleTables = Config['roles']

/** The rights that include `view`, because their holder must find the user first. */
const WITH_VIEW: readonly Right[] = ['logs', 'stop', 'lock']

/** The facts that decide whether a role covers a user. */
export interface Subject {
  readonly name: string
  readonly groups: readonly string[]
  readonly isAdministrator: boolean
}

export function rolesFor(groups: readonly string[], roles: RoleTables): RoleTables {
  return Object.fromEntries(Object.entries(roles).filter(([, { group }]) => groups.includes(group)))
}

/** Returns the values of `over` of those roles that have this right. A right never extends to the users of another role. */
export function overFor(right: Right, roles: RoleTables): readonly string[] {
  const gives = (given: Right) => given === right || (right === 'view' && WITH_VIEW.includes(given))
  return Object.values(roles).flatMap(({ may, over }) => (may.some(gives) ? over : []))
}

/** Returns the names of the groups among values of `over`. */
export function groupsIn(over: readonly string[]): readonly string[] {
  return [...new Set(over.flatMap((value) => (value.startsWith('@') ? value.slice(1) : [])))]
}

/** True if one of the values of `over` covers the user. */
export function covers(over: readonly string[], subject: Subject): boolean {
  const { name, groups, isAdministrator } = subject
  if (isAdministrator) return false
  return over.some((each) =>
    each.startsWith('@') ? groups.includes(each.slice(1)) : each === '*' || each === name,
  )
}
