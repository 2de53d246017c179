// Runs tests. `npm test` runs all quick tests, `npm test -- PATH…` some files or folders, and `npm run test:long -- [PART…]` the long tests.
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { compile } from './runner/compile.js'
import { processesFor } from './runner/processes.js'
import { runProcesses } from './runner/run-processes.js'

const project = dirname(dirname(fileURLToPath(import.meta.url)))
/** Folders whose tests need no built or installed programs, so that they can start at once. */
const NEEDS_NOTHING =
  /^test\/((api|auth|bench|cluster|config|nodes|runner|web)\/|(gateway\/proxy|sessions)\/[^/]*$)/
const SLOWEST = 15

const [first, ...rest] = process.argv.slice(2)
const isLong = first === '--long'
const asked = isLong ? rest : process.argv.slice(2)
const files = isLong
  ? (asked.length > 0 ? asked : ['']).flatMap((part) => testsIn(join('test/long', part)))
  : (asked.length > 0 ? asked : ['test']).flatMap((path) =>
      testsIn(relative(project, resolve(path))),
    )
const chosen =
  isLong || asked.length > 0 ? files : files.filter((file) => !file.startsWith('test/long/'))

const began = performance.now()
if (chosen.some((file) => !NEEDS_NOTHING.test(file))) {
  step('build.js', '--if-stale')
  step('test/setup.js')
}
if (chosen.some((file) => file.startsWith('test/long/chart/'))) {
  // Not part of the test, whose time limit is too short for the first build.
  say('Building the image of Atelier')
  step('test/long/chart/chart-images.sh', 'atelier')
}
if (chosen.some((file) => file.startsWith('test/long/upgrade/'))) {
  step('test/fixtures/releases/build.sh')
}
if (chosen.includes('test/long/browser/web-apps.test.ts')) {
  step('test/long/browser/install-frameworks.js')
}
if (chosen.includes('test/long/rstudio/everyday.test.ts')) {
  step('test/fixtures/conda.sh', '/var/cache/atelier-test/r-4.4', 'r-base=4.4')
}
await compile(project)

// Quick tests always check properties with the same examples. Long tests look for new ones.
const seed = process.env.ATELIER_TEST_SEED ?? String(isLong ? randomInt(2 ** 31) : 1)
if (isLong)
  say(`Properties use the seed ${seed}. To repeat this run, set ATELIER_TEST_SEED=${seed}.`)

const processes = processesFor(project, chosen).map(({ name, script }) => ({
  name,
  command: [process.execPath, '--enable-source-maps', script],
}))
if (!isLong && asked.length === 0) {
  processes.unshift({ name: 'npm run check', command: ['npm', 'run', '--silent', 'check'] })
}
const busyBefore = processorTimes()
const results = await runProcesses(processes, {
  project,
  atOnce: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + 1),
  environment: { ATELIER_TEST_SEED: seed },
  onEnd: ({ name, passed, seconds, output, failures }) => {
    say(`${passed ? 'passed' : 'FAILED'} ${seconds.toFixed(1).padStart(6)} s  ${name}`)
    if (!passed) say(`${failures}\n(complete output: ${relative(project, output)})`)
  },
})
report()

function report() {
  const failed = results.filter(({ passed }) => !passed)
  if (results.length > 1) {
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
  if (failed.length > 0) say(`\nFailed: ${failed.map(({ name }) => name).join(', ')}`)
  say(`\n${results.length - failed.length} passed, ${failed.length} failed`)
  process.exitCode = failed.length > 0 || results.length === 0 ? 1 : 0
}

/** Returns all test files below a folder of the project, or the file itself if `path` is one. */
function testsIn(path) {
  if (!existsSync(join(project, path))) throw new Error(`There is no ${path}.`)
  if (!statSync(join(project, path)).isDirectory()) return [path]
  return readdirSync(join(project, path), { recursive: true })
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => join(path, file))
    .toSorted()
}

function step(script, ...args) {
  const program = script.endsWith('.sh') ? 'bash' : process.execPath
  const { status } = spawnSync(program, [join(project, script), ...args], {
    stdio: 'inherit',
  })
  if (status !== 0) process.exit(1)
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

function say(line) {
  process.stdout.write(`${line}\n`)
}
