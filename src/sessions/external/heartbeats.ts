import { setTimeout as delay } from 'node:timers/promises'
import type { Task } from '../../system/task.ts'
import { runningTime } from '../../system/running-time.ts'
import type { SessionCache } from '../session-cache.ts'
import type { Session } from '../session.ts'
import { runKey } from '../take-back/session-copy.ts'
import type { Usage } from '../usage.ts'
import { isRefused, type SessionAgents } from './session-agents.ts'

/** Longest pause between the questions to two agents, in ms, so that many agents are not asked at once. */
const APART_MS = 20

/** How an agent responded last, and since when it has responded in this way. */
export interface Heartbeat {
  /** `refused`: its host answers, but no agent runs there. `silent`: no answer, which proves nothing. */
  readonly answer: 'answers' | 'refused' | 'silent'
  /** When it was asked, and when this kind of answer began, in running time. */
  readonly at: number
  readonly since: number
}

interface HeartbeatsDeps {
  readonly node: string
  readonly sessionCache: Pick<SessionCache, 'all'>
  readonly agents: Pick<SessionAgents, 'usage'>
  readonly usage: Pick<Usage, 'take'>
  /** Called when an agent responds in another way than before, or was asked on request. */
  readonly news: (session: Session) => void
}

/**
 * Asks the agents of this node's open sessions on external clusters for their resource use. The
 * answers are also the sign that these sessions are alive: Slurm may report a run as running for
 * minutes after its processes have ended, and as ended while they still run.
 */
export class Heartbeats implements Task {
  readonly name = 'ask-agents'
  readonly period = 5000
  readonly #deps: HeartbeatsDeps
  readonly #beats = new Map<string, Heartbeat>()
  readonly #probes = new Map<string, Promise<void>>()

  constructor(deps: HeartbeatsDeps) {
    this.#deps = deps
  }

  /** Asks every agent once. One that does not respond delays no other. */
  async run(signal: AbortSignal): Promise<void> {
    const { node, sessionCache } = this.#deps
    const sessions = sessionCache.all().filter((each) => each.node === node && isOpen(each))
    const known = new Set(sessions.map(runKey))
    for (const key of this.#beats.keys()) if (!known.has(key)) this.#beats.delete(key)
    const apart = Math.min(APART_MS, this.period / 2 / sessions.length)
    const asked = sessions.map(async (session, place) => {
      await delay(place * apart, undefined, { signal })
      await this.#probe(session)
    })
    await Promise.all(asked)
  }

  /** Returns the last answer of a session's agent; undefined before the first one. */
  of(session: Session): Heartbeat | undefined {
    return this.#beats.get(runKey(session))
  }

  /** Asks the agent of a session now, and reports the answer as news. */
  async probeNow(session: Session): Promise<void> {
    await this.#probe(session)
    this.#deps.news(session)
  }

  #probe(session: Session): Promise<void> {
    const key = runKey(session)
    const asking = this.#probes.get(key)
    if (asking !== undefined) return asking
    const asked = this.#hear(session, key).finally(() => this.#probes.delete(key))
    this.#probes.set(key, asked)
    return asked
  }

  async #hear(session: Session, key: string): Promise<void> {
    const { agents, usage, news } = this.#deps
    const at = runningTime()
    const answer = await agents.usage(session).then(
      (measured) => {
        if (session.jobId !== null) usage.take({ ...measured, id: session.jobId })
        return 'answers' as const
      },
      (error: unknown) => (isRefused(error) ? 'refused' : 'silent'),
    )
    const before = this.#beats.get(key)
    const isSame = before?.answer === answer
    this.#beats.set(key, { answer, at, since: isSame ? before.since : at })
    if (!isSame && (before !== undefined || answer !== 'answers')) news(session)
  }
}

function isOpen({ state, location }: Session): boolean {
  return (state === 'Active' || state === 'Idle') && location?.kind === 'address'
}
