import { isFinalStatus, type Run } from '../../launcher/service/job.ts'

/**
 * Why a node needs a helper. A `glance` only adds to a page, like the list of recent projects. For `work`, such as the page
 * Files, a user waits, so the helper may wait for room in the cluster.
 */
export type Need = 'glance' | 'work'

/** How long a helper may wait in its cluster at all, for example for a new node or an image, in ms. */
export const MAX_START_MS = 5 * 60_000
/** How long a helper waits for room if only glances need it, in ms. A new volume needs some seconds too. */
const GLANCE_MS = 10_000
/** How long a running helper may take to answer, in ms. The file server ends a minute after its start if no node has come. */
const ANSWER_MS = 90_000
/** Like `ANSWER_MS`, for a helper that was already running. Its host may be lost. */
const FOUND_ANSWER_MS = 30_000
/** How long no new helper starts after a failure, in ms. */
const REST_MS: Readonly<Record<Need, number>> = { glance: 60_000, work: 15_000 }

/** The state of a helper's run: `blocked` means that the cluster has no host for it, and says why. */
export type Phase = 'blocked' | 'starting' | 'running' | 'ended'

type SeenRun = Pick<Run, 'status' | 'statusMessage' | 'host' | 'waitsFor'>

/** What a node knows about a helper that has not answered yet. */
export interface HelperStart {
  readonly run: SeenRun
  /** The time since its submission, and since this node first saw it in its phase, in ms. */
  readonly ageMs: number
  readonly phaseMs: number
  /** True if it was already running when this node looked for it. */
  readonly wasRunning: boolean
  readonly need: Need
}

/** `drop` ends a helper that is not worth waiting for, and `fail` one that cannot work. */
export type HelperStep = 'wait' | 'connect' | 'replace' | 'drop' | 'fail'

/** Returns what the cluster says about a run; empty if it says nothing. */
export function statusOf({ statusMessage, waitsFor }: SeenRun): string {
  return waitsFor || statusMessage
}

export function phaseOf(run: SeenRun): Phase {
  if (isFinalStatus(run.status)) return 'ended'
  if (run.status !== 'Pending') return 'running'
  return run.host === '' && statusOf(run) !== '' ? 'blocked' : 'starting'
}

/** Decides what a node does about a helper that has not answered yet. */
export function nextHelperStep({ run, ageMs, phaseMs, wasRunning, need }: HelperStart): HelperStep {
  const phase = phaseOf(run)
  if (phase === 'ended') {
    // It has ended because its last node left.
    if (wasRunning) return 'replace'
    if (run.status !== 'Canceled' || ageMs >= MAX_START_MS) return 'fail'
    // Another node has dropped it.
    return need === 'work' ? 'replace' : 'drop'
  }
  if (phase === 'running') {
    if (wasRunning) return phaseMs < FOUND_ANSWER_MS ? 'connect' : 'replace'
    return phaseMs < ANSWER_MS ? 'connect' : 'fail'
  }
  if (ageMs >= MAX_START_MS) return 'fail'
  return phase === 'blocked' && need === 'glance' && phaseMs >= GLANCE_MS ? 'drop' : 'wait'
}

/** True if it is too early for a new helper, `agoMs` after this end of the last one. */
export function mustRest(end: 'drop' | 'fail', agoMs: number, need: Need): boolean {
  return (end === 'fail' || need === 'glance') && agoMs < REST_MS[need]
}
