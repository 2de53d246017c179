import type { Audit } from '../../audit/audit-event.ts'
import type { ReadDocument } from '../../deliveries/mail/deliver-mail.ts'
import { findDocument } from '../../jobs/requests/job-result.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import { folderResponse } from '../files/file-json.ts'
import { type FileServers, filesUnavailable } from '../files/file-servers.ts'
import type { ScheduleStore } from '../../jobs/schedules/schedule-store.ts'

const FIRST_PAGE = { offset: 0, limit: 20, sort: 'name', descending: false, hidden: true }
/** A user can pause the file server, which must not hold up the mails of others. */
const READ_MS = 30_000
/** By how much the clock of a file server may be ahead. */
const CLOCKS_MS = 10_000

interface DocumentDeps {
  readonly jobs: Pick<JobStore, 'get'>
  readonly schedules: Pick<ScheduleStore, 'get'>
  readonly fileServers: Pick<FileServers, 'request' | 'open'>
  readonly audit: Audit
}

/** Returns a function that reads the document of a job as its user. The audit log counts that as a download. */
export function documentReader({
  jobs,
  schedules,
  fileServers,
  audit,
}: DocumentDeps): ReadDocument {
  return async ({ user, job: id, reader }, maxBytes) => {
    const job = await jobs.get(id)
    if (job?.user !== user) return 'missing'
    const schedule = job.schedule === null ? undefined : await schedules.get(job.schedule)
    if (schedule && !schedule.request.notify?.documentTo?.includes(reader)) return 'removed reader'
    const entry = await findDocument(job, async (query) => {
      const { entries } = await fileServers.request(user, folderResponse, {
        operation: 'list',
        ask: { ...FIRST_PAGE, ...query },
      })
      // No job leaves a link, and its target may be private.
      return entries.filter(({ link }) => !link)
    })
    if (entry === undefined) return 'missing'
    if (Date.parse(entry.modifiedAt) > Number(job.endedAt) + CLOCKS_MS) return 'changed'
    if (entry.size > maxBytes) return 'too large'
    const { body } = await fileServers.open(user, { operation: 'read', ask: { path: entry.path } })
    const timer = setTimeout(() => body.destroy(filesUnavailable()), READ_MS)
    body.once('close', () => clearTimeout(timer))
    const chunks: Buffer[] = []
    let bytes = 0
    for await (const chunk of body as AsyncIterable<Buffer>) {
      bytes += chunk.length
      if (bytes > maxBytes) return 'too large'
      chunks.push(chunk)
    }
    audit.record({
      action: 'file.downloaded',
      user,
      details: { path: entry.path, bytes, mailedTo: reader },
    })
    return { filename: entry.name.replace(`.${id}.`, '.'), content: Buffer.concat(chunks) }
  }
}
