import { z } from 'zod'
import { connect } from './client/connect.ts'
import type { LocalOptions } from './client/local-server.ts'
import { OwnSessions } from './client/own-sessions.ts'
import type { CliContext } from './context.ts'

/** Without --follow, a pause of this many ms means that the server has sent the log so far. */
const QUIET_MS = 1000

const logEvent = z.object({ output: z.string() })
const failedSession = z.object({ logTail: z.string() })

/** Prints what the IDE of a session has written. Of a session that has ended, only the last lines of a failure remain. */
export async function printSessionLog(
  context: CliContext,
  wanted: string,
  options: LocalOptions & { readonly follow?: boolean },
): Promise<void> {
  const client = await connect(context, options)
  const session = await new OwnSessions({ client }).find(wanted)
  if (session.state === 'Stopped' || session.state === 'Failed') {
    const tail = failedSession.safeParse(session).data?.logTail
    if (tail) context.stdout.write(`${tail.trimEnd()}\n`)
    else context.stderr.write(`atelier: Session ${session.id} has ended, and its log is gone.\n`)
    return
  }
  const quiet = new AbortController()
  const signal = AbortSignal.any([quiet.signal, context.stopSignal()])
  // The first piece may take longer, for example from a pod.
  let timer = options.follow ? undefined : setTimeout(() => quiet.abort(), 10 * QUIET_MS)
  try {
    for await (const { event, data } of client.events(
      `/api/v1/sessions/${session.id}/output`,
      signal,
    )) {
      if (event === 'end') return
      context.stdout.write(logEvent.parse(JSON.parse(data)).output)
      clearTimeout(timer)
      timer &&= setTimeout(() => quiet.abort(), QUIET_MS)
    }
  } catch (error) {
    if (!signal.aborted) throw error
  } finally {
    clearTimeout(timer)
  }
}
