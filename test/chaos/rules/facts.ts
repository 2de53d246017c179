import { type Change, type Event, eventsOf, type History } from '../history.ts'
import type { Fault, FaultKind } from '../plan.ts'

/** A broken promise. */
export interface Finding {
  readonly at: number
  /** The session, job, token or node, as the history and the logs name it. */
  readonly subject: string
  readonly text: string
}

/** A span of the run in ms. `ended` is Infinity for something that never ended. */
export interface Span {
  readonly began: number
  readonly ended: number
}

export type Ide = Event<'ide-began'> & Span

/** A process of a job. It is done if it has printed its last line. */
export type JobRun = Event<'job-began'> & Span & { readonly isDone: boolean }

/** The views of one calm. */
export interface Calm {
  readonly began: number
  readonly views: readonly Event<'view'>[]
}

/** The run notices the end of a process up to this many ms late, if it gets a processor. */
const NOTICED_WITHIN = 1000

/** Returns true if Atelier has acknowledged the change. */
export function isAcknowledged({ status }: Change): boolean {
  return status >= 200 && status < 300
}

/** Returns false if Atelier has refused the change. A change without a clear answer may take effect at any later time. */
export function isPossible({ status }: Change): boolean {
  return status < 400 || status >= 500
}

/** Returns the changes of these kinds that may have taken effect. */
export function changesOf(
  history: History,
  ...actions: readonly Change['action'][]
): readonly Event<'change'>[] {
  return eventsOf(history, 'change').filter(
    (change) => actions.includes(change.action) && isPossible(change),
  )
}

/** Returns the faults of a run, or those of one kind. */
export function faultsOf(history: History, kind?: FaultKind): readonly (Fault & Span)[] {
  const ends = new Map(eventsOf(history, 'fault-ended').map(({ id, at }) => [id, at]))
  return eventsOf(history, 'fault-began')
    .filter(({ fault }) => kind === undefined || fault.kind === kind)
    .map(({ id, at, fault }) => ({ ...fault, began: at, ended: ends.get(id) ?? Infinity }))
}

export function overlap(a: Span, b: Span): boolean {
  return a.began <= b.ended && b.began <= a.ended
}

/** Returns true if a fault of this kind hit the target during the span. */
export function wasHit(
  faults: readonly (Fault & Span)[],
  kind: FaultKind,
  target: string,
  span: Span,
): boolean {
  return faults.some((each) => each.kind === kind && each.target === target && overlap(each, span))
}

/**
 * Returns true if a deadline of this server can have stopped work in the span. It lasts until an undrain that no failover
 * can have lost. The stop may be late, because the node that carries it out may be away.
 */
export function metDeadline(history: History, server: string, span: Span): boolean {
  const faults = faultsOf(history)
  const undrains = changesOf(history, 'undrain').filter(
    (each) => each.target === server && isAcknowledged(each) && !mayBeLost(faults, each),
  )
  const deadlines = faults.filter(({ kind }) => kind === 'deadline' || kind === 'retirement')
  return deadlines.some(({ target, began, lasts }) => {
    const lifted = undrains.find(({ at }) => at >= began + lasts)?.at ?? Infinity
    return target === server && overlap({ began: began + lasts / 3, ended: lifted }, span)
  })
}

/** Returns true if a process ended when its server was killed. */
export function diedWithServer(
  faults: readonly (Fault & Span)[],
  { server, ended }: Ide | JobRun,
): boolean {
  return wasHit(faults, 'kill-server', server, { began: ended - NOTICED_WITHIN, ended })
}

/** Returns true if a failover may have lost the change: the standby had everything that was acknowledged before it. */
export function mayBeLost(faults: readonly (Fault & Span)[], change: Event<'change'>): boolean {
  return wasHit(faults, 'failover', 'database', { began: change.began, ended: change.at })
}

/** The faults that keep a running node from starting work, each with what Atelier then says. */
export const SICKNESSES: ReadonlyMap<FaultKind, RegExp> = new Map([
  ['full-disk', /disk|space/i],
  ['missing-homes', /not mounted/],
  ['broken-ide', /exit code 77/],
])

type FailedWork = { readonly node: string; readonly user: string; readonly reason: string | null }

/** Returns true if something could not start because its server was sick, and Atelier says so. */
export function metSickness(
  faults: readonly (Fault & Span)[],
  { node, reason }: FailedWork,
  span: Span,
): boolean {
  return [...SICKNESSES].some(
    ([kind, said]) => said.test(reason ?? '') && wasHit(faults, kind, node, span),
  )
}

/**
 * Returns true if something could not start because its server was sick or the home of its user was stalled, and Atelier
 * says so. The rule `starts` judges whether another node should have started it.
 */
export function couldNotStart(
  faults: readonly (Fault & Span)[],
  work: FailedWork,
  span: Span,
): boolean {
  return (
    metSickness(faults, work, span) ||
    (/home/i.test(work.reason ?? '') && wasHit(faults, 'stalled-home', work.user, span))
  )
}

/** Returns the processes of all IDEs. */
export function idesOf(history: History): readonly Ide[] {
  const exitOf = firstAfter(eventsOf(history, 'exit'))
  return eventsOf(history, 'ide-began').map((ide) => ({
    ...ide,
    began: ide.at,
    ended: exitOf(ide),
  }))
}

/** Returns the processes of all jobs. */
export function jobRunsOf(history: History): readonly JobRun[] {
  const exitOf = firstAfter(eventsOf(history, 'exit'))
  const doneOf = firstAfter(eventsOf(history, 'job-done'))
  return eventsOf(history, 'job-began').map((run) => {
    const ended = exitOf(run)
    const done = doneOf(run)
    return { ...run, began: run.at, ended, isDone: done < Infinity && done <= ended }
  })
}

/** Returns the IDE that had this pid at that time. The kernel reuses pids in a long run. */
export function ideWith(ides: readonly Ide[], pid: number, at: number): Ide | undefined {
  return ides.findLast((ide) => ide.pid === pid && ide.began <= at)
}

export function calmsOf(history: History): readonly Calm[] {
  const views = eventsOf(history, 'view')
  return eventsOf(history, 'calm').map(({ at }, index, calms) => {
    const next = calms[index + 1]?.at ?? Infinity
    return { began: at, views: views.filter(({ began }) => began >= at && began < next) }
  })
}

/** Returns how many ms of a span the processes of the run waited for a processor. */
export function waitedIn(history: History, span: Span): number {
  return eventsOf(history, 'load')
    .filter(({ at }) => at > span.began && at <= span.ended)
    .reduce((sum, { waited }) => sum + waited, 0)
}

function firstAfter(events: readonly { pid: number; at: number }[]) {
  return ({ pid, at }: { pid: number; at: number }): number =>
    events.find((event) => event.pid === pid && event.at >= at)?.at ?? Infinity
}
