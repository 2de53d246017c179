import { isIPv4 } from 'node:net'
import { type Member, type Membership, type Rejection, REJECTIONS } from '../../cluster/index.ts'
import type { LauncherClusters } from '../launcher/service/launcher.ts'
import type { LoadBalancerNode } from '../launcher/service/job-schemas.ts'
import type { Log } from '../log.ts'
import type { Task } from '../system/task.ts'

const QUIET_MS = 60_000

/** Advice for administrators, by reason for rejecting datagrams. */
const FIXES: Partial<Record<Rejection, string>> = {
  'unknown-key':
    'Another node may have a different cluster key or gossip key. Compare their key files.',
  'bad-seal': 'A node of another cluster may use the same key, or this may be an attack.',
  'wrong-time': 'The clock of another server may be wrong. Synchronize it (NTP).',
}

/** Logs events of other members once each, and repeated problems at most once a minute. */
export function logGossip(membership: Membership, log: Log): void {
  const loggedAt = new Map<string, number>()
  const logMember =
    (text: string) =>
    ({ name, address, meta }: Member) =>
      log.info({ node: name, address, version: meta.version }, text)
  const failedAt = new Map<string, number>()
  membership.on('join', ({ name, address, meta: { version } }) => {
    const since = failedAt.get(name)
    failedAt.delete(name)
    const away = since && { away_seconds: Math.round((performance.now() - since) / 1000) }
    log.info({ node: name, address, version, ...away }, 'a node joined')
  })
  membership.on('restart', logMember('a node restarted'))
  membership.on('leave', logMember('a node left'))
  membership.on('fail', ({ name }) => {
    failedAt.set(name, performance.now())
    log.warn({ node: name }, 'a node does not respond')
  })
  membership.on('conflict', (member) => {
    log.error({ node: member.name, address: member.address }, 'another server uses this node name')
  })
  membership.on('problem', (error) => {
    const now = performance.now()
    if (now - (loggedAt.get(error.message) ?? -QUIET_MS) < QUIET_MS) return
    loggedAt.set(error.message, now)
    log.warn({ err: error }, 'gossip error')
  })
}

/** While datagrams are rejected, their number is logged again after this many runs: once an hour. */
const REMIND_RUNS = 60

/** Logs when gossip datagrams are rejected, why, and how many. */
export class LogRejections implements Task {
  readonly name = 'tell-rejections'
  readonly period = 60_000
  readonly #deps
  readonly #logged = new Map<Rejection, number>()
  /** The number at the last run, and the number of runs since the last line. */
  readonly #recurring = new Map<Rejection, { readonly seen: number; readonly runs: number }>()

  constructor(deps: { membership: Pick<Membership, 'counts'>; log: Log }) {
    this.#deps = deps
  }

  async run(): Promise<void> {
    const { rejected } = this.#deps.membership.counts()
    for (const reason of REJECTIONS) {
      const seen = rejected[reason]
      const last = this.#recurring.get(reason) ?? { seen: 0, runs: REMIND_RUNS }
      const isDue = seen > last.seen && last.runs + 1 >= REMIND_RUNS
      // After a run without rejections, the next ones are a new problem.
      const runs = seen === last.seen ? REMIND_RUNS : isDue ? 0 : last.runs + 1
      this.#recurring.set(reason, { seen, runs })
      if (!isDue) continue
      const datagrams = seen - (this.#logged.get(reason) ?? 0)
      this.#logged.set(reason, seen)
      // Administrators may search their logs for the field `mend`.
      this.#deps.log.warn({ reason, datagrams, mend: FIXES[reason] }, 'rejected gossip datagrams')
    }
  }
}

/**
 * Counts how often other members missed their probes, and how often they were marked as failed.
 * Most suspected members respond again.
 */
export function countAlarms(membership: Pick<Membership, 'on'>): {
  readonly suspicions: number
  readonly failures: number
} {
  const alarms = { suspicions: 0, failures: 0 }
  membership.on('update', (member, before) => {
    if (member.state === 'suspect' && before.state !== 'suspect') alarms.suspicions += 1
  })
  membership.on('fail', () => {
    alarms.failures += 1
  })
  return alarms
}

/**
 * Sends the list of nodes to this node's Launcher, so that its plugins can know the Launchers of
 * other nodes.
 */
export class PublishNodes implements Task {
  readonly name = 'tell-launcher'
  /** The Launcher forgets the list when it restarts. */
  readonly period = 10_000
  readonly #deps

  constructor(deps: {
    membership: Pick<Membership, 'members'>
    launcher: Pick<LauncherClusters, 'setNodes'>
  }) {
    this.#deps = deps
  }

  /** Sends the list once. If the Launcher is unavailable, the next period is the retry. */
  async run(): Promise<void> {
    const nodes = launcherNodes(this.#deps.membership.members(), new Date())
    await this.#deps.launcher.setNodes(nodes).catch(() => undefined)
  }
}

/**
 * Converts the cluster's members to the format of Launcher plugins, sorted by name. `now` is the
 * time of this list.
 */
export function launcherNodes(members: readonly Member[], now: Date): readonly LoadBalancerNode[] {
  return [...members]
    .sort((a, b) => a.name.localeCompare(b.name))
    .map(({ url, address, state }) => {
      const { hostname, port, protocol } = new URL(url)
      const ip = address.slice(0, address.lastIndexOf(':'))
      return {
        host: hostname,
        ipv4: [hostname, ip].find((each) => isIPv4(each)) ?? '',
        port: port || (protocol === 'https:' ? '443' : '80'),
        lastSeen: now.toISOString(),
        status: state === 'failed' ? 'Offline' : 'Online',
      }
    })
}
