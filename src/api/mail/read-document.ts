import { basename } from 'node:path'
import type { Audit } from '../../audit/audit-event.ts'
import type { ReadDocument } from '../../deliveries/mail/deliver-mail.ts'
import type { Attachment } from '../../deliveries/mail/smtp.ts'
import type { RunAs } from '../../environments/versions.ts'
import {
  findReaderFiles,
  MAX_READER_FILES,
  type WrittenFile,
} from '../../jobs/mail/reader-files.ts'
import { findDocument, hasDocument } from '../../jobs/requests/job-result.ts'
import type { JobStore } from '../../jobs/job-store.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { type FileServers, filesUnavailable } from '../files/file-servers.ts'
import { listResults } from '../files/list-results.ts'
import { runInHelper } from '../files/run-in-helper.ts'
import type { ScheduleStore } from '../../jobs/schedules/schedule-store.ts'

/** A user can pause the file server, which must not hold up the mails of others. */
const READ_MS = 30_000
/** By how much the clock of a file server may be ahead. */
const CLOCKS_MS = 10_000
/** How many of the user's last jobs are checked for the same files. */
const MAX_OTHER_JOBS = 200

interface DocumentDeps {
  readonly jobs: Pick<JobStore, 'get' | 'list'>
  readonly schedules: Pick<ScheduleStore, 'get'>
  readonly fileServers: Pick<FileServers, 'request' | 'open'>
  readonly homeOf: (user: string) => Promise<string>
  readonly audit: Audit
}

/** Returns a function that reads the document and the named files of a job as its user. The audit log counts that as downloads. */
export function documentReader(deps: DocumentDeps): ReadDocument {
  const { jobs, schedules, fileServers, homeOf, audit } = deps
  const runAs = runInHelper(fileServers, { name: 'reader-files', limit: READ_MS })
  return async ({ user, job: id, reader }, maxBytes) => {
    const job = await jobs.get(id)
    if (job?.user !== user) return 'missing'
    const schedule = job.schedule === null ? undefined : await schedules.get(job.schedule)
    if (schedule && !schedule.request.notify?.documentTo?.includes(reader)) return 'removed reader'
    const named = await findReaderFiles(runAs, job, await homeOf(user))
    if (named.hasEndedEarly) return 'ended early'
    const document = hasDocument(job.kind) ? await documentOf(deps, job) : []
    if (document === undefined) return 'missing'
    const files = [...document, ...named.written.filter(({ path }) => path !== document[0]?.path)]
    if (files.length === 0) return 'unwritten'
    if (named.written.length > MAX_READER_FILES) return 'too many'
    if (files.some(({ modifiedAt }) => modifiedAt > Number(job.endedAt) + CLOCKS_MS))
      return 'changed'
    if (await isWrittenForOthers(deps, runAs, { job, reader, written: named.written }))
      return 'shared'
    if (files.reduce((sum, { size }) => sum + size, 0) > maxBytes) return 'too large'
    const signal = AbortSignal.timeout(READ_MS)
    const attachments: Attachment[] = []
    let bytesLeft = maxBytes
    for (const { path } of files) {
      const content = await readFile(deps, { user, path, maxBytes: bytesLeft, signal })
      if (content === undefined) return 'too large'
      bytesLeft -= content.length
      const details = { path, bytes: content.length, mailedTo: reader }
      audit.record({ action: 'file.downloaded', user, details })
      attachments.push({ filename: basename(path).replace(`.${id}.`, '.'), content })
    }
    return { attachments, unwritten: named.unwritten }
  }
}

/** Returns whether a job for other readers, which has run since this one started, may have written one of these files. */
async function isWrittenForOthers(
  { jobs, homeOf }: DocumentDeps,
  runAs: RunAs,
  { job, reader, written }: { job: WorkbenchJob; reader: string; written: readonly WrittenFile[] },
): Promise<boolean> {
  if (written.length === 0) return false
  const createdBefore = new Date(Number(job.endedAt) + CLOCKS_MS)
  for (const other of await jobs.list({ user: job.user, createdBefore, limit: MAX_OTHER_JOBS })) {
    const { files = [], documentTo = [] } = other.notify ?? {}
    const overlaps =
      other.startedAt !== null && Number(other.endedAt ?? Infinity) > Number(job.startedAt)
    if (!overlaps || files.length === 0 || documentTo.includes(reader)) continue
    const theirs = await findReaderFiles(runAs, other, await homeOf(job.user))
    if (theirs.written.some((file) => written.some(({ path }) => path === file.path))) return true
  }
  return false
}

async function documentOf(
  { fileServers }: DocumentDeps,
  job: WorkbenchJob,
): Promise<readonly [WrittenFile] | undefined> {
  const entry = await findDocument(job, listResults(fileServers, job.user))
  return entry && [{ path: entry.path, size: entry.size, modifiedAt: Date.parse(entry.modifiedAt) }]
}

/** Returns undefined if the file is larger than `maxBytes`. */
async function readFile(
  { fileServers }: DocumentDeps,
  request: { user: string; path: string; maxBytes: number; signal: AbortSignal },
): Promise<Buffer | undefined> {
  const { user, path, maxBytes, signal } = request
  if (signal.aborted) throw filesUnavailable()
  const { body } = await fileServers.open(user, { operation: 'read', ask: { path } })
  const abort = () => body.destroy(filesUnavailable())
  signal.addEventListener('abort', abort)
  body.once('close', () => signal.removeEventListener('abort', abort))
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of body as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > maxBytes) return undefined
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
