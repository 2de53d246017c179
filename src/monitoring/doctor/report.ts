import { formatCount } from '../../system/formats/format-count.ts'
import { AREAS, RESULTS, type Area, type Finding } from './check.ts'
import type { Examined } from './examine.ts'

const MARKS = { ok: '✔', warning: '!', failed: '✘', skipped: '·' } as const
const TITLES: Readonly<Record<Area, string>> = {
  server: 'This server',
  database: 'Database',
  cluster: 'Cluster',
  users: 'Users and home directories',
  sessions: 'Sessions and network access',
  slurm: 'Slurm',
}

/** Formats the failures and warnings, then the other results by area, then a summary. */
export function reportText(examined: readonly Examined[]): string {
  const width = Math.max(0, ...examined.map(({ name }) => name.length))
  const section = (title: string, here: readonly Examined[]) =>
    here.length === 0 ? [] : [[title, ...here.map((each) => findingText(each, width))].join('\n')]
  const problems = [...withResult('failed', examined), ...withResult('warning', examined)]
  const others = examined.filter((each) => !problems.includes(each))
  const areas = AREAS.flatMap((area) =>
    section(
      TITLES[area],
      others.filter((each) => each.area === area),
    ),
  )
  return [...section('Needs attention', problems), ...areas, summaryText(examined)].join('\n\n')
}

/** A missing node comes first, because its users are waiting. */
function withResult(wanted: Finding['result'], examined: readonly Examined[]): readonly Examined[] {
  return examined
    .filter(({ result }) => result === wanted)
    .toSorted((a, b) => Number(b.name === 'nodes') - Number(a.name === 'nodes'))
}

function findingText({ name, result, says, mend }: Examined, width: number): string {
  const line = `  ${MARKS[result]} ${name.padEnd(width)}  ${says}`
  return mend === undefined ? line : `${line}\n    ${' '.repeat(width)}  → ${mend}`
}

export function summaryText(examined: readonly Finding[]): string {
  const counts = countResults(examined)
  const wrong = [
    counts.failed > 0 && `${counts.failed} failed`,
    counts.warning > 0 && formatCount(counts.warning, 'warning'),
    counts.skipped > 0 && `${counts.skipped} skipped`,
  ].filter((part) => part !== false)
  return `${formatCount(examined.length, 'check')}: ${[`${counts.ok} ok`, ...wrong].join(', ')}.`
}

export function countResults(
  examined: readonly Finding[],
): Readonly<Record<Finding['result'], number>> {
  const count = (wanted: string) => examined.filter(({ result }) => result === wanted).length
  const counts = RESULTS.map((result) => [result, count(result)] as const)
  return Object.fromEntries(counts) as Record<Finding['result'], number>
}
