// Reads what a user publishes through that user's file server, whose answers are untrusted.
import { addAbortSignal } from 'node:stream'
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { PackHead, PackQuery } from '../../files/protocol.ts'
import { FRAMEWORKS } from '../../ides/apps/published/published-run.ts'
import { findDocument, hasDocument } from '../../jobs/requests/job-result.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import type { WithResult } from '../../publications/documents/follow-schedules.ts'
import { FORMS, MAX_FILES } from '../../publications/publication.ts'
import { sizeOf } from '../../publications/version-files.ts'
import { PackReader } from '../../system/files/pack.ts'
import { type FileServers, filesUnavailable } from '../files/file-servers.ts'
import { listResults } from '../files/list-results.ts'

const text = z
  .string()
  .min(1)
  .max(4096)
  .regex(/^[^\0\p{Cs}]*$/u)

/** Only a link may be outside the folder, and only above it. */
function isPlain({
  path,
  size,
  target,
}: {
  path: string
  size: number
  target?: string | undefined
}) {
  const below = target === undefined ? path : path.replace(/^(?:\.\.\/)+/, '')
  const hasOddName = below.split('/').some((name) => ['', '.', '..'].includes(name))
  return !hasOddName && (target === undefined || size === 0)
}

const packedFile = z
  .object({
    path: text,
    size: z.int().min(0),
    isExecutable: z.literal(true).optional(),
    target: text.optional(),
  })
  .refine(isPlain)

const packHead = z
  .object({
    form: z.enum(FORMS),
    entry: text,
    folder: text.startsWith('/'),
    framework: z.enum(FRAMEWORKS).optional(),
    live: z.array(text).max(100),
    leftOut: z.array(text).max(100),
    files: z.array(packedFile).max(MAX_FILES),
  })
  .refine(({ form, framework }) => (form === 'app') === (framework !== undefined))
  .refine(({ form, files }) => form === 'app' || files.every(({ target }) => target === undefined))

type Servers = Pick<FileServers, 'open' | 'request'>

/** Reads a pack for as long as `use` runs. The bytes throw STATE_CHANGED if a file changes meanwhile. */
export async function withPack<T>(
  fileServers: Servers,
  {
    user,
    signal,
    ...ask
  }: PackQuery & { readonly user: string; readonly signal?: AbortSignal | undefined },
  use: (head: PackHead, bytes: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  const { body } = await fileServers.open(user, { operation: 'pack', ask, isLong: true })
  body.on('error', () => undefined)
  if (signal) addAbortSignal(signal, body)
  try {
    const reader = new PackReader(body)
    const head = packHead.safeParse(await reader.head().catch(() => undefined))
    if (!head.success) throw filesUnavailable(head.error)
    return await use(head.data, bytesOf(reader, sizeOf(head.data.files), signal))
  } finally {
    body.destroy()
  }
}

async function* bytesOf(
  reader: PackReader,
  size: number,
  signal?: AbortSignal,
): AsyncGenerator<Buffer> {
  try {
    yield* reader.bytes(size)
    await reader.end()
  } catch (cause) {
    if (signal?.aborted) throw filesUnavailable(cause)
    const message =
      'A file changed while it was copied, or could not be read to its end. Publish it again.'
    throw new AtelierError('STATE_CHANGED', message, { cause })
  }
}

/** Returns the path of a job's report or notebook; undefined if there is none. A notebook shows more than its HTML. */
export async function findResult(
  fileServers: Servers,
  job: WorkbenchJob,
): Promise<string | undefined> {
  if (!hasDocument(job.kind)) return undefined
  const plain = { ...job, results: { folder: job.results?.folder } }
  return (await findDocument(plain, listResults(fileServers, job.user)))?.path
}

export function resultReader(fileServers: Servers): WithResult {
  return async (job, { showsCode, signal }, use) => {
    const { id, user, script, endedAt } = job
    const path = await findResult(fileServers, job)
    if (path === undefined || endedAt === null)
      throw new AtelierError(
        'FILE_NOT_FOUND',
        'The job has left no report or notebook, or that was removed.',
      )
    const query = { user, signal, path, showsCode, live: [], jobEndedAt: endedAt.getTime() }
    return withPack(fileServers, query, ({ form, entry, files }, bytes) => {
      if (form === 'app') throw filesUnavailable()
      const hasCode = (form === 'notebook' && showsCode) || undefined
      const content = {
        form,
        entry,
        source: script,
        hasCode,
        job: { id, endedAt: endedAt.toISOString() },
      }
      return use({ content, files, bytes })
    })
  }
}
