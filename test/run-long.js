// Runs the long tests. See `npm run test:long -- --help`.
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { InvalidArgumentError, program } from 'commander'
import { importSource, PROJECT } from './runner/compile.js'
import { git, openRecord } from './runner/record.js'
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

const { preparationsFor } = await importSource('test/runner/preparations.ts')
const { partOf, rotation } = await importSource('test/runner/rotation.ts')
const { runParts, verdictOf } = await importSource('test/runner/run-parts.ts')

/** How many minutes before the end of `--fill` the last test starts, and the first attempts end. The rest is for retries. */
const LAST_START = 16
const LAST_END = 9

const options = program
  .name('npm run test:long --')
  .description('Runs long tests, by default all. Skips those that have passed on the same files.')
  .argument('[parts...]', 'folders or files below test/long/')
  .option('--fill <minutes>', 'fill this time with the tests whose turn it is', minutes)
  .option('--again', 'also run tests that have passed before')
  .parse()
  .opts()

const record = openRecord()
// Unlike the quick tests, these look for new examples.
const seed = process.env.ATELIER_TEST_SEED ?? String(randomInt(2 ** 31))
say(`Properties use the seed ${seed}. To repeat this run, set ATELIER_TEST_SEED=${seed}.`)

/** Whether each preparation of this run has succeeded, by its command. */
const prepared = new Map()
const chosen = chosenTests()
const ended = chosen.length > 0 ? await run(chosen, Infinity) : []
if (options.fill !== undefined) await fill(options.fill * 60_000)
report()

/** Returns the test files that the arguments name. */
function chosenTests() {
  const paths = program.args.length === 0 && options.fill === undefined ? [''] : program.args
  const tests = paths.flatMap((path) => {
    if (existsSync(join(PROJECT, 'test/long', path))) return testsIn(join('test/long', path))
    const parts = readdirSync(join(PROJECT, 'test/long')).join(', ')
    return program.error(`There is no test/long/${path}. The parts are: ${parts}.`)
  })
  return [...new Set(tests)]
}

/** Runs the other tests in their rotation. `end` is in ms since the start of this process. */
async function fill(end) {
  const others = testProcesses(testsIn('test/long').filter((file) => !chosen.includes(file)))
  const filesOf = new Map(others.map(({ name, files }) => [name, files]))
  const commitCount = Number(git(['rev-list', '--count', 'HEAD']))
  for (const names of rotation([...filesOf.keys()], commitCount)) {
    if (!mayStartBefore(end)) return say(`\nNo time is left for ${names[0]} and those after it.`)
    const files = names.flatMap((name) => filesOf.get(name))
    ended.push(...(await run(files, end)))
  }
}

function mayStartBefore(end) {
  return performance.now() < end - LAST_START * 60_000
}

/** Runs test files side by side, so that no processor waits for the last test of a part. Nothing outlasts `end`. */
async function run(files, end) {
  const parts = [...new Set(files.map(partOf))]
  say(`\n${parts.join(', ')}`)
  setUp(files)
  const { runnable, skipped } = sortOut(files)
  const processes = testProcesses(runnable)
  // The name of a shared process does not say which of its files ran.
  const filesOf = (name) => processes.find((other) => other.name === name).files
  const firstEnd = end - LAST_END * 60_000
  const all = await runParts(
    processes.map(({ name }) => name),
    {
      prepare: (name) => prepare(filesOf(name), firstEnd),
      run: (names, onEnd, isRetry) =>
        runTests(
          processes.filter(({ name }) => names.includes(name)),
          // Fewer than for the quick tests, because these start larger clusters.
          {
            atOnce: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + 1),
            seed,
            isPatient: true,
            onEnd,
            mayStart: () => isRetry || mayStartBefore(end),
            endsAt: isRetry ? end : firstEnd,
          },
        ),
      kept: (name) => record.get(filesOf(name).join()),
      keep: (name, result) => record.set(filesOf(name).join(), result),
    },
    { again: options.again },
  )
  return parts.map((part) => {
    const isOwn = ({ name, what }) => partOf(name ?? what) === part
    const results = all.filter(isOwn)
    const seconds = results.reduce((sum, result) => sum + result.seconds, 0)
    const verdict = verdictOf(results, processes.filter(isOwn).length)
    return { name: part, skipped: skipped.filter(isOwn), results, seconds, verdict }
  })
}

/** Returns whether all that these files need is installed; undefined if the time has run out. */
function prepare(files, endsAt) {
  for (const command of preparationsFor(files)) {
    const key = command.join(' ')
    if (!prepared.has(key)) prepared.set(key, runScript(command, endsAt))
    if (!prepared.get(key)) return prepared.get(key)
  }
  return true
}

function report() {
  const row = (seconds, verdict, name) =>
    say(`${seconds.toFixed(0).padStart(5)} s  ${verdict.padEnd(13)}  ${name}`)
  say('\n   time  result         part')
  for (const { name, seconds, verdict } of ended) row(seconds, verdict, name)
  row(performance.now() / 1000, '', 'in total, with tests side by side')
  say(`\nThe record of this code is ${record.path}`)
  const results = ended.flatMap((part) => part.results)
  const flaky = results.filter(({ isFlaky }) => isFlaky).map(({ name }) => name)
  if (flaky.length > 0)
    say(`\nFlaky, because they have failed and passed on the same code: ${flaky.join(', ')}`)
  conclude(
    results,
    ended.flatMap(({ skipped }) => skipped),
  )
}

function minutes(text) {
  if (!/^-?\d+$/.test(text)) throw new InvalidArgumentError('It must be a whole number.')
  return Number(text)
}
