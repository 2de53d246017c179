import { eventsOf, type History } from '../history.ts'
import { type Finding, idesOf, ideWith } from './facts.ts'

/** No answer came from another session or user. */
export function checkAnswers(history: History): readonly Finding[] {
  return [...foreignUses(history), ...foreignRows(history), ...foreignJobs(history)]
}

function foreignUses(history: History): readonly Finding[] {
  const ides = idesOf(history)
  return eventsOf(history, 'use').flatMap(({ at, user, session, asked, answer }) => {
    if (answer === undefined) return []
    const found = (text: string) => [{ at, subject: session, text }]
    const ide = ideWith(ides, answer.pid, at)
    if (ide === undefined) return found(`The answer came from pid ${answer.pid}, which is no IDE.`)
    if (ide.session !== session) return found(`The answer came from the session ${ide.session}.`)
    if (ide.user !== user) return found(`${user} got an answer from an IDE of ${ide.user}.`)
    return answer.asked === asked ? [] : found(`${asked} got the answer to ${answer.asked}.`)
  })
}

function foreignRows(history: History): readonly Finding[] {
  return [...eventsOf(history, 'seen'), ...eventsOf(history, 'change')].flatMap(
    ({ at, user, session }) =>
      session === undefined || session.user === user
        ? []
        : [{ at, subject: session.id, text: `${user} was shown a session of ${session.user}.` }],
  )
}

function foreignJobs(history: History): readonly Finding[] {
  return eventsOf(history, 'job-read').flatMap(({ at, user, mark, job, output = '' }) => {
    const found = (text: string) => [{ at, subject: mark, text }]
    if (job !== undefined && job.user !== user) return found(`${user} read a job of ${job.user}.`)
    const marks = [...output.matchAll(/^(job-\w+-\d+) /gm)].map(([, each]) => each)
    const other = marks.find((each) => each !== mark)
    return other === undefined ? [] : found(`Its output has a line of ${other}.`)
  })
}
