import { isFinal } from '../../../src/placement/session-state.ts'
import { type Event, eventsOf, type History, type NodeView } from '../history.ts'
import { SERVERS } from '../plan.ts'
import {
  calmsOf,
  changesOf,
  faultsOf,
  type Finding,
  idesOf,
  isAcknowledged,
  isPossible,
  jobRunsOf,
  mayBeLost,
  metDeadline,
  type Span,
  SICKNESSES,
  wasHit,
} from './facts.ts'

/** A value that a change has written, or may have written. */
interface Write extends Span {
  /** The subject and its property, such as `abc123 name`. */
  readonly key: string
  readonly value: string
  /** True if it is acknowledged and no failover can have lost it. */
  readonly isDurable: boolean
}

/** The value of a change without an answer, if only the answer would name it. */
const ANY = '*'
const ABSENT = 'absent'

/** No acknowledged change is missing, except what a failover lost and nothing running can tell. */
export function checkChanges(history: History): readonly Finding[] {
  const writes = writesOf(history)
  const findings = calmsOf(history).flatMap(({ views }) => {
    const view = views.at(-1)
    if (view === undefined) return []
    return Object.entries(view.by).flatMap(([node, seen]) =>
      typeof seen === 'string'
        ? []
        : [...overwritten(writes, view, node, seen), ...forgotten(history, view, node, seen)],
    )
  })
  return [...findings, ...missingJobs(history)]
}

/** Finds the values that a durable change should have replaced. */
function overwritten(
  writes: readonly Write[],
  view: Event<'view'>,
  node: string,
  seen: NodeView,
): readonly Finding[] {
  const newest = new Map<string, Write>()
  for (const write of writes) {
    if (write.isDurable && write.ended < view.began) newest.set(write.key, write)
  }
  return [...newest].flatMap(([key, last]) => {
    const [subject = '', property = ''] = key.split(' ')
    const value = valueOf(seen, subject, property)
    const isAllowed = (write: Write) =>
      write.key === key &&
      write.began < view.at &&
      write.ended >= last.began &&
      (write.value === value || write.value === ANY)
    if (value === undefined || writes.some(isAllowed)) return []
    const text = `${node} shows its ${property} as "${value}", but "${last.value}" was acknowledged at ${last.ended}.`
    return [{ at: view.at, subject, text }]
  })
}

/** Returns what a node shows of a property; undefined if the view does not say. */
function valueOf(seen: NodeView, subject: string, property: string): string | undefined {
  if (property === 'token') return seen.tokens[subject]?.toString()
  if (property === 'draining') {
    return seen.nodes.find(({ name }) => name === subject)?.draining.toString()
  }
  const session = seen.sessions.find(({ id }) => id === subject)
  if (property === 'row') return session === undefined ? ABSENT : 'present'
  if (session === undefined) return undefined
  if (property === 'name') return session.name ?? ''
  if (property === 'start') return session.startedAt
  // The rule of sessions judges an end that nobody asked for.
  return session.desired === 'running' && !isFinal(session.state) ? 'running' : undefined
}

function writesOf(history: History): readonly Write[] {
  const faults = faultsOf(history)
  const calms = eventsOf(history, 'calm')
  const lostRestarts = changesOf(history, 'restart').filter((each) => mayBeLost(faults, each))
  // Until a node takes back the run that a failover has forgotten, changes apply to the run before it.
  const mayMissRun = ({ target, began }: Event<'change'>) =>
    lostRestarts.some(
      (restart) =>
        restart.target === target &&
        restart.began < began &&
        !calms.some(({ at }) => at > restart.at && at < began),
    )
  const asked = eventsOf(history, 'change')
    .filter(isPossible)
    .flatMap((change) =>
      Object.entries(valuesOf(change)).map(([property, value]) => ({
        key: `${change.target} ${property}`,
        value,
        began: change.began,
        ended: isAcknowledged(change) ? change.at : Infinity,
        isDurable: isAcknowledged(change) && !mayBeLost(faults, change) && !mayMissRun(change),
      })),
    )
  const metSickServer = (name: string, began: number) => {
    const ended = calms.find(({ at }) => at > began)?.at ?? Infinity
    return [...SICKNESSES.keys()].some((kind) => wasHit(faults, kind, name, { began, ended }))
  }
  // A deadline starts a session again without a request, and so does a start that fails on a sick server.
  const resumed = changesOf(history, 'start', 'restart')
    .filter(({ session, began }) =>
      SERVERS.some(
        (name) =>
          (session?.node ?? name) === name &&
          (metDeadline(history, name, { began, ended: Infinity }) || metSickServer(name, began)),
      ),
    )
    .map(({ target, began }) => ({
      key: `${target} start`,
      value: ANY,
      began,
      ended: Infinity,
      isDurable: false,
    }))
  return [...asked, ...resumed]
}

function valuesOf(change: Event<'change'>): Readonly<Record<string, string>> {
  const { action, name = '', status, session } = change
  const started = { start: session?.startedAt ?? ANY, wish: 'running' }
  switch (action) {
    case 'start':
      return session === undefined ? {} : { ...started, row: 'present', name }
    case 'restart':
      return started
    case 'rename':
      return { name }
    case 'stop':
      // The same request removes a session that has ended.
      return { wish: 'stopped', ...(status !== 202 && { row: ABSENT }) }
    case 'create-token':
      return { token: '200' }
    case 'revoke-token':
      return { token: '401' }
    case 'drain':
    case 'undrain':
      return { draining: String(action === 'drain') }
    default:
      return {}
  }
}

/** Finds the running IDEs and jobs that a node does not list. No failover excuses that, because they can tell. */
function forgotten(
  history: History,
  view: Event<'view'>,
  node: string,
  seen: NodeView,
): readonly Finding[] {
  const isRunning = ({ began, ended }: Span) => began < view.began && ended > view.at
  const ides = idesOf(history)
    .filter((ide) => isRunning(ide) && !seen.sessions.some(({ id }) => id === ide.session))
    .map(({ session }) => session)
  const jobs = jobRunsOf(history)
    .filter((run) => isRunning(run) && !run.isDone)
    .filter((run) => !seen.jobs.some(({ name }) => name === run.mark))
    .map(({ mark }) => mark)
  const text = `It runs, but ${node} does not list it.`
  return [...ides, ...jobs].map((subject) => ({ at: view.at, subject, text }))
}

/** Finds the acknowledged jobs, and stops of jobs, of which Atelier later knew nothing. */
function missingJobs(history: History): readonly Finding[] {
  const faults = faultsOf(history)
  const durable = changesOf(history, 'submit', 'stop-job').filter(
    (change) => isAcknowledged(change) && !mayBeLost(faults, change),
  )
  return eventsOf(history, 'job-read').flatMap(({ at, mark, job }) => {
    const has = (action: string) =>
      durable.some((each) => each.target === mark && each.action === action && each.at < at)
    if (job === undefined && has('submit')) {
      return [{ at, subject: mark, text: 'It was acknowledged, but Atelier does not know it.' }]
    }
    const isIgnored = job?.desired === 'running' && job.state === 'Running' && has('stop-job')
    return isIgnored ? [{ at, subject: mark, text: 'Its stop was acknowledged, but it runs.' }] : []
  })
}
