import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sql } from '../../fixtures/postgres/replicated-database.ts'
import type { Event } from '../history.ts'
import { listProcesses } from '../site/processes.ts'
import type { Lab } from './lab.ts'
import { marksIn, readMark } from './marks.ts'

/** Records the marked texts in all tables and logs. */
export async function searchStored(lab: Lab): Promise<void> {
  const { site, recorder } = lab
  const ask = (text: string) => sql(site.database.primary, text)
  const tables = await ask(
    `select tablename::text as name, query_to_xml('select * from atelier.' || tablename, false, false, '')::text as rows
     from pg_tables where schemaname = 'atelier'`,
  )
  for (const { name, rows } of tables) note(lab, 'table', String(name), marksIn(String(rows)))
  for (const file of readdirSync(recorder.directory).filter((name) => name.endsWith('.log'))) {
    note(lab, 'log', file, marksIn(readFileSync(join(recorder.directory, file), 'utf8')))
  }
}

/** Records the new mails and their marked texts. Like a login, a reader's address has the id of its person. */
export function readMails(lab: Lab): void {
  for (const {
    messageId: id = '',
    subject = '',
    recipients,
    text,
    attachments,
  } of lab.mails.splice(0)) {
    lab.recorder.add('mail', { id, subject })
    const documents = attachments.map(({ content }) => Buffer.from(content as ArrayBuffer))
    note(lab, 'mail', readMark(recipients).person, marksIn([subject, text, ...documents].join(' ')))
  }
}

/** Records the secrets in the arguments of processes, which all accounts can read. */
export function searchProcesses(lab: Lab): void {
  for (const { command } of listProcesses()) {
    note(
      lab,
      'process',
      command[0] ?? '',
      marksIn(command.join(' ')).filter((mark) => readMark(mark).kind === 'secret'),
    )
  }
}

/** One mark of each kind and person is enough. */
function note(
  { recorder }: Lab,
  source: Event<'sighting'>['source'],
  where: string,
  marks: readonly string[],
): void {
  for (const mark of new Map(
    marks.map((each) => [JSON.stringify(readMark(each)), each]),
  ).values()) {
    recorder.add('sighting', { mark, source, where })
  }
}
