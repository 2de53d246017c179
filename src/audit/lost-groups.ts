import type { Audit } from './audit-event.ts'

/** Takes the groups that an account has now, and the groups that the rules for access name. */
export type GroupWatch = (
  account: { readonly user: string; readonly uid: number; readonly groups: readonly string[] },
  named: readonly string[],
) => void

/** Returns a watch that records when an account has left a named group since its previous lookup. */
export function recordLostGroups(audit: Audit): GroupWatch {
  const held = new Map<string, readonly string[]>()
  return ({ user, uid, groups }, named) => {
    const key = `${uid} ${user}`
    const lost =
      held.get(key)?.filter((group) => named.includes(group) && !groups.includes(group)) ?? []
    held.set(
      key,
      named.filter((group) => groups.includes(group)),
    )
    if (lost.length > 0)
      audit.record({ action: 'user.group-lost', user, details: { groups: [...new Set(lost)] } })
  }
}
