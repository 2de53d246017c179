import { Readable } from 'node:stream'
import { z } from 'zod'
import { encodeFrames } from '../../jobs/output/output-frame.ts'
import { OutputReader } from '../../jobs/output/output-reader.ts'
import { readFrames } from '../../jobs/output/read-frames.ts'
import type { Api } from '../api.ts'
import { queryPosition } from '../request-fields.ts'
import { type JobOutputAccess, OUTPUT_ERRORS } from './job-access.ts'

const readJobOutputFrames = {
  id: 'readJobOutputFrames',
  method: 'get',
  path: '/jobs/{id}/output/frames',
  summary: 'Read the output of a job so far, with its streams',
  description:
    'For large outputs, this is much faster than `followJob`. To get the rest, call that operation with `to` of the last complete frame.',
  params: { id: z.string() },
  query: { from: queryPosition().describe('The first byte, counted from 0.') },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  responses: {
    200: {
      description: 'The output in frames, which end after a whole character.',
      texts: {
        'application/octet-stream':
          'Each frame is a line of JSON with `from`, `to` and `segments`, followed by the bytes between these two offsets. Each segment has `from`, `to`, and a `type` as in `followJob`. Skip the bytes outside of all segments.',
      },
    },
  },
} as const

/** `GET /jobs/{id}/output/frames`: a job's output so far, for clients that separate standard output from standard error. */
export function jobOutputFrameRoutes(api: Api, { jobFor, jobFiles }: JobOutputAccess): void {
  api.add('read', readJobOutputFrames, async (request) => {
    const job = await jobFor(request, request.params.id)
    const reader = await OutputReader.open(jobFiles(job.id))
    const content =
      reader === undefined
        ? ''
        : Readable.from(encodeFrames(readFrames(reader, request.query.from)), { objectMode: false })
            // Also close a reader that is never read, for example after a HEAD request.
            .once('close', () => void reader.close())
    const text = { type: 'application/octet-stream', content }
    return { status: 200, headers: { 'Cache-Control': 'no-store' }, text }
  })
}
