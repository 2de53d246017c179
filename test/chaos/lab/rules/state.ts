import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** The saved state of a session leaves its folder only with a removal, and then for the bin. */
export function checkState(history: History): readonly Finding[] {
  return eventsOf(history, 'saved-state').flatMap(({ at, session: subject, isRemoved, where }) => {
    if (where === 'home' || (where === 'bin' && isRemoved)) return []
    const text = isRemoved
      ? 'The saved state is not in the bin.'
      : 'The saved state is gone without a removal.'
    return [{ at, subject, text }]
  })
}
