import { eventsOf, type History } from '../history.ts'
import { type FaultKind, SERVERS } from '../plan.ts'
import { AGREE_MS } from './agreement.ts'
import {
  changesOf,
  faultsOf,
  type Finding,
  isAcknowledged,
  metSickness,
  overlap,
  SICKNESSES,
  type Span,
  waitedIn,
} from './facts.ts'

/** The faults after which a node may take healthy nodes for failed. */
const CONFUSING: readonly FaultKind[] = [
  'cut',
  'isolation',
  'one-way-cut',
  'loss',
  'pause-node',
  'wrong-clock',
  'kill-node',
  'kill-server',
  'upgrade',
]
const DRAINS: readonly FaultKind[] = ['drain', 'deadline', 'retirement']

/** Sessions and jobs started while a healthy node had room. No node of the run has a limit. */
export function checkStarts(history: History): readonly Finding[] {
  return failedStarts(history).flatMap(({ subject, what, span }) => {
    const healthy = usableServer(history, span)
    return healthy
      ? [{ at: span.ended, subject, text: `Although ${healthy} was healthy, ${what}` }]
      : []
  })
}

/** Finds the starts that were refused for lack of a node, or that have failed on a sick one. */
function failedStarts(history: History) {
  const faults = faultsOf(history)
  const requests = changesOf(history, 'start', 'restart', 'submit')
  const refused = requests
    .filter(({ error }) => error?.includes('NO_NODE'))
    .map(({ target, name, began, at }) => ({
      subject: name ?? target,
      what: 'no node accepted it.',
      span: { began, ended: at },
    }))
  const seen = [
    ...eventsOf(history, 'seen').map(({ at, session }) => ({
      at,
      subject: session.id,
      work: session,
    })),
    ...eventsOf(history, 'job-read').map(({ at, mark, job }) => ({ at, subject: mark, work: job })),
  ]
  const failed = seen.flatMap(({ at, subject, work }) => {
    const request = requests.findLast(
      (each) => each.target === subject && each.at < at && isAcknowledged(each),
    )
    if (work?.state !== 'Failed' || request === undefined) return []
    const span = { began: request.began, ended: at }
    return metSickness(faults, work, span)
      ? [{ subject, span, what: `it failed on ${work.node}: ${work.reason}` }]
      : []
  })
  return [...refused, ...failed]
}

/** Returns a server to which Atelier must have found its way during the whole span, if there is one. */
function usableServer(history: History, { began, ended }: Span): string | undefined {
  const since = began - AGREE_MS
  const span = { began: since - waitedIn(history, { began: since, ended }), ended }
  const calms = eventsOf(history, 'calm')
  // Another fault may prevent an undrain, which the run repeats after the calm.
  const repeatedUndrain = (after: number) => {
    const calm = calms.find(({ at }) => at >= after)?.at ?? Infinity
    return changesOf(history, 'undrain').find((each) => each.began > calm)?.at ?? Infinity
  }
  const faults = faultsOf(history)
    .map((each) =>
      DRAINS.includes(each.kind) ? { ...each, ended: repeatedUndrain(each.ended) } : each,
    )
    .filter((each) => overlap(each, span))
  const hitBy = (kinds: readonly FaultKind[]) =>
    SERVERS.filter((name) =>
      faults.some(({ kind, target }) => target === name && kinds.includes(kind)),
    )
  const sick = hitBy([...SICKNESSES.keys()])
  const needOthers = [...sick, ...hitBy([...DRAINS, 'upgrade', 'isolation'])]
  // A start has only two tries, and no node is ready without the database.
  if (sick.length > 1 || faults.some(({ target }) => target === 'database')) return undefined
  if (hitBy(CONFUSING).some((name) => needOthers.includes(name))) return undefined
  return SERVERS.find(
    (name) => !faults.some(({ target, peers }) => target === name || peers?.includes(name)),
  )
}
