import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { Launcher } from '../../launcher/service/launcher.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { Sessions } from '../../sessions/sessions.ts'
import type { Api, StreamOf } from '../api.ts'

const JOB_POLL_MS = 100

export interface OutputDeps {
  readonly sessions: Sessions
  readonly sessionCache: Pick<SessionCache, 'get'>
  readonly launcher: Pick<Launcher, 'output'>
  /** Removes the session's secrets from the output of its IDE. */
  readonly scrub: (sessionId: string, text: string) => string
  readonly stopping: AbortSignal
}

const followOutput = {
  id: 'followOutput',
  method: 'get',
  path: '/sessions/{id}/output',
  summary: "Follow the output of a session's IDE from its first line",
  params: { id: z.string() },
  errors: ['SESSION_NOT_FOUND', 'SESSION_MOVED', 'SESSION_LOST', 'NODE_UNREACHABLE'],
  atHolder: true,
  events: {
    message: z.object({ type: z.enum(['stdout', 'stderr', 'mixed']), output: z.string() }),
    end: z.object({}).describe('The output is complete.'),
  },
} as const

/** `GET /sessions/{id}/output`: follows the output of a session's IDE from its first line. */
export function outputRoutes(api: Api, deps: OutputDeps): void {
  api.addStream('read', followOutput, async ({ user, params }) => {
    const { id } = await deps.sessions.findSession(user, params.id)
    return (stream) => void follow(stream, id, deps)
  })
}

async function follow(
  stream: StreamOf<typeof followOutput>,
  sessionId: string,
  { sessionCache, launcher, scrub, stopping }: OutputDeps,
): Promise<void> {
  try {
    const signal = AbortSignal.any([stream.signal, stopping])
    const jobId = await awaitJob(sessionCache, sessionId, signal)
    for await (const { type, output } of jobId === null ? [] : launcher.output(jobId, signal)) {
      stream.send('message', { type, output: scrub(sessionId, output) })
      await stream.drained()
    }
    stream.send('end', {})
  } catch {
    // The browser's EventSource reconnects and then gets the reason from the API.
  } finally {
    stream.end()
  }
}

/**
 * Waits for the job of a new session, which is created a moment later; null if the session ends
 * without a job.
 */
async function awaitJob(
  sessionCache: Pick<SessionCache, 'get'>,
  sessionId: string,
  signal: AbortSignal,
): Promise<string | null> {
  for (;;) {
    const session = sessionCache.get(sessionId)
    if (session === undefined || session.jobId !== null || isFinal(session.state)) {
      return session?.jobId ?? null
    }
    await delay(JOB_POLL_MS, undefined, { signal })
  }
}
