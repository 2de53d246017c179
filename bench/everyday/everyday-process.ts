// The first process of the private machine: see `runPrivately`.
import { readdirSync, readFileSync } from 'node:fs'
import { tryOr } from '../../src/system/fallbacks.ts'
import type { Row } from './everyday-result.ts'
import { type Feature, INTERFACES, type Trial, type Way } from './feature.ts'
import { FILE_FEATURES } from './file-features.ts'
import { Inputs } from './inputs.ts'
import { JOB_FEATURES } from './job-features.ts'
import type { Plan } from './plan.ts'
import { startSite } from './site.ts'
import { SITE_FEATURES } from './site-features.ts'

const MS_PER_TICK = 10

const [directory = '', planText = ''] = process.argv.slice(2)
const plan = JSON.parse(planText) as Plan
process.on('disconnect', () => process.exit(1))
process.umask(0o022)
process.send?.('starting one server')
const site = await startSite(directory)
const inputs = new Inputs(plan.seed)
const rows: Row[] = []
for (const feature of [...FILE_FEATURES, ...JOB_FEATURES, ...SITE_FEATURES]) {
  if (plan.features?.includes(feature.name) === false) continue
  for (const size of [feature.size, 10 * feature.size]) {
    process.send?.(`${feature.name}, ${size} ${feature.unit}`)
    rows.push(...(await measure(feature, size)))
  }
}
process.send?.(rows)

/** Lets each interface take turns with the plain tool. The first round warms up. */
async function measure(feature: Feature, size: number): Promise<Row[]> {
  const trial = await feature.prepare(site, inputs, size)
  const clock = feature.comparesProcessor ? processorMs : () => performance.now()
  const results: Row[] = []
  for (const through of INTERFACES) {
    const way = trial[through]
    if (way === undefined) continue
    const rounds = []
    for (let round = 0; round <= plan.rounds; round++)
      rounds.push({
        ours: await time(trial, way, clock),
        plain: await time(trial, trial.plain, clock),
      })
    await site.closeBrowsers()
    const { name, unit, plainTool, targets } = feature
    const target = size > feature.size ? targets?.[through] : undefined
    results.push({ name, size, unit, through, plainTool, target, rounds: rounds.slice(1) })
  }
  return results
}

async function time(
  { reset, check }: Trial,
  { before, run, start }: Way,
  clock: () => number,
): Promise<number> {
  const timed = async (work: () => Promise<unknown>) => {
    const began = clock()
    await work()
    return clock() - began
  }
  await reset?.()
  await before?.()
  const ms = (await timed(run)) - (start ? await timed(start) : 0)
  await site.leavePages()
  await check?.()
  return ms
}

/** Returns the processor time of all other processes of this machine, also of those that have ended. */
function processorMs(): number {
  const ticks = readdirSync('/proc').flatMap((pid) => {
    const fields = tryOr(
      () =>
        readFileSync(`/proc/${Number(pid)}/stat`, 'latin1')
          .replace(/.*\) /s, '')
          .split(' '),
      [],
    )
    // Its own user and system time, and those of its ended children.
    return fields.slice(Number(pid) === process.pid ? 13 : 11, 15).map(Number)
  })
  return MS_PER_TICK * ticks.reduce((sum, count) => sum + count, 0)
}
