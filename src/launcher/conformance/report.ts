import { formatCount } from '../../system/formats/format-count.ts'
import { SESSION_CHECK } from './checks/session-checks.ts'
import type { Verdict } from './verdict.ts'

const MARKS = { pass: '✔', fail: '✘', 'not supported': '–', skipped: '·' } as const

/** Formats a verdict as one line. For all results but a pass, the reason follows below. */
export function verdictText({ name, behaviour, result, why, says }: Verdict): string {
  const lines = [`${MARKS[result]} ${name.padEnd(20)} ${behaviour}`]
  if (why !== undefined) lines.push(result === 'fail' ? why : `${result}: ${why}`)
  if (result === 'fail') lines.push(`Protocol: ${says}`)
  return lines.join('\n    ')
}

export function summaryText(verdicts: readonly Verdict[]): string {
  const counts = countVerdicts(verdicts)
  const parts = [`${counts.pass} passed`, `${counts.fail} failed`]
  if (counts['not supported'] > 0) parts.push(`${counts['not supported']} not supported`)
  if (counts.skipped > 0) parts.push(`${counts.skipped} skipped`)
  const seconds = verdicts.reduce((sum, { milliseconds }) => sum + milliseconds, 0) / 1000
  return `${formatCount(verdicts.length, 'check')} in ${seconds.toFixed(0)} s: ${parts.join(', ')}.`
}

/** The other checks that sessions depend on: they must end on request, and outlive their plugin. */
const SESSIONS_NEED = ['kill', 'cancel', 'restart', 'restart-killed']

/** Says whether the plugin can run sessions, and why not. Returns undefined if that was not checked. */
export function sessionSupport(
  verdicts: readonly Verdict[],
): { readonly supported: boolean; readonly message: string } | undefined {
  const session = verdicts.find(({ name }) => name === SESSION_CHECK)
  if (session === undefined || session.result === 'skipped') return undefined
  const obstacle =
    session.result === 'pass'
      ? verdicts.find(({ name, result }) => SESSIONS_NEED.includes(name) && result === 'fail')
      : session
  if (obstacle === undefined) return { supported: true, message: 'The plugin can run sessions.' }
  return { supported: false, message: `The plugin cannot run sessions. ${obstacle.why}` }
}

export function countVerdicts(verdicts: readonly Verdict[]): Record<Verdict['result'], number> {
  const counts = { pass: 0, fail: 0, 'not supported': 0, skipped: 0 }
  for (const { result } of verdicts) counts[result] += 1
  return counts
}
