import { randomInt } from 'node:crypto'
import { Command, InvalidArgumentError, Option } from 'commander'
import { whyUnmet } from '../fixtures/needs.ts'
import { needsOf } from '../runner/file-needs.ts'
import { readHistory } from './history.ts'
import { describeFault, planOf } from './plan.ts'
import { report } from './report.ts'
import { check, RULES } from './rules/rules.ts'
import { runInSandbox, type RunOptions } from './sandbox.ts'

const MOST_MINUTES = 120

const options = new Command('npm run chaos --')
  .description(
    'Runs three nodes with simulated users through random faults, and checks the promises of docs/how-it-works/failures.md.',
  )
  .option(
    '--minutes <number>',
    'the number of storms, each of about a minute',
    upTo(MOST_MINUTES),
    5,
  )
  .option('--seed <number>', 'the same seed gives the same faults (default: random)', upTo(2 ** 31))
  .option('--plan', 'only print the faults')
  .option('--check <folder>', 'only check the history of an earlier run')
  .addOption(
    new Option('--defect <rule>', 'plant a defect that this rule must find').choices(
      Object.keys(RULES),
    ),
  )
  .parse()
  .opts<Omit<RunOptions, 'seed'> & { seed?: number; plan?: true; check?: string }>()
const { minutes, defect, seed = randomInt(1, 1_000_000) } = options

if (options.plan) printPlan()
else if (options.check === undefined) await run()
else judge(options.check)

function printPlan(): void {
  for (const [at, storm] of planOf(seed, minutes).entries()) {
    for (const fault of storm)
      say(`storm ${at + 1}, after ${fault.after} ms: ${describeFault(fault)}\n`)
  }
}

async function run(): Promise<void> {
  const unmet = whyUnmet(needsOf('test/long/chaos/'))
  if (unmet !== undefined) {
    process.stderr.write(`A run ${unmet}.\n`)
    process.exit(2)
  }
  const stopping = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort())
  say(`To repeat these faults: npm run chaos -- --minutes ${minutes} --seed ${seed}\n`)
  const { signal } = stopping
  const { directory, isComplete } = await runInSandbox({ seed, minutes, defect }, { say, signal })
  judge(directory)
  if (isComplete) return
  say('The run ended early.\n')
  process.exitCode = 2
}

function judge(directory: string): void {
  const history = readHistory(directory)
  const findings = check(history)
  say(report(history, findings, directory))
  process.exitCode = findings.length > 0 ? 1 : 0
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
