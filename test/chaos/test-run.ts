import type { Test } from 'tap'
import { readHistory } from './history.ts'
import { report } from './report.ts'
import { check, type RuleFinding } from './rules/rules.ts'
import { runInSandbox, type RunOptions } from './sandbox.ts'

/** Runs a scenario within a test, prints its report, and returns its findings. */
export async function findingsOf(t: Test, options: RunOptions): Promise<readonly RuleFinding[]> {
  const say = (text: string) => t.comment(text.trimEnd())
  const { directory, isComplete } = await runInSandbox(options, { say })
  const history = readHistory(directory)
  const findings = check(history)
  say(report(history, findings, directory))
  t.ok(isComplete, 'the run is complete')
  return findings
}
