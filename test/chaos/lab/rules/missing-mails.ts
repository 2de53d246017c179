import { eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'

/** Returns the jobs that succeeded without the mails that they asked for. A later lock or erasure may have withheld them. */
export function missingMails(history: History): readonly Finding[] {
  const mails = eventsOf(history, 'mail')
  const locks = eventsOf(history, 'action').filter(
    ({ name }) => name === 'lockPerson' || name === 'erasePerson',
  )
  const ends = new Map(eventsOf(history, 'job-ended').map((each) => [each.program, each]))
  return eventsOf(history, 'program').flatMap(({ program, person, began, job }) => {
    const end = ends.get(program)
    if (
      job === undefined ||
      end?.failure !== null ||
      locks.some(({ subject, at }) => subject === person && at > began)
    )
      return []
    const { size } = new Set(
      mails
        .filter(({ subject }) => subject.includes(job.title) && !subject.startsWith('Not sent'))
        .map(({ id }) => id),
    )
    return size === job.mails
      ? []
      : [{ at: end.at, subject: program, text: `The job sent ${size} of ${job.mails} mails.` }]
  })
}
