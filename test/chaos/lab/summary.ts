import { eventsOf, type History } from '../history.ts'

/** Says how much the people have done. A run that did little on a busy machine proves little. */
export function labSummary(history: History): readonly string[] {
  const actions = eventsOf(history, 'action')
  const done = actions.filter(({ error }) => error === undefined).map(({ name }) => name)
  const counts = [...new Set(done)]
    .toSorted()
    .map((name) => `${name} ${done.filter((each) => each === name).length}`)
  const said = (word: string) =>
    eventsOf(history, 'journal').filter(({ says }) => says === word).length
  return [
    `${done.length} of ${actions.length} actions succeeded: ${counts.join(', ')}.`,
    `Programs wrote ${said('wrote')} records, and ${said('result')} jobs reported a result. ${eventsOf(history, 'mail').length} mails arrived.`,
  ]
}
