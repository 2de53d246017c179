import t from 'tap'
import { readHistory } from '../../chaos/history.ts'
import { report } from '../../chaos/report.ts'
import { check } from '../../chaos/rules/rules.ts'
import { runInSandbox } from '../../chaos/sandbox.ts'

t.test('Atelier keeps its promises through five minutes of faults', async (t) => {
  const say = (text: string) => t.comment(text.trimEnd())
  const { directory, isComplete } = await runInSandbox({ seed: 1, minutes: 5 }, { say })
  const history = readHistory(directory)
  const findings = check(history)
  say(report(history, findings, directory))
  t.ok(isComplete, 'the run is complete')
  t.strictSame(findings, [], `no rule is broken; see ${directory}`)
})
