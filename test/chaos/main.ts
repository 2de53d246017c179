import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Command, InvalidArgumentError, Option } from 'commander'
import { whyUnmet } from '../fixtures/needs.ts'
import { LAST_RELEASE } from '../fixtures/releases/releases.ts'
import { needsOf } from '../runner/file-needs.ts'
import { eventsOf, readHistory } from './history.ts'
import { labPlanOf } from './lab/plan.ts'
import { LAB_RULES } from './lab/rules/rules.ts'
import { describeFault, planOf } from './plan.ts'
import { report } from './report.ts'
import { check, RULES } from './rules/rules.ts'
import { runInSandbox, type RunOptions, SCENARIOS } from './sandbox.ts'

const MAX_MINUTES = 120
const BUILD_RELEASES = join(import.meta.dirname, '../fixtures/releases/build.sh')

const command = new Command('npm run chaos --')
const options = command
  .description(
    'Runs nodes with simulated users and random faults, and checks rules. TESTING.md describes the scenarios.',
  )
  .addOption(
    new Option('--scenario <name>', 'many faults, or real work')
      .choices(SCENARIOS)
      .default('cluster'),
  )
  .addOption(
    new Option('--release <version>', 'run the lab with the last release').choices([
      LAST_RELEASE.version,
    ]),
  )
  .option(
    '--minutes <number>',
    'the number of rounds, each of about a minute',
    upTo(MAX_MINUTES),
    5,
  )
  .option('--seed <number>', 'the same seed gives the same faults (default: random)', upTo(2 ** 31))
  .option('--plan', 'only print the faults')
  .option('--check <folder>', 'only check the history of an earlier run')
  .option('--defect <rule>', 'plant a defect that this rule must find')
  .parse()
  .opts<Omit<RunOptions, 'seed'> & { seed?: number; plan?: true; check?: string }>()
const { minutes, defect, release, scenario = 'cluster', seed = randomInt(1, 1_000_000) } = options
const isLab = scenario !== 'cluster'
const defects = isLab ? [...Object.keys(LAB_RULES), 'all'] : Object.keys(RULES)
if (defect !== undefined && !defects.includes(defect))
  command.error(`--defect must be one of: ${defects.join(', ')}.`)
if (release !== undefined && !isLab) command.error('--release needs --scenario lab.')

if (options.plan) printPlan()
else if (options.check === undefined) await run()
else judge(options.check)

function printPlan(): void {
  say(`The faults of seed ${seed}:\n`)
  for (const [at, storm] of (isLab ? labPlanOf : planOf)(seed, minutes).entries()) {
    for (const fault of storm)
      say(`minute ${at + 1}, after ${fault.after} ms: ${describeFault(fault)}\n`)
  }
}

async function run(): Promise<void> {
  const unmet = whyUnmet(needsOf(isLab ? `test/long/chaos-${scenario}/` : 'test/long/chaos/'))
  if (unmet !== undefined) {
    process.stderr.write(`A run ${unmet}.\n`)
    process.exit(2)
  }
  const usesRelease = isLab ? release !== undefined : defect === undefined
  if (usesRelease) {
    const { status } = spawnSync('bash', [BUILD_RELEASES, LAST_RELEASE.version], {
      stdio: 'inherit',
    })
    if (status !== 0) process.exit(2)
  }
  const stopping = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort())
  say(
    `To repeat these faults: npm run chaos -- --scenario ${scenario} --minutes ${minutes} --seed ${seed}\n`,
  )
  const { signal } = stopping
  const { directory, isComplete } = await runInSandbox(
    { seed, minutes, defect, scenario, release },
    { say, signal },
  )
  judge(directory, isComplete)
}

function judge(directory: string, hasEnded = true): void {
  if (!existsSync(directory)) command.error(`${directory} does not exist. Runs are in .tap/chaos/.`)
  const history = readHistory(directory)
  const findings = check(history)
  say(report(history, findings, directory))
  process.exitCode = findings.length > 0 ? 1 : 0
  if (hasEnded && eventsOf(history, 'leftovers').length > 0) return
  say('The run ended early, so some rules have checked nothing.\n')
  process.exitCode = 2
}

function upTo(most: number): (text: string) => number {
  return (text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= most) return Number(text)
    throw new InvalidArgumentError(`It must be a whole number from 1 to ${most}.`)
  }
}

function say(text: string): void {
  process.stdout.write(text)
}
