import type { Audit } from './audit-event.ts'

/** Takes the groups that an account has now, and the groups that the rules for access name. */
export type GroupWatch = (
  account: { readonly user: string; readonly uid: number; readonly groups: readonly string[] },
  named: readonly string[],
) => void

/**
 * Returns a watch that records when an account has left a named group since its previous lookup. `isFree` tells whether a name
 * was erased, released or renamed. Atelier itself has then deleted its groups, and must not write the name down again.
 */
export function recordLostGroups(
  audit: Audit,
  isFree: (user: string) => Promise<boolean>,
): GroupWatch {
  const record = async (user: string, groups: readonly string[]) => {
    if (await isFree(user).catch(() => false)) return
    audit.record({ action: 'user.group-lost', user, details: { groups: [...new Set(groups)] } })
  }
  const held = new Map<string, readonly string[]>()
  return ({ user, uid, groups }, named) => {
    const key = `${uid} ${user}`
    const lost =
      held.get(key)?.filter((group) => named.includes(group) && !groups.includes(group)) ?? []
    held.set(
      key,
      named.filter((group) => groups.includes(group)),
    )
    if (lost.length > 0) void record(user, lost)
  }
}
