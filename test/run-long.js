// Runs the long tests. See `npm run test:long -- --help`.
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { InvalidArgumentError, program } from 'commander'
import { importSource, PROJECT } from './runner/compile.js'
import {
  changesSince,
  git,
  keepResult,
  keptResult,
  neededParts,
  projectFiles,
  saveResults,
} from './runner/proofs.js'
import {
  conclude,
  runScript,
  runTests,
  say,
  setUp,
  sortOut,
  testProcesses,
  testsIn,
} from './runner/run-files.js'

const { byLastChange, partsIn } = await importSource('test/runner/choose-parts.ts')
const { preparationsFor } = await importSource('test/runner/preparations.ts')
const { runParts, verdictOf } = await importSource('test/runner/run-parts.ts')

/** What one of the slowest tests takes. With less time left, `--fill` starts no further test. */
const MINUTES_OF_A_TEST = 12
/** How many commits decide the order of the parts. */
const HISTORY = 200

const options = program
  .name('npm run test:long --')
  .description(
    'Runs parts of the long tests, by default all. Skips tests that have passed since the files of their part last changed.',
  )
  .argument('[parts...]', 'folders or files below test/long/')
  .option('--changed <commit>', 'add the parts that the changes since this commit touch')
  .option('--fill <minutes>', 'fill this time with the parts whose code changed last', minutes)
  .option('--again', 'also run tests that have passed before')
  .option(
    '--save',
    'run nothing, and write the stored results into the project, for other machines',
  )
  .parse()
  .opts()

const files = projectFiles()
const parts = partsIn(files)
if (options.save) {
  if (process.argv.length > 3) program.error('--save runs no test, so it takes no other argument.')
  const { file, count } = saveResults(parts)
  say(`${file} has ${count} results. Commit it to use them on other machines.`)
  process.exit()
}
const chosen = chosenTests()
if (chosen.size === 0 && options.fill === undefined) {
  say(`The changes since ${options.changed} touch no part.`)
  process.exit()
}
// Unlike the quick tests, these look for new examples.
const seed = process.env.ATELIER_TEST_SEED ?? String(randomInt(2 ** 31))
say(`Properties use the seed ${seed}. To repeat this run, set ATELIER_TEST_SEED=${seed}.`)

/** Whether each preparation of this run has succeeded, by its command. */
const prepared = new Map()
const ended = await run([...chosen])
const left = []
if (options.fill !== undefined) {
  const others = neededParts(parts).filter((part) => !chosen.has(part))
  const hasTime = () => performance.now() / 60_000 + MINUTES_OF_A_TEST <= options.fill
  for (const part of byLastChange(others, commits())) {
    if (hasTime()) ended.push(...(await run([[part, testsIn(`test/long/${part.name}`)]], hasTime)))
    else left.push(part.name)
  }
}
report()

/** Returns the test files of each part that the arguments name. */
function chosenTests() {
  const { changed, fill } = options
  const changes = changed === undefined ? [] : changesSince(changed)
  if (changes === undefined) {
    program.error(`--changed needs a commit of this repository, and ${changed} is none.`)
  }
  const isAll = program.args.length === 0 && changed === undefined && fill === undefined
  const touched = isAll
    ? neededParts(parts)
    : parts.filter((part) => changes.some(part.isTouchedBy))
  const tests = [...program.args, ...touched.map(({ name }) => name)].flatMap((path) => {
    if (existsSync(join(PROJECT, 'test/long', path))) return testsIn(join('test/long', path))
    const names = parts.map(({ name }) => name).join(', ')
    return program.error(`There is no test/long/${path}. The parts are: ${names}.`)
  })
  const byPart = new Map()
  for (const test of new Set(tests)) {
    const part = parts.find(({ name }) => test.startsWith(`test/long/${name}/`))
    byPart.set(part, [...(byPart.get(part) ?? []), test])
  }
  return byPart
}

/** Runs the tests of these parts side by side, so that no processor waits for the last test of a part. */
async function run(testsOfParts, mayStart) {
  say(`\n${testsOfParts.map(([{ name }]) => name).join(', ')}`)
  setUp(testsOfParts.flatMap(([, tests]) => tests))
  const plans = testsOfParts.map(([part, tests]) => {
    const { runnable, skipped } = sortOut(tests)
    const code = part.fingerprint()
    return { name: part.name, runnable, skipped, code }
  })
  const processes = plans.flatMap(({ runnable }) => testProcesses(runnable))
  const planOf = (name) => plans.find((plan) => plan.name === name.split('/')[2])
  // The name of a shared process does not say which of its files ran.
  const keyOf = (name) => processes.find((each) => each.name === name).files.join()
  const all = await runParts(
    processes.map(({ name }) => name),
    {
      prepare: (name) => preparationsFor(planOf(name).runnable).every(prepareOnce),
      run: (names, onEnd) =>
        runTests(
          processes.filter(({ name }) => names.includes(name)),
          // Fewer than for the quick tests, because these start larger clusters.
          {
            atOnce: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + 1),
            seed,
            isPatient: true,
            onEnd,
            mayStart,
          },
        ),
      kept: (name) => keptResult(planOf(name).code, keyOf(name)),
      keep: (name, result) => keepResult(planOf(name).code, keyOf(name), result),
    },
    { again: options.again },
  )
  return plans.map((plan) => {
    const results = all.filter(({ name }) => planOf(name) === plan)
    const seconds = results.reduce((sum, result) => sum + result.seconds, 0)
    const processCount = processes.filter(({ name }) => planOf(name) === plan).length
    return { ...plan, results, seconds, verdict: verdictOf(results, processCount) }
  })
}

function prepareOnce(command) {
  const key = command.join(' ')
  if (!prepared.has(key)) prepared.set(key, runScript(command))
  return prepared.get(key)
}

function report() {
  const row = (seconds, verdict, name) =>
    say(`${seconds.toFixed(0).padStart(5)} s  ${verdict.padEnd(13)}  ${name}`)
  say('\n   time  result         part')
  for (const { name, seconds, verdict } of ended) row(seconds, verdict, name)
  row(performance.now() / 1000, '', 'in total, with tests side by side')
  if (left.length > 0) say(`\nNo time was left for: ${left.join(', ')}`)
  const results = ended.flatMap((part) => part.results)
  const flaky = results.filter(({ isFlaky }) => isFlaky).map(({ name }) => name)
  if (flaky.length > 0)
    say(`\nFlaky, because they have failed and passed on the same code: ${flaky.join(', ')}`)
  conclude(
    results,
    ended.flatMap(({ skipped }) => skipped),
  )
}

/** Returns the files of the last commits, newest first. */
function commits() {
  const log = git('log', `-${HISTORY}`, '--name-only', '--no-renames', '--format=tformat:/')
  return log
    .join('\n')
    .split(/^\/$/m)
    .map((each) => each.split('\n').filter(Boolean))
}

function minutes(text) {
  if (!/^-?\d+$/.test(text)) throw new InvalidArgumentError('It must be a whole number.')
  return Number(text)
}
