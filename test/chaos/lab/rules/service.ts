import { eventsOf, type History } from '../../history.ts'
import { faultsOf, type Finding, overlap, type Span, waitedIn } from '../../rules/facts.ts'
import { missingMails } from './missing-mails.ts'

/** For how long after a fault an action may still fail, in ms in which the nodes could run. */
const RECOVERY_MS = 15_000

const REFUSED_EDIT = /^\w+ 126 .*has changed while this job of a schedule waited/

/** Without a fault each valid action succeeds, and no action ends another's program. Of the faults, only a deadline does. */
export function checkService(history: History): readonly Finding[] {
  const faults = faultsOf(history).map((fault) => {
    const waited = waitedIn(history, { began: fault.ended, ended: fault.ended + 3 * RECOVERY_MS })
    return { ...fault, ended: fault.ended + RECOVERY_MS + waited }
  })
  const hadFault = (span: Span) =>
    faults.some((fault) => fault.kind !== 'drain' && overlap(fault, span))
  const actions = eventsOf(history, 'action')
    .filter(({ error, began, at }) => error !== undefined && !hadFault({ began, ended: at }))
    .map(({ at, name, person, subject, error }) => ({
      at,
      subject,
      text: `${name} of ${person} failed: ${error}`,
    }))

  const excused = new Set(
    eventsOf(history, 'excuse')
      .filter(({ why }) => why !== 'deleted')
      .map(({ program }) => program),
  )
  const [end] = eventsOf(history, 'leftovers')
  const journal = eventsOf(history, 'journal')
  const jobs = new Map(eventsOf(history, 'job-ended').map((each) => [each.program, each]))
  const programs = eventsOf(history, 'program').flatMap(
    ({ program: subject, began, at: accepted, job: order }) => {
      const last = journal.findLast(({ program }) => program === subject)
      const job = jobs.get(subject)
      const isComplete = last?.says === 'done' || last?.says === 'result'
      const failure =
        last?.says === 'failed'
          ? last.words.join(' ')
          : (job?.failure ?? (end && !isComplete && 'to reach its end'))
      if (!failure || excused.has(subject)) return []
      // A writer reports each second.
      const at = job?.at ?? (last?.at ?? accepted) + 2000
      const metDeadline = faults.some(
        (fault) => fault.kind === 'deadline' && overlap(fault, { began, ended: at }),
      )
      const isRightRefusal =
        order?.isScheduled &&
        REFUSED_EDIT.test(failure) &&
        wasEdited(history, order.script, { began: accepted, ended: at })
      return metDeadline || isRightRefusal || hadFault({ began, ended: accepted })
        ? []
        : [{ at, subject, text: `The program failed: ${failure}` }]
    },
  )
  const crashes = eventsOf(history, 'crash').map(({ at, service, how }) => ({
    at,
    subject: service,
    text: `It crashed: ${how}`,
  }))
  return [...actions, ...programs, ...crashes, ...(end ? missingMails(history) : [])]
}

function wasEdited(history: History, script: string, span: Span): boolean {
  return eventsOf(history, 'value').some(
    ({ key, began, at }) => key === script && overlap({ began, ended: at }, span),
  )
}
