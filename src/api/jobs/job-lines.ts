import { z } from 'zod'
import { OutputReader } from '../../jobs/output/output-reader.ts'
import { readLines, type OutputLines } from '../../jobs/output/read-lines.ts'
import { searchLines, type FoundLines } from '../../jobs/output/search-lines.ts'
import type { Api } from '../api.ts'
import { OUTPUT_ERRORS, type JobOutputAccess } from './job-access.ts'
import { queryFlag, queryInteger, queryPosition } from '../request-fields.ts'

/** Time limit of one search in ms. The client continues it with another request. */
const SEARCH_MS = 1500

const params = { id: z.string() }
const NOTHING: OutputLines = { lines: [], from: 0, at: 0, total: 0, bytes: 0 }

const readJobLines = {
  id: 'readJobLines',
  method: 'get',
  path: '/jobs/{id}/lines',
  summary: "Read lines of a job's output",
  description:
    'Lines longer than 8 KiB are split. Administrators with the scope "admin" can read the jobs of other users.',
  params,
  query: {
    from: queryPosition().describe('The first line, counted from 0.'),
    count: queryInteger(1, 1000, 200).describe('Maximum number of lines.'),
  },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  responses: {
    200: {
      description: 'The lines, and the total size of the output.',
      body: z.object({
        lines: z.array(
          z.object({
            text: z.string(),
            type: z
              .enum(['stdout', 'stderr', 'mixed'])
              .describe('`mixed` if both streams wrote the line.'),
          }),
        ),
        from: z.int().describe('The number of the first line returned.'),
        at: z.int().describe('The byte at which that line begins.'),
        total: z.int().describe('Total number of lines.'),
        bytes: z.int().describe('Size of the output in bytes.'),
        complete: z.boolean().describe('False while more output may follow.'),
      }),
    },
  },
} as const

const searchJobOutput = {
  id: 'searchJobOutput',
  method: 'get',
  path: '/jobs/{id}/search',
  summary: "Search a job's output",
  description:
    'Each request searches for a short time. Continue with `next` until it is null. Matches across line ends are not found.',
  params,
  query: {
    text: z
      .string()
      .min(1)
      .max(1000)
      .regex(/^[^\r\n]*$/, 'must not contain line breaks')
      .describe('The text to find; not a regular expression.'),
    from: queryPosition().describe('The first line to search, counted from 0.'),
    limit: queryInteger(1, 1000, 100).describe('Maximum number of lines.'),
    case: queryFlag('`true` for a case-sensitive search.'),
  },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  responses: {
    200: {
      description: 'Matching lines. `next` is the line from which to continue.',
      body: z.object({
        matches: z.array(z.object({ line: z.int(), text: z.string() })),
        next: z.int().nullable(),
      }),
    },
  },
} as const

/** `GET /jobs/{id}/lines` and `/search`: reads and searches a job's output by line. */
export function jobLineRoutes(api: Api, deps: JobOutputAccess): void {
  const { jobFiles, isJobComplete } = deps

  const reading = async <T>(id: string, none: T, read: (reader: OutputReader) => Promise<T>) => {
    const reader = await OutputReader.open(jobFiles(id))
    if (reader === undefined) return none
    try {
      return await read(reader)
    } finally {
      await reader.close()
    }
  }

  api.add('read', readJobLines, async ({ params: { id }, query: { from, count } }) => {
    // Ask first: everything stored before the end of the job is then included.
    const complete = await isJobComplete(id)
    const none = { ...NOTHING, from }
    const lines = await reading(id, none, (reader) => readLines(reader, from, count))
    return { status: 200, body: { ...lines, complete } }
  })

  api.add('read', searchJobOutput, async ({ params: { id }, query, ctx }) => {
    const until = performance.now() + SEARCH_MS
    const search = {
      text: query.text,
      from: query.from,
      limit: query.limit,
      isCaseSensitive: query.case === 'true',
      isOver: () => performance.now() > until || ctx.req.destroyed,
    }
    const none: FoundLines = { matches: [], next: null }
    return { status: 200, body: await reading(id, none, (reader) => searchLines(reader, search)) }
  })
}
