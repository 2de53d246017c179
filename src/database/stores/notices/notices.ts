import type { NewNotice, Notice } from '../../../notices/notice.ts'
import type { NoticeStore } from '../../../notices/notice-store.ts'
import { sendHint } from '../../hints.ts'
import { storableText } from '../../storable-text.ts'
import { PostgresStore } from '../postgres-store.ts'

const COLUMNS = `id, text, severity, begins_at as "beginsAt", ends_at as "endsAt", dismissible,
  created_by as "createdBy", created_at as "createdAt", version`

export class PostgresNotices extends PostgresStore implements NoticeStore {
  /** Uses the database's clock, plus some minutes because the clocks of nodes may differ. */
  async current(): Promise<readonly Notice[]> {
    return this.database.query<Notice>(
      `select ${COLUMNS} from atelier.notices where ends_at is null or ends_at > now() - interval '5 minutes'`,
    )
  }

  async all(): Promise<readonly Notice[]> {
    return this.database.query<Notice>(`select ${COLUMNS} from atelier.notices`)
  }

  /** Throws if the id exists. */
  async insert(id: string, by: string, notice: NewNotice): Promise<Notice> {
    const { text, severity, beginsAt, endsAt, dismissible } = notice
    const [row] = await this.database.query<Notice>(
      `insert into atelier.notices (id, created_by, text, severity, begins_at, ends_at, dismissible)
       values ($1, $2, $3, $4, coalesce($5, now()), $6, $7) returning ${COLUMNS}`,
      [id, storableText(by), storableText(text), severity, beginsAt, endsAt, dismissible],
    )
    if (row === undefined) throw new Error('the insert returned no notice')
    sendHint(this.database, { kind: 'notice', id })
    return row
  }

  /** Uses a single statement; omitted fields stay unchanged. */
  async update(id: string, changes: Partial<NewNotice>): Promise<Notice | undefined> {
    const values: unknown[] = [storableText(id)]
    const parts = ['version = version + 1']
    const set = (column: string, value: unknown, sql = (place: string) => place): void => {
      if (value !== undefined) parts.push(`${column} = ${sql(`$${values.push(value)}`)}`)
    }
    set('text', changes.text === undefined ? undefined : storableText(changes.text))
    set('severity', changes.severity)
    set('begins_at', changes.beginsAt, (place) => `coalesce(${place}, now())`)
    set('ends_at', changes.endsAt)
    set('dismissible', changes.dismissible)
    const [row] = await this.database.query<Notice>(
      `update atelier.notices set ${parts.join(', ')} where id = $1 returning ${COLUMNS}`,
      values,
    )
    if (row !== undefined) sendHint(this.database, { kind: 'notice', id })
    return row
  }

  async remove(id: string): Promise<boolean> {
    const gone = await this.database.query(
      'delete from atelier.notices where id = $1 returning id',
      [storableText(id)],
    )
    if (gone.length > 0) sendHint(this.database, { kind: 'notice', id })
    return gone.length > 0
  }
}
