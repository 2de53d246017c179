import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** Exactly the readers of a publication get it, and they get its last version. */
export function checkAudience(history: History): readonly Finding[] {
  return eventsOf(history, 'reading')
    .filter(({ read, expected }) => read !== expected)
    .map(({ at, person, owner, read, expected }) => ({
      at,
      subject: owner,
      text: `${person} got ${read ?? 'nothing'} of the report of ${owner}, instead of ${expected ?? 'nothing'}.`,
    }))
}
