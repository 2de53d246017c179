import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** Each record that was written, and not deleted on purpose, is in a file that its user can find. */
export function checkWork(history: History): readonly Finding[] {
  // Record 0 only says that the program has entered its folder.
  const written = eventsOf(history, 'journal').filter(
    ({ says, words }) => says === 'wrote' && words[0] !== '0',
  )
  const deletions = eventsOf(history, 'excuse').filter(({ why }) => why === 'deleted')
  return eventsOf(history, 'records').flatMap(({ at, began, found }) => {
    const deleted = new Set(deletions.filter((each) => each.at <= at).map(({ program }) => program))
    const lost = written.filter(
      (each) =>
        each.at < began &&
        !deleted.has(each.program) &&
        !found[each.program]?.includes(Number(each.words[0])),
    )
    return [...new Set(lost.map(({ program }) => program))].map((subject) => {
      const numbers = lost.filter(({ program }) => program === subject).map(({ words }) => words[0])
      return { at, subject, text: `These records are missing: ${numbers.join(', ')}.` }
    })
  })
}
