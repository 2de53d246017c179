import { eventsOf, type History } from '../history.ts'
import { OF_ADMINISTRATOR, OF_PEOPLE } from './actions/actions.ts'

/** Says how much the people have done. A run that did little on a busy machine proves little. */
export function labSummary(history: History): readonly string[] {
  const actions = eventsOf(history, 'action')
  const done = actions.filter(({ error }) => error === undefined).map(({ name }) => name)
  const counts = [...new Set(done)]
    .toSorted()
    .map((name) => `${name} ${done.filter((each) => each === name).length}`)
  const said = (word: string) =>
    eventsOf(history, 'journal').filter(({ says }) => says === word).length
  const missing = Object.keys({ ...OF_PEOPLE, ...OF_ADMINISTRATOR }).filter(
    (name) => !done.includes(name),
  )
  const excused = new Set(eventsOf(history, 'excuse').map(({ program }) => program))
  return [
    `${done.length} of ${actions.length} actions succeeded: ${counts.join(', ')}.`,
    ...(missing.length > 0 ? [`Never ran or never succeeded: ${missing.join(', ')}.`] : []),
    `${excused.size} of ${eventsOf(history, 'program').length} programs were excused, because an action may have stopped them or deleted their files.`,
    `Programs wrote ${said('wrote')} records, and ${said('result')} jobs reported a result. ${eventsOf(history, 'mail').length} mails arrived.`,
  ]
}
