import { type Event, eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'
import { readMark } from '../marks.ts'

const ADMINISTRATOR = 'p0'
const TEACHER = 'p1'
/** These keep the bare name of an erased user, so that old cookies stay invalid. */
const TABLES_OF_NAMES = new Set(['users', 'openid_users', 'sign_outs'])

/** No secret is in a table, log, process list or answer. Private texts reach no other user, and end with an erasure. */
export function checkSecrets(history: History): readonly Finding[] {
  const erasures = new Map(eventsOf(history, 'erased').map(({ person, at }) => [person, at]))
  return eventsOf(history, 'sighting')
    .filter(
      (each) => !isAllowed(each, each.at > (erasures.get(readMark(each.mark).person) ?? Infinity)),
    )
    .map(({ at, mark, source, where }) => ({
      at,
      subject: `${readMark(mark).kind} in ${where}`,
      text: `${mark} is in the ${source === 'answer' || source === 'mail' ? `${source} to` : source} ${where}.`,
    }))
}

function isAllowed({ mark, source, where }: Event<'sighting'>, isErased: boolean): boolean {
  const { kind, person } = readMark(mark)
  if (kind === 'secret') return false
  if (source === 'mail') return where === person && kind !== 'output'
  if (source === 'table') return !isErased || (kind === 'login' && TABLES_OF_NAMES.has(where))
  // The manual says that an erasure leaves the logs.
  if (source !== 'answer' || kind === 'login') return true
  return where === person || where === ADMINISTRATOR || (where === TEACHER && kind === 'title')
}
