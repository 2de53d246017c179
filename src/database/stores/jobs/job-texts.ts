import { createHash } from 'node:crypto'
import type { JobTexts } from '../../../jobs/requests/submitted-text.ts'
import { PostgresStore } from '../postgres-store.ts'

export class PostgresJobTexts extends PostgresStore implements JobTexts {
  /** Renews the time of an existing row, which protects it from removal until its job is inserted. */
  async store(text: Buffer): Promise<string> {
    const digest = createHash('sha256').update(text).digest('hex')
    await this.database.query(
      `insert into atelier.job_texts (digest, content) values ($1, $2)
       on conflict (digest) do update set stored_at = now()`,
      [digest, text],
    )
    return digest
  }

  async get(digest: string | undefined): Promise<Buffer | undefined> {
    if (digest === undefined) return undefined
    const [row] = await this.database.query<{ readonly content: Buffer }>(
      'select content from atelier.job_texts where digest = $1',
      [digest],
    )
    return row?.content
  }
}
