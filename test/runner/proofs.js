// Remembers which tests have passed on which code, so that long runs can continue and a release can ask for all of them.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { importSource, PROJECT } from './compile.js'
import { testProcesses, testsIn, testsOfSuite } from './run-files.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const { RELEASES } = await importSource('test/fixtures/releases/releases.ts')
const { fingerprintOf, isDocument, partsIn, testsOfDocuments } = await importSource(
  'test/runner/choose-parts.ts',
)
const { OF_TOOLS } = await importSource('test/runner/long-parts.ts')
const { ResultStore } = await importSource('test/runner/result-store.ts')
const { suiteOf } = await importSource('test/runner/suites.ts')

const COMMANDS = { quick: 'npm test', e2e: 'npm run test:e2e' }
const SAVED = 'test/long/results.jsonl'
const store = new ResultStore({ folder: join(TEST_CACHE, 'passed'), saved: join(PROJECT, SAVED) })

/** Returns the last result of a test on the code with this fingerprint, or undefined. */
export function keptResult(fingerprint, name) {
  return store.get(keyOf(fingerprint, name))
}

/** Stores the result of a test. Without a result, forgets the stored one. */
export function keepResult(fingerprint, name, result) {
  store.set(keyOf(fingerprint, name), result)
}

/** Writes the valid results of these parts into a file of the project. Returns that file, and the number of results. */
export function saveResults(parts) {
  return { file: SAVED, count: store.save(parts.flatMap(keysOf)) }
}

/**
 * Returns the two runs of each suite that a release needs besides the long tests, each with its command, its test files and the
 * hash of its code. After a change of documents alone, only the second run of a suite must pass again.
 */
export function suiteProofs(files = projectFiles()) {
  const ofDocuments = testsOfDocuments(files)
  const code = fingerprintOf(files, (file) => !isDocument(file))
  const withDocuments = fingerprintOf(files, () => true)
  return Object.entries(COMMANDS).map(([suite, command]) => {
    const paths = ofDocuments.filter((path) => suiteOf(path) === suite)
    return [
      { command, tests: testsOfSuite(suite), code },
      {
        command: `${command} -- ${paths.join(' ')}`,
        tests: paths.flatMap(testsIn),
        code: withDocuments,
      },
    ]
  })
}

/** Returns the parts that a release needs. Those of tools are among them only if they have changed since the last release. */
export function neededParts(parts) {
  const changes = changesSince(RELEASES.at(-1).commit)
  const isNeeded = ({ name, isTouchedBy }) =>
    !OF_TOOLS.includes(name) || (changes?.some(isTouchedBy) ?? true)
  return parts.filter(isNeeded)
}

/** Returns the files that differ from a commit, committed or not. Returns undefined if the repository lacks this commit. */
export function changesSince(commit) {
  try {
    return [
      ...git('diff', '--name-only', '--no-renames', commit, '--'),
      ...git('ls-files', '--others', '--exclude-standard'),
    ]
  } catch {
    return undefined
  }
}

/** Returns the commands of the tests that a release needs, and that have no valid result. */
export function missingProofs() {
  const files = projectFiles()
  const parts = neededParts(partsIn(files)).filter((part) =>
    keysOf(part).some((key) => !store.get(key)?.passed),
  )
  // The first run of a suite includes the second.
  const commands = suiteProofs(files).flatMap(
    (runs) => runs.find(({ code, command }) => !keptResult(code, command))?.command ?? [],
  )
  return [
    ...commands,
    ...(parts.length > 0
      ? [`npm run test:long -- ${parts.map(({ name }) => name).join(' ')}`]
      : []),
  ]
}

/** Returns the long tests whose valid result is flaky. */
export function flakyTests() {
  return store.flakyTests(neededParts(partsIn(projectFiles())).flatMap(keysOf))
}

/** Returns the contents of all files of the project, committed or not, by their path. Omits the saved results, which would otherwise end themselves. */
export function projectFiles() {
  const isFile = (file) => statSync(join(PROJECT, file), { throwIfNoEntry: false })?.isFile()
  const names = git('ls-files', '--cached', '--others', '--exclude-standard').filter(
    (file) => file !== SAVED && isFile(file),
  )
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

/** Returns the key of each test process of a part. */
function keysOf(part) {
  const fingerprint = part.fingerprint()
  const processes = testProcesses(testsIn(`test/long/${part.name}`))
  return processes.map(({ files }) => keyOf(fingerprint, files.join()))
}

function keyOf(fingerprint, name) {
  return createHash('sha256').update(`${process.version} ${fingerprint} ${name}`).digest('hex')
}
