import type { Contender, ContenderName } from '../contenders/contender.ts'
import type { Sample, Series } from '../report/result.ts'
import type { BenchContext, Effort } from './bench-case.ts'

/** Maximum number of warm-up periods to reach the warm-up count. */
const MAX_WARM_UPS = 2
const ROUND_SECONDS = 1
const ROUNDS_PER_START = 2

/** The result of one measurement of a contender, without the CPU time. `inRounds` adds the CPU time. */
export interface Measured {
  readonly sample: Omit<Sample, 'cpuMicroseconds'>
  /** Number of requests, messages or transfers. */
  readonly count: number
}

/** Measures a contender once. */
type Measure = (contender: Contender, seconds: number) => Promise<Measured>

/**
 * Measures the contenders in turns, A B C A B C, so that a slow moment of the machine affects all of them. Warms up
 * each contender first, without counting the warm-up.
 */
export async function inRounds(
  { contenders, effort, say }: Pick<BenchContext, 'contenders' | 'effort' | 'say'>,
  names: readonly ContenderName[],
  measure: Measure,
): Promise<readonly Series[]> {
  const running = await contenders.get(names)
  const samples = new Map<ContenderName, Sample[]>(names.map((name) => [name, []]))
  say('warming up')
  await warmUp(running, measure, effort)
  for (let round = 1; round <= effort.shortRounds; round++) {
    for (const contender of running) {
      say(`round ${round}: ${contender.name}`)
      const before = usedBy(contender)
      const { sample, count } = await measured(contender, measure, ROUND_SECONDS)
      const used = Object.entries(usedBy(contender)).map(([name, after]) => [
        name,
        (after - (before[name] ?? 0)) / count,
      ])
      samples.get(contender.name)?.push({ ...sample, ...Object.fromEntries(used) })
    }
  }
  return names.map((contender) => ({ contender, samples: samples.get(contender) ?? [] }))
}

/** Like `inRounds`, but starts the contenders again every two rounds, because two starts of one program differ more than its rounds do. */
export async function inStarts(
  context: BenchContext,
  names: readonly ContenderName[],
  measure: Measure,
): Promise<readonly Series[]> {
  const effort = { ...context.effort, shortRounds: ROUNDS_PER_START }
  const all: Series[] = []
  for (let rounds = 0; rounds < context.effort.shortRounds; rounds += ROUNDS_PER_START) {
    context.contenders.stop()
    all.push(...(await inRounds({ ...context, effort }, names, measure)))
  }
  return names.map((contender) => ({
    contender,
    samples: all
      .filter((series) => series.contender === contender)
      .flatMap(({ samples }) => samples),
  }))
}

/** Returns the CPU time of the contender so far, by the names of a sample's metrics. */
function usedBy({ program }: Contender): Readonly<Record<string, number>> {
  if (program === undefined) return {}
  return {
    cpuMicroseconds: program.cpuMicroseconds(),
    ...(program.agentMicroseconds && { agentMicroseconds: program.agentMicroseconds() }),
  }
}

/**
 * Warms up by time and by count, because a few seconds on a busy machine are too short for a just-in-time compiler. All
 * contenders take turns until the last is warm, because V8 discards the optimized code of one that waits.
 */
async function warmUp(
  running: readonly Contender[],
  measure: Measure,
  effort: Effort,
): Promise<void> {
  const { warmUpSeconds, warmUpCount } = effort
  const progress = running.map((contender) => ({ contender, seconds: 0, count: 0 }))
  const isWarm = ({ seconds, count }: (typeof progress)[number]) =>
    seconds >= (count < warmUpCount ? MAX_WARM_UPS : 1) * warmUpSeconds
  while (!progress.every(isWarm)) {
    for (const state of progress) {
      const start = performance.now()
      state.count += (await measured(state.contender, measure, ROUND_SECONDS)).count
      state.seconds += (performance.now() - start) / 1000
    }
  }
}

async function measured(
  contender: Contender,
  measure: Measure,
  seconds: number,
): Promise<Measured> {
  return measure(contender, seconds).catch((error: unknown) => {
    throw new Error(`${contender.name}: ${String(error)}`, { cause: error })
  })
}
