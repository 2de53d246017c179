import { setTimeout as delay } from 'node:timers/promises'
import { AtelierError } from '../../errors.ts'
import { endJob } from '../../launcher/end-job.ts'
import type { Run } from '../../launcher/service/job.ts'
import type { Launcher, LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Log } from '../../log.ts'
import { runningTime } from '../../system/running-time.ts'
import { SessionAgents } from '../external/session-agents.ts'
import { connectToIde, type IdeAddress } from '../ide-connection.ts'
import { HelperUnavailable } from './helper-error.ts'
import { type HelperRun, helperSpec, newestHelper, nextNumber } from './helper-run.ts'
import {
  mustRest,
  type Need,
  nextHelperStep,
  type Phase,
  phaseOf,
  statusOf,
} from './next-helper-step.ts'

/** How long a request waits for a helper, in ms: less than the timeouts of proxies. */
const REQUEST_MS = 25_000
/** Like `REQUEST_MS`, while the cluster has no room, so that the user soon reads why. */
const BLOCKED_REQUEST_MS = 2000
/** How long work still needs a helper after its last request, in ms. Pages repeat their requests sooner. */
const WORK_MS = 30_000
const LOOK_AGAIN_MS = 200
const CONNECT_MS = 2000
const TAIL_BYTES = 300

interface HelpersDeps {
  /** The external cluster in which helpers run. */
  readonly cluster: string
  /** The cluster's own range of ports for agents. */
  readonly agentPorts: string | undefined
  /** The tag of all helpers of this cluster of nodes. */
  readonly tag: string
  readonly launcher: Pick<Launcher, 'submit' | 'tail'> &
    Pick<LauncherClusters, 'find' | 'get' | 'control' | 'network'>
  readonly keyOf: (owner: { readonly id: string; readonly epoch: number }) => Buffer
  readonly uidOf: (user: string) => Promise<number>
  /** Returns whether the cluster plans its runs by their time limits. */
  readonly needsTimeLimit: () => Promise<boolean>
  readonly log: Log
}

/** The start of a user's helper, which all requests of this node share. Times are running time. */
interface Start {
  readonly user: string
  /** When work last asked for the helper. */
  workAt: number
  seen: { readonly phase: Phase; readonly since: number; readonly status: string }
}

/** A start with the account for which it is. A name may pass to another account, which must not get the old helper. */
interface Owner {
  readonly start: Start
  readonly id: string
  readonly tags: readonly string[]
}

/**
 * Starts the helpers of users. A helper is a small run on an external cluster with the user's file server, because the
 * nodes may not see the homes there. All nodes find the same helper by its tags and derive its key. The helper ends when no
 * node uses it.
 */
export class Helpers {
  readonly #deps: HelpersDeps
  readonly #agents: SessionAgents
  readonly #stopping = new AbortController()
  readonly #starts = new Map<string, { start: Start; place: Promise<IdeAddress> }>()
  readonly #failures = new Map<string, { end: 'drop' | 'fail'; at: number; status: string }>()

  constructor(deps: HelpersDeps) {
    this.#deps = deps
    this.#agents = new SessionAgents(deps)
  }

  /** Returns where the user's helper listens. Throws HelperUnavailable, also while the start continues. */
  async locate(user: string, need: Need): Promise<IdeAddress> {
    const { start, place } = this.#starts.get(user) ?? this.#begin(user)
    const asked = runningTime()
    for (;;) {
      if (need === 'work') start.workAt = runningTime()
      const found = await Promise.race([place, delay(LOOK_AGAIN_MS)])
      if (found !== undefined) return found
      const { phase, since, status } = start.seen
      const now = runningTime()
      const isBlocked = phase === 'blocked' && now - Math.max(since, asked) >= BLOCKED_REQUEST_MS
      if (isBlocked || now - asked >= REQUEST_MS) throw this.#unavailable(status, true)
    }
  }

  isStarting(user: string): boolean {
    return this.#starts.has(user)
  }

