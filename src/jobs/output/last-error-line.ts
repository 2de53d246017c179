import type { OutputFiles } from './output-files.ts'
import { OutputReader } from './output-reader.ts'
import { type OutputLine, readLines } from './read-lines.ts'
import { withoutSequences } from './redrawn-line.ts'

/** How many lines at the end are searched. */
const SEARCHED = 100
/** The maximum length of the returned line, in characters. */
const MAX_LENGTH = 300
/** R's last line after an error. Warnings and a backtrace may stand between the two. */
const HALTED = 'Execution halted'
/** Lines of R, Slurm and Atelier that do not name the error. */
const NOTICES = [
  /^(Execution halted$|Calls: )/,
  /^srun: (error: \S+ tasks? [\d,-]+: Exited with exit code|.*Terminating (StepId|job step))/,
  /\*\*\* (JOB|STEP) \S+ ON \S+ CANCELLED AT /,
  /^(\[… .* …\]$|atelier: (Cell \d+ failed\.|Note: |Warning: )|Slurm ends this job at )/,
]
const NEW_ROUND = /\[… Round \d+ begins /

/**
 * Returns the last line that a job wrote to stderr, or undefined if there is none. `isJoined` means
 * that its stderr goes to its stdout. Throws the errors of node:fs.
 */
export async function lastErrorLine(
  files: OutputFiles,
  isJoined: boolean,
): Promise<string | undefined> {
  const reader = await OutputReader.open(files)
  if (reader === undefined) return undefined
  try {
    const total = await reader.lines(await reader.size())
    const { lines } = await readLines(reader, Math.max(0, total - SEARCHED), SEARCHED)
    return chooseErrorLine(lines, isJoined)
  } finally {
    await reader.close()
  }
}

/** Returns the last of these lines that says what went wrong. */
export function chooseErrorLine(
  lines: readonly OutputLine[],
  isJoined = false,
): string | undefined {
  const errors = lines.filter(({ type }) => type !== 'stdout')
  const lastRound = errors.slice(errors.findLastIndex(({ text }) => NEW_ROUND.test(text)) + 1)
  const joined = isJoined ? lines.filter(({ type }) => type === 'stdout') : []
  return errorIn(joined) ?? errorIn(lastRound)
}

function errorIn(lines: readonly OutputLine[]): string | undefined {
  const texts = lines
    .map(({ text }) =>
      withoutSequences(text)
        .replaceAll(/\p{Cc}+/gu, ' ')
        .trimEnd(),
    )
    .filter((text) => text !== '')
  const last = texts.findLastIndex((text) => !NOTICES.some((notice) => notice.test(text)))
  const error = texts.findLastIndex((text) => /^Error\b/.test(text))
  const isContinued = error === last - 1 && /^\s/.test(texts[last] ?? '')
  const at = error >= 0 && (isContinued || texts.includes(HALTED, last)) ? error : last
  const line = texts[at]
  if (line === undefined) return undefined
  // R puts a long message into the line after the place of the error.
  const text =
    at < last && (isContinued || line.endsWith(':'))
      ? `${line} ${texts[at + 1]?.trim()}`
      : line.trim()
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text
}
