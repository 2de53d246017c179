// Runs the checks and the quick tests, with `--e2e` the end-to-end tests, or the files and folders that the arguments name.
import { existsSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { PROJECT } from './runner/compile.js'
import { openRecord, SUITE_COMMANDS } from './runner/record.js'
import {
  conclude,
  runTests,
  say,
  setUp,
  sortOut,
  testProcesses,
  testsIn,
  testsOfSuite,
} from './runner/run-files.js'

/** Folders whose tests need no built or installed programs, so that they can start at once. */
const NEEDS_NOTHING =
  /^test\/((api|auth|bench|chaos|cluster|config|files|jobs\/schedules|mutation|nodes|runner|web)\/|(gateway\/proxy|sessions)\/[^/]*$)/
const SLOWEST = 15

const { values, positionals: paths } = parseArgs({
  options: { e2e: { type: 'boolean' } },
  allowPositionals: true,
})
const suite = values.e2e ? 'e2e' : 'quick'
const files =
  paths.length > 0
    ? paths.flatMap((path) => testsIn(relative(PROJECT, resolve(path))))
    : testsOfSuite(suite)

// Only a run of the whole suite in a clone counts for a release.
const record = paths.length === 0 && existsSync(join(PROJECT, '.git')) ? openRecord() : undefined
const began = performance.now()
if (files.some((file) => !NEEDS_NOTHING.test(file))) setUp(files)
const { runnable, skipped } = sortOut(files)
const processes = testProcesses(runnable)
if (paths.length === 0 && !values.e2e) {
  processes.unshift({ name: 'npm run check', command: ['npm', 'run', '--silent', 'check'] })
}
const busyBefore = processorTimes()
const results = await runTests(processes, {
  // More than there are processors, because many tests wait for leases and timeouts.
  atOnce: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + 2),
  // Quick tests always check properties with the same examples.
  seed: process.env.ATELIER_TEST_SEED ?? '1',
  isPatient: process.env.CI === 'true' || files.some((file) => file.startsWith('test/long/')),
})
if (results.length > 1) showSlowest()
conclude(results, skipped)
const isWhole = skipped.length === 0 && results.every(({ outcome }) => outcome.skipped.length === 0)
record?.set(SUITE_COMMANDS[suite], { passed: isWhole && process.exitCode === 0 })

function showSlowest() {
  const slowest = results.toSorted((a, b) => b.seconds - a.seconds).slice(0, SLOWEST)
  say('\n   time  processor  slowest')
  for (const { name, seconds, processorSeconds } of slowest) {
    say(`${column(seconds, 5)} s ${column(processorSeconds, 8)} s  ${name}`)
  }
  const [busy, all] = processorTimes().map((time, at) => time - busyBefore[at])
  const share = Math.round((100 * busy) / all)
  const total = (performance.now() - began) / 1000
  say(
    `${column(total, 5)} s in total, with the machine's ${cpus().length} processors ${share} % busy`,
  )
}

/** Returns two sums over all processors of this machine: their busy time and their total time, in ms. */
function processorTimes() {
  const sum = (times) => Object.values(times).reduce((total, each) => total + each, 0)
  const all = cpus().map(({ times }) => times)
  return [
    all.reduce((total, times) => total + sum(times) - times.idle, 0),
    all.reduce((total, times) => total + sum(times), 0),
  ]
}

function column(seconds, width) {
  return seconds.toFixed(0).padStart(width)
}