  /** Ends all starts, and cancels the helpers that still wait. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.allSettled([...this.#starts.values()].map(({ place }) => place))
  }

  #begin(user: string): { start: Start; place: Promise<IdeAddress> } {
    const seen = { phase: 'starting', since: runningTime(), status: '' } as const
    const start = { user, workAt: -Infinity, seen }
    const begun = { start, place: this.#run(start).finally(() => this.#starts.delete(user)) }
    this.#starts.set(user, begun)
    return begun
  }

  async #run(start: Start): Promise<IdeAddress> {
    const { cluster, tag, launcher, uidOf } = this.#deps
    const { user } = start
    const uid = await uidOf(user)
    const owner = { start, id: `helper.${user}.${uid}`, tags: [tag, `uid:${uid}`] }
    const newest = newestHelper((await launcher.find({ cluster, user, tags: owner.tags })).jobs)
    const isAlive = newest !== undefined && phaseOf(newest.run) !== 'ended'
    if (!isAlive) this.#requireRest(start, newest?.run)
    let helper = isAlive ? newest : await this.#submit(owner, newest?.number)
    let wasRunning = isAlive && phaseOf(newest.run) === 'running'
    for (;;) {
      const place = await this.#follow(owner, helper, wasRunning)
      if (place !== undefined) {
        this.#failures.delete(user)
        return place
      }
      helper = await this.#submit(owner, helper.number)
      wasRunning = false
    }
  }

  /** Throws if the last helper has just failed, so that pages which retry do not start one run after another. */
  #requireRest(start: Start, last: Run | undefined): void {
    const need = needOf(start)
    const own = this.#failures.get(start.user)
    if (own !== undefined && mustRest(own.end, runningTime() - own.at, need)) {
      throw this.#unavailable(own.status)
    }
    // Another node has dropped it.
    if (last?.status === 'Canceled' && mustRest('drop', agoMs(last.lastUpdateTime), need)) {
      throw this.#unavailable('')
    }
  }

  async #submit({ start, id, tags }: Owner, last: number | undefined): Promise<HelperRun> {
    const { cluster, launcher, keyOf, agentPorts } = this.#deps
    const number = nextNumber(last, Date.now())
    const key = keyOf({ id, epoch: number })
    const hasTimeLimit = await this.#deps.needsTimeLimit()
    const spec = helperSpec({
      user: start.user,
      cluster,
      tags,
      number,
      key,
      agentPorts,
      hasTimeLimit,
    })
    try {
      return { run: await launcher.submit(spec, [...tags, number].join('.')), number }
    } catch (error) {
      if (!(error instanceof AtelierError) || error.code !== 'BAD_REQUEST') throw error
      throw this.#failed(start, 'fail', error.message)
    }
  }

  /** Waits until a helper answers. Returns undefined if it must be replaced. */
  async #follow(owner: Owner, helper: HelperRun, wasRunning: boolean) {
    const { launcher } = this.#deps
    const { start } = owner
    let { run } = helper
    start.seen = { phase: phaseOf(run), since: runningTime(), status: statusOf(run) }
    while (!this.#stopping.signal.aborted) {
      const step = nextHelperStep({
        run,
        ageMs: agoMs(run.submissionTime),
        phaseMs: runningTime() - start.seen.since,
        wasRunning,
        need: needOf(start),
      })
      if (step === 'replace') return undefined
      if (step === 'drop' || step === 'fail') {
        const status = (await this.#lastWords(run)) || start.seen.status
        await endJob(launcher, run, 'kill').catch(() => undefined)
        throw this.#failed(start, step, status)
      }
      const place = step === 'connect' ? await this.#connect(owner, helper) : undefined
      if (place !== undefined) return place
      await delay(LOOK_AGAIN_MS)
      run = (await launcher.get(run.id)) ?? { ...run, status: 'Killed' }
      const phase = phaseOf(run)
      const since = phase === start.seen.phase ? start.seen.since : runningTime()
      const status = statusOf(run) || (run.status === 'Canceled' ? start.seen.status : '')
      start.seen = { phase, since, status }
    }
    if (run.status === 'Pending') await launcher.control(run.id, 'cancel')
    throw this.#unavailable('', true)
  }

  /** Returns where a running helper listens; undefined if its file server does not answer yet. */
  async #connect(
    { id }: Owner,
    { run, number: epoch }: HelperRun,
  ): Promise<IdeAddress | undefined> {
    const { launcher, keyOf, agentPorts } = this.#deps
    try {
      const network = await launcher.network(run.id)
      const found = await this.#agents.find({ id, epoch }, network, CONNECT_MS, false, agentPorts)
      if (typeof found !== 'object') return undefined
      const place = { ...found, key: keyOf({ id, epoch }) }
      const connection = await connectToIde(place, CONNECT_MS)
      connection.destroy()
      return place
    } catch {
      return undefined
    }
  }

  /** Explains why a helper that has run did not answer; empty for other helpers. */
  async #lastWords(run: Run): Promise<string> {
    if (run.status === 'Running' || run.exitCode === 0) {
      return 'The job ran, but the nodes of Atelier cannot connect to it.'
    }
    if (run.exitCode === null) return ''
    const output = await this.#deps.launcher.tail(run.id, TAIL_BYTES).catch(() => '')
    const lines = output.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim()
    return [run.statusMessage || `It ended with exit code ${run.exitCode}.`, lines].join(' ').trim()
  }

  #failed({ user }: Start, end: 'drop' | 'fail', status: string): HelperUnavailable {
    this.#failures.set(user, { end, at: runningTime(), status })
    this.#deps.log.warn({ user, status }, 'the helper of a user could not start')
    return this.#unavailable(status)
  }

  #unavailable(status: string, isPending = false): HelperUnavailable {
    return new HelperUnavailable({ cluster: this.#deps.cluster, isPending, status })
  }
}

function needOf({ workAt }: Start): Need {
  return runningTime() - workAt < WORK_MS ? 'work' : 'glance'
}

function agoMs(time: string): number {
  return Date.now() - Date.parse(time)
}
