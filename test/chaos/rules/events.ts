// Builds the events of small histories for the tests of the rules. Ada has the session `s1` and the job `job-ada-1` on node-1.
import type { Change, Event, NodeView, SeenRun, SeenSession, Use } from '../history.ts'
import type { FaultKind } from '../plan.ts'

export const MARK = 'job-ada-1'

export function session(changes: Partial<SeenSession> = {}): SeenSession {
  const started = { id: 's1', user: 'ada', name: 'first', node: 'node-1', startedAt: 'first run' }
  return { ...started, state: 'Active', desired: 'running', reason: null, version: 1, ...changes }
}

export function job(changes: Partial<SeenRun> = {}): SeenRun {
  const submitted = { id: 'j1', user: 'ada', name: MARK, node: 'node-1', reason: null }
  return { ...submitted, state: 'Finished', desired: 'running', exitCode: 0, ...changes }
}

/** Returns a change of `s1` that took 10 ms and was acknowledged. */
export function change(at: number, action: Change['action'], more: Partial<Change> = {}): Event {
  const answer = action === 'start' && { name: 'first', session: session() }
  const request = { user: 'ada', action, target: 's1', began: at - 10, status: 202 }
  return { type: 'change', at, ...request, ...answer, ...more }
}

export function ide(at: number, pid: number, more: Partial<Event<'ide-began'>> = {}): Event {
  const own = { server: 'node-1', user: 'ada', session: 's1', epoch: 1 }
  return { type: 'ide-began', at, pid, ...own, ...more }
}

export function exit(at: number, pid: number): Event {
  return { type: 'exit', at, pid }
}

/** Returns a request to `s1` that took 10 ms, and that this process answered. */
export function use(at: number, pid: number, more: Partial<Use> = {}): Event {
  const request = { user: 'ada', session: 's1', began: at - 10, status: 200 }
  return { type: 'use', at, ...request, asked: 'a', answer: { pid, asked: 'a' }, ...more }
}

export function fault(
  kind: FaultKind,
  target: string,
  began: number,
  ended: number,
  peers: readonly string[] = [],
): Event[] {
  return [
    {
      type: 'fault-began',
      at: began,
      id: began,
      fault: { kind, target, peers, after: 0, lasts: 0 },
    },
    { type: 'fault-ended', at: ended, id: began },
  ]
}

export function calm(at: number): Event {
  return { type: 'calm', at }
}

/** Returns a view in which node-1 and node-2 differ like this from a healthy cluster with `s1`. */
export function view(at: number, one: Partial<NodeView> = {}, two = one): Event {
  const nodes = [{ name: 'node-1', state: 'alive', draining: false }]
  const healthy = { sessions: [session()], jobs: [], nodes, tokens: {}, answers: {} }
  const by = { 'node-1': { ...healthy, ...one }, 'node-2': { ...healthy, ...two } }
  return { type: 'view', at, began: at - 10, by }
}
