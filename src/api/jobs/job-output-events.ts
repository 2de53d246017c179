import { z } from 'zod'
import { followOutput } from '../../jobs/output/follow-output.ts'
import { OutputReader } from '../../jobs/output/output-reader.ts'
import type { Api, StreamOf } from '../api.ts'
import { OUTPUT_ERRORS, type JobOutputAccess } from './job-access.ts'
import { queryPosition } from '../request-fields.ts'

const followJob = {
  id: 'followJob',
  method: 'get',
  path: '/jobs/{id}/output/events',
  summary: 'Follow the output of a job',
  description:
    'The id of an event is the start of the next one. A client that reconnects with Last-Event-ID misses nothing and gets nothing twice.',
  params: { id: z.string() },
  query: { from: queryPosition().describe('The first byte, counted from 0.') },
  headers: {
    'last-event-id': z
      .string()
      .regex(/^\d{1,15}$/)
      .optional(),
  },
  errors: OUTPUT_ERRORS,
  atHolder: 'job',
  events: {
    output: z.object({
      from: z.int().describe('The first byte of this output.'),
      to: z.int().describe('The byte after the last one.'),
      pieces: z.array(
        z.object({
          type: z.enum(['stdout', 'stderr', 'mixed']),
          text: z.string(),
          base64: z.string().optional().describe('The exact bytes, if they are not UTF-8.'),
        }),
      ),
    }),
    size: z
      .object({ lines: z.int(), bytes: z.int(), complete: z.boolean() })
      .describe('The size of the output, whenever it changes.'),
    end: z.object({}).describe("The job's output is complete."),
  },
} as const

/** `GET /jobs/{id}/output/events`: follows the output of a job. */
export function jobOutputEventRoutes(api: Api, deps: JobOutputAccess): void {
  api.addStream('read', followJob, ({ params, query, headers }) => {
    const last = headers['last-event-id']
    const from = last === undefined ? query.from : Number(last)
    return (stream) => void follow(stream, { id: params.id, from }, deps)
  })
}

async function follow(
  stream: StreamOf<typeof followJob>,
  { id, from }: { id: string; from: number },
  { jobFiles, isJobComplete, hasJobLeft, stopping }: JobOutputAccess,
): Promise<void> {
  const signal = AbortSignal.any([stream.signal, stopping])
  try {
    const events = followOutput({
      open: () => OutputReader.open(jobFiles(id)),
      from,
      isComplete: async () => {
        const isComplete = await isJobComplete(id)
        // This node would report an empty output. The client reconnects, and reaches the job's new node.
        if (await hasJobLeft?.(id)) throw new Error('the job has moved')
        return isComplete
      },
      signal,
    })
    for await (const event of events) {
      if (event.kind === 'size') stream.send('size', event.size)
      else stream.send('output', event.reported, String(event.reported.to))
      await stream.drained()
    }
    if (!signal.aborted) stream.send('end', {})
  } catch {
    // The browser's EventSource reconnects and continues where it stopped.
  } finally {
    stream.end()
  }
}
