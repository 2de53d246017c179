// Remembers which tests have passed on which code, so that long runs can continue and a release can ask for all of them.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { importSource, PROJECT } from './compile.js'
import { testProcesses, testsIn } from './run-files.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const { partsIn } = await importSource('test/runner/choose-parts.ts')

const PASSED = join(TEST_CACHE, 'passed')
/** The name under which a whole run of the quick tests is kept. */
export const QUICK_TESTS = 'npm test'

/** Returns the result of a test that has passed on the code with this fingerprint, or undefined. */
export function keptResult(fingerprint, name) {
  const file = recordOf(fingerprint, name)
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
}

/** Stores the result of a test that has passed without a skip. Without a result, forgets the stored one. */
export function keepResult(fingerprint, name, result) {
  mkdirSync(PASSED, { recursive: true })
  if (result === undefined) rmSync(recordOf(fingerprint, name), { force: true })
  else writeFileSync(recordOf(fingerprint, name), JSON.stringify(result))
}

/** Returns the commands of the tests that have not passed on the present code. */
export function missingProofs() {
  const files = projectFiles()
  const parts = partsIn(files).filter((part) => {
    const fingerprint = part.fingerprint()
    const processes = testProcesses(testsIn(`test/long/${part.name}`))
    return processes.some(({ name }) => keptResult(fingerprint, name) === undefined)
  })
  return [
    ...(keptResult(fingerprintOfAll(files), QUICK_TESTS) === undefined ? [QUICK_TESTS] : []),
    ...(parts.length > 0
      ? [`npm run test:long -- ${parts.map(({ name }) => name).join(' ')}`]
      : []),
  ]
}

/** Returns a hash of all files, because the quick tests also check documents and formats. */
export function fingerprintOfAll(files = projectFiles()) {
  return hashOf(JSON.stringify([...files]))
}

/** Returns the contents of all files of the project, committed or not, by their path. */
export function projectFiles() {
  const isFile = (file) => statSync(join(PROJECT, file), { throwIfNoEntry: false })?.isFile()
  const names = git('ls-files', '--cached', '--others', '--exclude-standard').filter(isFile)
  return new Map(
    names.toSorted().map((file) => [file, readFileSync(join(PROJECT, file), 'latin1')]),
  )
}

/** Returns the lines that git prints. */
export function git(...args) {
  const how = { cwd: PROJECT, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 }
  return execFileSync('git', ['-c', 'core.quotePath=false', ...args], how)
    .split('\n')
    .filter(Boolean)
}

function recordOf(fingerprint, name) {
  return join(PASSED, hashOf(`${process.version} ${fingerprint} ${name}`))
}

function hashOf(text) {
  return createHash('sha256').update(text).digest('hex')
}
