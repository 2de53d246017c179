import type { AuditEntry } from '../../audit/audit-entry.ts'
import type { Origin } from '../../audit/audit-event.ts'
import { detailTexts } from '../../audit/audit-text.ts'
import { toLabel } from '../shell/problems-by-field.ts'

const LABELS = new Map([
  ['means', 'Requested with'],
  ['run', 'Start number'],
  ['byToken', 'API token'],
  ['bySession', 'From session'],
  ['byJob', 'From job'],
  ['ide', 'IDE'],
])

const MEANS = new Map<string, string>(
  Object.entries({
    browser: 'a browser or a command on a server',
    token: 'an API token',
    session: 'the token of a session',
    job: 'the token of a job',
    schedule: 'a schedule',
  } satisfies Record<Origin['means'], string>),
)

/** Returns the details of an entry as labels and texts for the page. Exports and commands keep the stored names. */
export function detailWords(
  entry: Pick<AuditEntry, 'details'>,
): readonly (readonly [label: string, text: string])[] {
  return detailTexts(entry).map(([name, text]) => [
    LABELS.get(name) ?? toLabel(name),
    name === 'means' ? (MEANS.get(text) ?? text) : text,
  ])
}
