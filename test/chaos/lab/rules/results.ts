import { eventsOf, type History } from '../../history.ts'
import type { Finding, Span } from '../../rules/facts.ts'

/** A job that succeeded has run once, with its text, parameter and environment. */
export function checkResults(history: History): readonly Finding[] {
  const journal = eventsOf(history, 'journal')
  const succeeded = new Set(
    eventsOf(history, 'job-ended')
      .filter(({ failure }) => failure === null)
      .map(({ program }) => program),
  )
  return eventsOf(history, 'program').flatMap(
    ({ program: subject, person, began, at: accepted, job }) => {
      if (!succeeded.has(subject)) return []
      const own = journal.filter(({ program }) => program === subject)
      const ends = own.filter(({ says }) => says === (job ? 'result' : 'done'))
      const [end] = ends
      if (end === undefined || ends.length > 1)
        return [
          {
            at: accepted,
            subject,
            text: `The job succeeded, but reached its end ${ends.length} times.`,
          },
        ]
      if (job === undefined) return []
      const started = own.find(({ says }) => says === 'began')?.at ?? end.at
      // As by hand, an interpreter or a worker may read an edit that comes after the start.
      const later = eventsOf(history, 'value').filter(
        (each) => each.key === job.script && each.at >= started && each.began <= end.at,
      )
      // In the order of programs/report.sh.
      const allowed = {
        text: [
          ...valuesOf(history, job.script, { began, ended: job.isScheduled ? started : accepted }),
          ...later.map(({ value }) => value),
        ],
        parameter: [job.parameter],
        variable: [job.variable],
        secret: valuesOf(history, person, { began, ended: started }),
        // A lock withdraws the token of a running job.
        token: eventsOf(history, 'excuse').some(
          ({ program, why }) => program === subject && why === 'stopped',
        )
          ? ['present', 'missing']
          : ['present'],
      }
      return Object.entries(allowed).flatMap(([what, values], index) => {
        const got = end.words[index] ?? ''
        return values.includes(got)
          ? []
          : [
              {
                at: end.at,
                subject,
                text: `${job.script} ran with the ${what} ${got} instead of ${values.join(' or ')}.`,
              },
            ]
      })
    },
  )
}

/** Returns the values that a script or secret can have had during a span. */
function valuesOf(history: History, key: string, span: Span): readonly string[] {
  const changes = eventsOf(history, 'value').filter(
    (each) => each.key === key && each.began <= span.ended,
  )
  const isReplaced = (at: number) =>
    changes.some((next) => next.isCertain && next.began > at && next.at < span.began)
  return [...new Set(changes.filter(({ at }) => !isReplaced(at)).map(({ value }) => value))]
}
