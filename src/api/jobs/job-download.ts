import { Readable } from 'node:stream'
import { z } from 'zod'
import { OutputReader } from '../../jobs/output/output-reader.ts'
import type { Api } from '../api.ts'
import { OUTPUT_ERRORS, type JobOutputAccess, type NamedJob } from './job-access.ts'
import { MAX_POSITION, queryFlag, queryPosition } from '../request-fields.ts'

const readJobOutput = {
  id: 'readJobOutput',
  method: 'get',
  path: '/jobs/{id}/output',
  summary: 'Read the output of a job so far',
  params: { id: z.string() },
  query: {
    from: queryPosition().describe('The first byte, counted from 0.'),
    to: queryPosition(MAX_POSITION).describe(
      'The byte after the last one. Default: the end of the output.',
    ),
    download: queryFlag('`true` to download the output as a file.'),
  },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  responses: {
    200: {
      description: 'The bytes of both streams, in the order in which they were written.',
      headers: { 'Content-Disposition': 'The file name, for a download.' },
      texts: { 'text/plain': 'What the job has written, usually UTF-8.' },
    },
  },
} as const

/** `GET /jobs/{id}/output`: all or part of a job's output so far. */
export function jobDownloadRoutes(api: Api, { jobFor, jobFiles }: JobOutputAccess): void {
  api.add('read', readJobOutput, async (request) => {
    const { params, query } = request
    const job = await jobFor(request, params.id)
    const reader = await OutputReader.open(jobFiles(job.id))
    const size = (await reader?.size()) ?? 0
    const to = Math.min(size, query.to)
    const length = Math.max(0, to - query.from)
    const headers = {
      'Cache-Control': 'no-store',
      'Content-Length': String(length),
      ...(query.download === 'true' && { 'Content-Disposition': contentDisposition(job) }),
    }
    const content =
      reader === undefined
        ? ''
        : // Also close a reader that is never read, for example after a HEAD request.
          Readable.from(reader.chunks(query.from, to), { objectMode: false }).once(
            'close',
            () => void reader.close(),
          )
    return { status: 200, headers, text: { type: 'text/plain; charset=utf-8', content } }
  })
}

/**
 * Builds the header that names a downloaded file after the job. Only plain letters of the job's
 * name are kept.
 */
export function contentDisposition({ id, name }: NamedJob): string {
  const plain = name
    .normalize('NFKD')
    .replaceAll(/[^A-Za-z0-9._-]+/g, '-')
    .replaceAll(/^[-.]+|[-.]+$/g, '')
    .slice(0, 80)
  return `attachment; filename="${plain === '' ? 'job' : plain}-${id}.txt"`
}
