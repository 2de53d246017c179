import type { BenchCase, Effort } from './cases/bench-case.ts'
import { Contenders } from './contenders/contenders.ts'
import { jsonLines } from './report/json-lines.ts'
import type { Result, Verdict } from './report/result.ts'
import { columns, resultTable, short } from './report/table.ts'
import { verdicts } from './report/targets.ts'
import { startUpstreams } from './upstream/upstream.ts'
import type { Workplace } from './workplace.ts'

const VERDICTS = { true: 'kept', false: 'MISSED' } as const

/** Runs benchmarks one after another and prints their results. Returns true unless a measured figure misses its target. */
export async function runCases(options: {
  readonly cases: readonly BenchCase[]
  readonly workplace: Workplace
  readonly effort: Effort
  readonly json: boolean
  readonly print: (text: string) => void
  readonly say: (text: string) => void
}): Promise<boolean> {
  const { cases, workplace, effort, json, print, say } = options
  const upstreams = await startUpstreams(workplace)
  const results: Result[] = []
  for (const each of cases) {
    // Use new processes, so that the heap of one benchmark does not affect the next.
    const contenders = new Contenders({ workplace, upstreams })
    const context = {
      workplace,
      contenders,
      effort,
      say: (text: string) => say(`${each.name}: ${text} `),
    }
    const result = await each.run(context)
    contenders.stop()
    say('')
    results.push(result)
    print(json ? jsonLines(result) : `${resultTable(result)}\n`)
  }
  const judged = verdicts(results)
  print(json ? verdictLines(judged) : verdictTable(judged))
  return judged.every(({ holds }) => holds !== false)
}

function verdictLines(judged: readonly Verdict[]): string {
  return judged.map((verdict) => `${JSON.stringify(verdict)}\n`).join('')
}

function verdictTable(judged: readonly Verdict[]): string {
  if (judged.length === 0) return ''
  const rows = judged.map(({ target, value, unit, holds }) => [
    target,
    `${short(value ?? NaN)} ${unit}`,
    holds === undefined ? 'not measured' : VERDICTS[`${holds}`],
  ])
  return `Targets\n${columns(rows).join('\n')}\n`
}
