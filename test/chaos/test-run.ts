import type { Test } from 'tap'
import { readHistory } from './history.ts'
import { report } from './report.ts'
import { check, type RuleFinding } from './rules/rules.ts'
import { runInSandbox, type RunOptions } from './sandbox.ts'

/** Runs a scenario within a test, prints its report, and returns its findings. */
export async function findingsOf(t: Test, options: RunOptions): Promise<readonly RuleFinding[]> {
  let output = ''
  const say = (text: string) => {
    output += text
    t.comment(text.trimEnd())
  }
  const { directory, isComplete } = await runInSandbox(options, { say })
  const history = readHistory(directory)
  const findings = check(history)
  say(report(history, findings, directory))
  // The runner prints only failures, so the title has the error that ended the run.
  const error = /^The run cannot continue: .*/ms.exec(output)?.[0].split('\n').slice(0, 4).join(' ')
  t.ok(isComplete, `the run is complete${error ? `. ${error}` : ''}`)
  return findings
}
