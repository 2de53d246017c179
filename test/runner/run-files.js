// What the quick and the long tests share: they find test files, install what these need, and run them.
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { importSource, PROJECT } from './compile.js'
import { processesFor } from './processes.js'
import { runProcesses, secondsUntil } from './run-processes.js'
import { temporaryHome } from './temporary-home.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const { whyUnmet } = await importSource('test/fixtures/needs.ts')
const { needsIn, needsOf } = await importSource('test/runner/file-needs.ts')
const { conclusion, outcomeOf } = await importSource('test/runner/outcome.ts')
const { suiteOf } = await importSource('test/runner/suites.ts')

// Debian installs servers such as HAProxy in folders that only root has in PATH.
const path = `${process.env.PATH}:/usr/sbin:/sbin`
const account = process.getuid() === 0 ? { PATH: path } : temporaryHome(path)

/** Returns all test files below a folder of the project, or the file itself if `path` is one. */
export function testsIn(path) {
  if (!existsSync(join(PROJECT, path))) throw new Error(`There is no ${path}.`)
  if (!statSync(join(PROJECT, path)).isDirectory()) return [path]
  return readdirSync(join(PROJECT, path), { recursive: true })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => join(path, file))
    .toSorted()
}

/** Returns the test files of a suite. */
export function testsOfSuite(suite) {
  return testsIn('test').filter((file) => suiteOf(file) === suite)
}

/** Builds Atelier, and installs the IDEs, the browser and what these test files need in addition. Exits if that fails. */
export function setUp(files) {
  const needs = files.flatMap((file) => needsIn(file, readFileSync(join(PROJECT, file), 'utf8')))
  // The linters are not left to npm run check, which runs without a network.
  const steps = [
    ['build.js', '--if-stale'],
    ['test/setup.js', ...new Set(needs)],
    ['lint/install-linters.sh'],
  ]
  if (!steps.every((step) => runScript(step))) process.exit(1)
}

/** Runs a script of the project with its arguments, and returns whether it has succeeded; undefined if it had to end at `endsAt`. */
export function runScript([script, ...args], endsAt = Infinity) {
  const limit = endsAt === Infinity ? [] : ['timeout', '-k', '20', String(secondsUntil(endsAt))]
  const program = script.endsWith('.sh') ? 'bash' : process.execPath
  const [file, ...words] = [...limit, program, join(PROJECT, script), ...args]
  if (spawnSync(file, words, { stdio: 'inherit' }).status === 0) return true
  return performance.now() < endsAt ? false : undefined
}

/** Splits test files into those that this machine can run, and skipped ones. Call it after `setUp`, which installs packages. */
export function sortOut(files) {
  const all = files.map((file) => ({ what: file, why: whyUnmet(needsOf(file)) }))
  return {
    runnable: all.filter(({ why }) => why === undefined).map(({ what }) => what),
    skipped: all.filter(({ why }) => why !== undefined),
  }
}

/** Returns the processes that run these test files, each with its name, files and command. */
export function testProcesses(files) {
  return processesFor(PROJECT, files).map(({ script, ...others }) => ({
    ...others,
    command: [process.execPath, '--enable-source-maps', script],
  }))
}

/**
 * Runs processes, and prints a line for each. Returns their results with the counts of their tests. `onEnd` gets each at once.
 * Unless `isPatient` is set, a wait fails after a minute.
 */
export async function runTests(processes, { atOnce, seed, isPatient, onEnd, mayStart, endsAt }) {
  const results = []
  await runProcesses(processes, {
    project: PROJECT,
    atOnce,
    mayStart,
    endsAt,
    secondsAtMost: isPatient ? 1800 : 600,
    environment: {
      ATELIER_TEST_SEED: seed,
      ATELIER_TEST_CACHE: TEST_CACHE,
      ...(!isPatient && {
        ATELIER_TEST_WAIT_SECONDS: process.env.ATELIER_TEST_WAIT_SECONDS ?? '60',
      }),
      ...account,
    },
    onEnd: ({ text, failures, isOutOfTime, ...ended }) => {
      const { name, passed, seconds, output } = ended
      if (isOutOfTime)
        return say(`The time of this run has ended ${name} after ${seconds.toFixed(0)} s.`)
      say(`${passed ? 'passed' : 'FAILED'} ${seconds.toFixed(1).padStart(6)} s  ${name}`)
      if (!passed) say(`${failures}\n(complete output: ${relative(PROJECT, output)})`)
      const result = { ...ended, outcome: outcomeOf(name, text, passed) }
      results.push(result)
      onEnd?.(result)
    },
  })
  return results
}

/** Prints the last lines of a run, and sets the exit code. */
export function conclude(results, skipped) {
  const failed = results.filter(({ passed }) => !passed)
  if (failed.length > 0) say(`\nFailed: ${failed.map(({ name }) => name).join(', ')}`)
  const outcomes = [...results.map(({ outcome }) => outcome), { passed: 0, failed: 0, skipped }]
  const { lines, hasSucceeded } = conclusion(outcomes, process.env.CI === 'true')
  say(lines.join('\n'))
  process.exitCode = hasSucceeded ? 0 : 1
}

export function say(line) {
  process.stdout.write(`${line}\n`)
}
