import { isFinal } from '../../../src/placement/session-state.ts'
import { type Event, eventsOf, type History } from '../history.ts'
import { AGREE_MS } from './agreement.ts'
import {
  changesOf,
  couldNotStart,
  diedWithServer,
  faultsOf,
  type Finding,
  type Ide,
  idesOf,
  ideWith,
  isAcknowledged,
  mayBeLost,
  metDeadline,
  overlap,
  wasHit,
} from './facts.ts'

/** No session ended unless its user, its policy or its server ended it, and none served twice. */
export function checkSessions(history: History): readonly Finding[] {
  return [
    ...endedIdes(history),
    ...endedRows(history),
    ...unaskedStarts(history),
    ...servedTwice(history),
  ]
}

/** Finds the processes of IDEs that ended without a cause. */
function endedIdes(history: History): readonly Finding[] {
  const faults = faultsOf(history)
  const requestsOf = requestsBySession(history)
  return idesOf(history).flatMap((ide) => {
    const { starts, stops } = requestsOf(ide.session)
    const [first] = starts
    // Atelier may undo a start that it never acknowledged.
    if (first?.action !== 'start' || ide.ended === Infinity) return []
    const asked = starts.filter(({ began }) => began < ide.ended)
    // The earliest request that can have caused this epoch.
    const since = (asked[ide.epoch - 1] ?? first).began
    const isEnded =
      asked.length > ide.epoch ||
      // After a deadline, there are more epochs than requests.
      asked.some(({ began }) => began > ide.began) ||
      stops.some((stop) => appliesBetween(stop, since, ide.ended)) ||
      isTooOld(history, ide.user, ide.ended - since) ||
      metDeadline(history, ide.server, { began: since, ended: ide.ended }) ||
      diedWithServer(faults, ide)
    const text = `Its IDE (pid ${ide.pid}, epoch ${ide.epoch}, ${ide.server}) ended without a cause.`
    return isEnded ? [] : [{ at: ide.ended, subject: ide.session, text }]
  })
}

/** Finds the sessions that Atelier showed as ended without a cause, which includes those whose IDE never started. */
function endedRows(history: History): readonly Finding[] {
  const faults = faultsOf(history)
  const ides = idesOf(history)
  const requestsOf = requestsBySession(history)
  return eventsOf(history, 'seen').flatMap(({ at, session }) => {
    const { starts, stops } = requestsOf(session.id)
    // A start without an answer has no known time, so the one before it counts.
    const start =
      starts.find((each) => each.session?.startedAt === session.startedAt) ??
      starts.findLast((each) => isAcknowledged(each) && each.at < at && !mayBeLost(faults, each))
    if (!isFinal(session.state) || start === undefined) return []
    const span = { began: start.began, ended: at }
    const own = ides.filter((ide) => ide.session === session.id && ide.began > start.began)
    const isEnded =
      stops.some((stop) => appliesBetween(stop, start.began, at)) ||
      isTooOld(history, session.user, at - start.began) ||
      wasHit(faults, 'kill-server', session.node, span) ||
      couldNotStart(faults, session, span) ||
      (/for maintenance .* again automatically/.test(session.reason ?? '') &&
        metDeadline(history, session.node, span)) ||
      // A failover may bring back the row of a session that was replaced and then ended. `endedIdes` judges that end.
      (own.length > 0 &&
        own.every(({ ended }) => ended <= at) &&
        wasHit(faults, 'failover', 'database', span))
    const text = `It is ${session.state} without a cause: ${session.reason}`
    return isEnded ? [] : [{ at, subject: session.id, text }]
  })
}

/** Finds the IDEs that started more often than their user asked. */
function unaskedStarts(history: History): readonly Finding[] {
  const faults = faultsOf(history)
  const ides = idesOf(history)
  const restarts = changesOf(history, 'restart')
  const answered = new Set(answersOf(history).map(({ ide }) => ide))
  return ides.flatMap((ide) => {
    const earlier = ides
      .filter(({ session, began }) => session === ide.session && began < ide.began)
      // A session that had not become ready starts again when its server returns.
      .filter((each) => answered.has(each) || !diedWithServer(faults, each))
      .filter((each) => !metDeadline(history, each.server, each))
    const asked = restarts.filter(({ target, began }) => target === ide.session && began < ide.at)
    const text = `Its IDE started again (pid ${ide.pid}, ${ide.server}) without a request.`
    return earlier.length > asked.length ? [{ at: ide.began, subject: ide.session, text }] : []
  })
}

/**
 * Finds the IDEs that answered after their successor had answered a request. A node that is cut off from the database
 * cannot hear of a restart, so WebSockets that were open before may last until it has caught up.
 */
function servedTwice(history: History): readonly Finding[] {
  const faults = faultsOf(history)
  const answers = answersOf(history)
  const firsts = new Map<Ide, number>()
  for (const { ide, at, opened } of answers) {
    if (opened === undefined && !firsts.has(ide)) firsts.set(ide, at)
  }
  const isCutOff = ({ server }: Ide, at: number) =>
    faults.some(
      (fault) =>
        fault.target === server &&
        fault.peers?.includes('database') === true &&
        overlap(fault, { began: at - AGREE_MS, ended: at }),
    )
  return answers.flatMap(({ ide, began, at, opened }) => {
    const asked = opened !== undefined && isCutOff(ide, at) ? opened : began
    const [other] =
      [...firsts].find(
        ([each, first]) =>
          first < asked &&
          each.session === ide.session &&
          (each.epoch > ide.epoch || (each.epoch === ide.epoch && each.began > ide.began)),
      ) ?? []
    if (other === undefined) return []
    const what = opened === undefined ? 'a request' : 'on a WebSocket'
    const text = `It served twice: pid ${ide.pid} on ${ide.server} answered ${what} after pid ${other.pid} on ${other.server}.`
    return [{ at, subject: ide.session, text }]
  })
}

function answersOf(history: History): readonly (Event<'use'> & { readonly ide: Ide })[] {
  const ides = idesOf(history)
  return eventsOf(history, 'use').flatMap((use) => {
    const ide = use.answer && ideWith(ides, use.answer.pid, use.at)
    return ide === undefined ? [] : [{ ...use, ide }]
  })
}

function requestsBySession(history: History) {
  const attempts = changesOf(history, 'start')
  // A repeated start returns the session that an earlier attempt may have created.
  const starts = changesOf(history, 'start', 'restart').map((start) => {
    const first = start.action === 'start' && attempts.find(({ name }) => name === start.name)
    return first ? { ...start, began: first.began } : start
  })
  const stops = changesOf(history, 'stop')
  return (id: string) => ({
    starts: starts.filter(({ target }) => target === id),
    stops: stops.filter(({ target }) => target === id),
  })
}

/** Returns true if a stop can have taken effect in this span. */
function appliesBetween(stop: Event<'change'>, from: number, to: number): boolean {
  return stop.began < to && (stop.at > from || !isAcknowledged(stop))
}

function isTooOld(history: History, user: string, age: number): boolean {
  const run = history.find((event) => event.type === 'run')
  return age >= (run?.maximumAges[user] ?? Infinity)
}
