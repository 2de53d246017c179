import t from 'tap'
import type { History } from '../history.ts'
import { checkPipelines } from './pipelines.ts'

/** Each report has its job, its row and what it says. */
function findings(...reports: string[]) {
  const history = reports.map((report, at) => {
    const [job, row, says] = report.split(' ')
    return { type: 'pipeline', at, pipeline: 'p', job, row, says }
  })
  return checkPipelines(history as History).map(({ text }) => text)
}

t.test('finds a repeated attempt, a repeated step and an early step', async (t) => {
  const sweep = [
    'a plain began',
    'b flaky began',
    'a plain succeeded',
    'c flaky began',
    'c flaky succeeded',
  ]
  t.strictSame(findings(...sweep, 'd step began'), [])
  t.match(findings(...sweep, 'c flaky began').join(), /c ran twice/)
  t.match(findings(...sweep, 'd step began', 'e step began').join(), /step job ran 2 times/)
  t.match(findings(...sweep.slice(0, -1), 'd step began').join(), /before its sweep had succeeded/)
})
