import { randomInt } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { everydayResult, type Row } from '../everyday/everyday-result.ts'
import { ACCOUNTS, type Plan } from '../everyday/plan.ts'
import { runPrivately } from '../many-sessions/run-privately.ts'
import type { BenchCase } from './bench-case.ts'

const SCRIPT = fileURLToPath(new URL('../everyday/everyday-process.js', import.meta.url))

/** Measures each feature through its interfaces, at two sizes, in turns with its plain tool. */
export function everydayCase({ BENCH_SEED, BENCH_FEATURES }: NodeJS.ProcessEnv): BenchCase {
  return {
    name: 'everyday',
    async run(context) {
      if (process.getuid?.() !== 0)
        return {
          benchmark: 'everyday',
          title: 'everyday: needs root',
          unit: '',
          series: [],
          figures: [],
        }
      const plan: Plan = {
        seed: Number(BENCH_SEED ?? randomInt(2 ** 31)),
        rounds: context.effort.rounds,
        features: BENCH_FEATURES?.split(','),
      }
      const rows = await runPrivately(context, 'everyday', ACCOUNTS, [SCRIPT, JSON.stringify(plan)])
      return everydayResult(plan.seed, rows as readonly Row[])
    },
  }
}
