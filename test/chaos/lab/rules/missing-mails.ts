import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** How long after the end of its job a mail may still wait, also behind a fault, in ms. */
const DELIVERY_MS = 120_000

/** Returns the jobs that succeeded without the mails that they asked for. */
export function missingMails(history: History): readonly Finding[] {
  const mails = eventsOf(history, 'mail').filter(({ subject }) => !subject.startsWith('Not sent'))
  const actions = eventsOf(history, 'action')
  const ends = new Map(eventsOf(history, 'job-ended').map((each) => [each.program, each]))
  return eventsOf(history, 'program').flatMap(({ program, person, began, job }) => {
    const end = ends.get(program)
    if (job === undefined || end?.failure !== null) return []
    // A locked person sends nothing, and a removed member cannot read the document.
    const obstacles = [
      'lockPerson',
      'erasePerson',
      ...(job.script.includes('/teams/') ? ['changeMember'] : []),
    ]
    if (
      actions.some(
        ({ name, subject, at, began: from }) =>
          obstacles.includes(name) &&
          subject === person &&
          at > began &&
          from < end.at + DELIVERY_MS,
      )
    )
      return []
    const { size } = new Set(
      mails.filter(({ subject }) => subject.includes(job.title)).map(({ id }) => id),
    )
    return size === job.mails
      ? []
      : [{ at: end.at, subject: program, text: `The job sent ${size} of ${job.mails} mails.` }]
  })
}
