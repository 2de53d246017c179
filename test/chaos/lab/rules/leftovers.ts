import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** At the end no process, socket, firewall rule or temporary file remains. */
export function checkLeftovers(history: History): readonly Finding[] {
  return eventsOf(history, 'leftovers').flatMap(({ at, items }) =>
    items.map((subject) => ({ at, subject, text: `This remains: ${subject}` })),
  )
}
