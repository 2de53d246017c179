import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import type { BuiltInIde } from '../../../config/ide-names.ts'
import { DOCTOR_SESSION } from '../../../sessions/session.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { slurmOptions } from '../slurm/slurm-options.ts'
import type { HttpResponse } from './browser.ts'
import { parseErrorMessage } from './signed-in.ts'

const POLL_MS = 300
const START_MS = 120_000
const STOP_MS = 30_000
/** Errors that concern only this user and are no fault of this server. */
const NOT_FOR_THEM = ['LIMIT_REACHED', 'IDE_NOT_ALLOWED', 'IDE_INSTALLING', 'TERMS_NOT_ACCEPTED']
const ENDED = ['Stopped', 'Failed', 'Lost']

/** The checks whose failure explains why a session does not start. */
export const START_NEEDS = [
  'database',
  'disk',
  'user',
  'home-marker',
  'home',
  'node-answers',
  'launcher',
]

/** The checks whose failure explains why a running session does not open. */
export const OPENING_NEEDS = ['public-url', 'websocket']

const sessionBody = z.object({
  id: z.string(),
  url: z.string(),
  state: z.string(),
  reason: z.string().nullable(),
  node: z.string(),
})

/** A session that a check has started. */
export type ProbeSession = z.infer<typeof sessionBody> & { readonly startedMs: number }

/**
 * Starts a session on this server's node, waits until it is ready, calls `look`, then stops and removes it. Sessions
 * run one at a time, so that the user's limit is not reached. Only administrators can choose the node; sessions of
 * other users may run on another one. Throws an error with a clear message if the session cannot start.
 */
export async function withSession<T>(
  context: DoctorContext,
  ide: BuiltInIde,
  look: (session: ProbeSession) => Promise<T>,
): Promise<T> {
  return context.sessionStarts.take(async () => {
    // The time to sign in does not count.
    await context.browser()
    const choices = await choicesOf(context)
    const begin = performance.now()
    const { status, body } = await startHere(context, { ide, name: DOCTOR_SESSION, ...choices })
    const said = parseErrorMessage(body) ?? `the node responded with status ${status}`
    if (body.includes('"IDE_MISSING"')) throw new CheckSkipped('This IDE is not installed.')
    if (NOT_FOR_THEM.some((code) => body.includes(`"${code}"`))) throw new CheckSkipped(said)
    if (status !== 201) throw new Error(said)
    const started = sessionBody.parse(JSON.parse(body))
    try {
      const session = await untilState(
        context,
        started.id,
        (state) => state !== 'Starting',
        START_MS,
      )
      if (session?.state !== 'Active') {
        const reason = session?.reason ?? `it is still starting after ${START_MS / 1000} s`
        throw new Error(isElsewhere(context, started) ? `on ${started.node}, ${reason}` : reason)
      }
      return await look({ ...session, startedMs: Math.round(performance.now() - begin) })
    } finally {
      await remove(context, started.id)
    }
  }, context.signal)
}

/** Returns whether the session runs on another node, and therefore does not test this server. */
export function isElsewhere(
  { node }: Pick<DoctorContext, 'node'>,
  session: Pick<ProbeSession, 'node'>,
) {
  return node !== undefined && session.node !== node
}

/** Returns the further fields of a session if the default cluster is Slurm. */
async function choicesOf(context: DoctorContext): Promise<object> {
  const { clusters, default_cluster: cluster } = context.config.launcher
  if (cluster === undefined || clusters[cluster]?.type !== 'slurm') return {}
  return { cluster, options: await slurmOptions(context, cluster) }
}

async function startHere(context: DoctorContext, wanted: object): Promise<HttpResponse> {
  const browser = await context.browser()
  const start = (body: object) => browser.send('POST', '/api/v1/sessions', body)
  if (context.node === undefined) return start(wanted)
  const answer = await start({ ...wanted, node: context.node })
  return answer.body.includes('"ADMINISTRATORS_ONLY"') ? start(wanted) : answer
}

async function remove(context: DoctorContext, id: string): Promise<void> {
  const browser = await context.browser()
  const path = `/api/v1/sessions/${id}`
  await browser.send('DELETE', `${path}?force=true`)
  await untilState(context, id, (state) => ENDED.includes(state), STOP_MS)
  // A second DELETE removes the ended session from the list.
  await browser.send('DELETE', path)
}

async function untilState(
  context: DoctorContext,
  id: string,
  isWanted: (state: string) => boolean,
  limit: number,
) {
  const browser = await context.browser()
  for (const begin = performance.now(); performance.now() - begin < limit; await delay(POLL_MS)) {
    const { status, body } = await browser.send('GET', `/api/v1/sessions/${id}`)
    if (status === 404) return undefined
    const session = status === 200 ? sessionBody.parse(JSON.parse(body)) : undefined
    if (session !== undefined && isWanted(session.state)) return session
  }
  return undefined
}
