import { z } from 'zod'
import { OUTPUT_TYPES } from '../../launcher/service/protocol.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Api, StreamOf } from '../api.ts'

export interface JobOutputDeps {
  readonly launcher: Pick<LauncherClusters, 'get' | 'output'>
  /** Removes a session's secrets from the output of its job. */
  readonly scrub: (sessionId: string, text: string) => string
  readonly stopping: AbortSignal
}

const SESSION = 'session:'

const followJobOutput = {
  id: 'followLauncherJobOutput',
  method: 'get',
  path: '/launcher/jobs/{id}/output',
  summary: 'Follow the output of a Launcher job from its first line',
  params: { id: z.string() },
  query: { type: z.enum(OUTPUT_TYPES).default('both') },
  administrators: true,
  audited: true,
  events: {
    message: z.object({ type: z.enum(['stdout', 'stderr', 'mixed']), output: z.string() }),
    end: z.object({}).describe('The output is complete, or there is no such job.'),
  },
} as const

/** `GET /launcher/jobs/{id}/output`: follows the output of a Launcher job, for administrators. */
export function jobOutputRoutes(api: Api, deps: JobOutputDeps): void {
  api.addStream('admin', followJobOutput, ({ params, query }) => {
    return (stream) => void follow(stream, { id: params.id, type: query.type }, deps)
  })
}

async function follow(
  stream: StreamOf<typeof followJobOutput>,
  { id, type }: { id: string; type: (typeof OUTPUT_TYPES)[number] },
  { launcher, scrub, stopping }: JobOutputDeps,
): Promise<void> {
  try {
    const signal = AbortSignal.any([stream.signal, stopping])
    const job = await launcher.get(id)
    const session = job?.tags.find((tag) => tag.startsWith(SESSION))?.slice(SESSION.length)
    for await (const piece of job === undefined ? [] : launcher.output(id, signal, type)) {
      const output = session === undefined ? piece.output : scrub(session, piece.output)
      stream.send('message', { type: piece.type, output })
      await stream.drained()
    }
    stream.send('end', {})
  } catch {
    // The browser's EventSource reconnects.
  } finally {
    stream.end()
  }
}
