// Runs tests. `npm test` runs all quick tests, `npm test -- PATH…` some files or folders, and `npm run test:long -- [PART…]` the long tests.
import { spawnSync } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { availableParallelism, cpus } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { importSource } from './runner/compile.js'
import { temporaryHome } from './runner/temporary-home.js'
import { processesFor } from './runner/processes.js'
import { runProcesses } from './runner/run-processes.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const { whyUnmet } = await importSource('test/fixtures/needs.ts')
const { needsOf } = await importSource('test/runner/file-needs.ts')
const { conclusion, outcomeOf } = await importSource('test/runner/outcome.ts')
const project = dirname(dirname(fileURLToPath(import.meta.url)))
/** Folders whose tests need no built or installed programs, so that they can start at once. */
const NEEDS_NOTHING =
  /^test\/((api|auth|bench|chaos|cluster|config|nodes|runner|web)\/|(gateway\/proxy|sessions)\/[^/]*$)/
const SLOWEST = 15

const [first, ...rest] = process.argv.slice(2)
const isLong = first === '--long'
const asked = isLong ? rest : process.argv.slice(2)
const files = isLong
  ? (asked.length > 0 ? asked : ['']).flatMap((part) => testsIn(join('test/long', part)))
  : (asked.length > 0 ? asked : ['test']).flatMap((path) =>
      testsIn(relative(project, resolve(path))),
    )
const wanted =
  isLong || asked.length > 0 ? files : files.filter((file) => !file.startsWith('test/long/'))

const began = performance.now()
if (wanted.some((file) => !NEEDS_NOTHING.test(file))) {
  step('build.js', '--if-stale')
  step('test/setup.js')
  // Not left to npm run check, which runs without a network.
  step('lint/install-linters.sh')
}
// After the set-up, which installs the missing packages if it runs as root.
const skipped = wanted
  .map((file) => ({ what: file, why: whyUnmet(needsOf(file)) }))
  .filter(({ why }) => why !== undefined)
const chosen = wanted.filter((file) => !skipped.some(({ what }) => what === file))
if (chosen.some((file) => file.startsWith('test/long/chart/'))) {
  // Not part of the test, whose time limit is too short for the first build.
  say('Building the image of Atelier')
  step('test/long/chart/chart-images.sh', 'atelier')
}
if (chosen.includes('test/long/kubernetes/site.test.ts')) {
  say('Building the images of Atelier, of its sessions and of its last release')
  step('test/long/chart/chart-images.sh', 'atelier', 'sessions', 'b05062c4')
}
if (chosen.some((file) => /^test\/long\/(upgrade|chaos)\//.test(file))) {
  step('test/fixtures/releases/build.sh')
}
if (chosen.some((file) => file.startsWith('test/long/identity/keycloak/'))) {
  step('test/fixtures/identity/install-keycloak.sh')
}
if (chosen.some((file) => file.startsWith('test/long/grid-engine/'))) {
  step('test/long/grid-engine/fixtures/install.sh')
}
if (chosen.includes('test/long/browser/web-apps.test.ts')) {
  step('test/long/browser/install-frameworks.js')
}
if (chosen.includes('test/long/kubernetes-helper/manual.test.ts')) {
  step('test/long/chart/chart-images.sh', 'atelier', 'sessions')
}
if (chosen.some((file) => file.startsWith('test/long/notebooks/'))) {
  step('test/long/notebooks/download-wheels.js')
}
if (chosen.some((file) => /^test\/long\/notebooks\/(kernels|which-python)\./.test(file))) {
  step('test/long/notebooks/install-conda.sh')
}
if (chosen.some((file) => file.startsWith('test/long/slurm-site/'))) {
  step('test/long/slurm-site/install.sh')
}
if (chosen.includes('test/long/rstudio/everyday.test.ts')) {
  step('test/fixtures/conda.sh', join(TEST_CACHE, 'r-4.4'), 'r-base=4.4')
}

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
// Debian installs servers such as HAProxy in folders that only root has in PATH.
const path = `${process.env.PATH}:/usr/sbin:/sbin`
const results = await runProcesses(processes, {
  project,
  // More than there are processors, because many tests wait for leases and timeouts. The long tests start larger clusters.
  atOnce: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + (isLong ? 1 : 2)),
  environment: {
    ATELIER_TEST_SEED: seed,
    ATELIER_TEST_CACHE: TEST_CACHE,
    ...(process.getuid() === 0 ? { PATH: path } : temporaryHome(path)),
  },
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
  const outcomes = results.map(({ name, text, passed }) => outcomeOf(name, text, passed))
  const { lines, hasSucceeded } = conclusion(
    [...outcomes, { passed: 0, failed: 0, skipped }],
    process.env.CI === 'true',
  )
  say(lines.join('\n'))
  process.exitCode = hasSucceeded ? 0 : 1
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
