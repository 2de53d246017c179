// Plants small defects with StrykerJS, and lists those that the quick tests miss. `npm run mutate -- PATH…` takes files, folders
// or the areas of deciding-code.ts, and all areas by default. A second run repeats only what a change may have affected.
// With `--changed COMMIT`, only the lines that differ from this commit get defects.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { Stryker } from '@stryker-mutator/core'
import { importSource } from '../runner/compile.js'

const { DECIDING_CODE } = await importSource('test/mutation/deciding-code.ts')
const { changedLines } = await importSource('test/mutation/changed-lines.ts')
const { nearTests } = await importSource('test/mutation/near-tests.ts')
const { hasSurvived, isEnough, MIN_PERCENT, scoresOf } =
  await importSource('test/mutation/scores.ts')

const texts = new Map(
  ['cluster', 'src', 'test']
    .flatMap((folder) => readdirSync(folder, { recursive: true }).map((file) => join(folder, file)))
    .filter((file) => file.endsWith('.ts'))
    .map((file) => [file, readFileSync(file, 'utf8')]),
)
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { changed: { type: 'string' } },
})
const asked = positionals.length > 0 ? positionals : Object.keys(DECIDING_CODE)
const sources = asked.flatMap((name) => DECIDING_CODE[name] ?? name).flatMap(sourcesIn)
const places = values.changed === undefined ? sources : sources.flatMap(changedPlaces)
if (places.length === 0) {
  say(`No line of ${asked.join(' or ')} differs from ${values.changed}.`)
  process.exit()
}
const tests = nearTests(
  places.map((place) => place.split(':')[0]),
  texts,
)
if (tests.length === 0) refuse(`No quick test imports ${asked.join(' or ')}.`)
const key = createHash('sha256').update(places.join()).digest('hex').slice(0, 12)

// Node reads these certificates at each start, which takes longer than most tests.
delete process.env.NODE_EXTRA_CA_CERTS
const results = await new Stryker({
  mutate: places,
  testRunner: 'tap',
  plugins: [join(import.meta.dirname, 'own-test-first.js')],
  tap: { testFiles: tests, nodeArgs: ['test/mutation/run-test.js'] },
  buildCommand: 'node test/mutation/prepare.js',
  ignorePatterns: ['.tap', 'test/screenshots'],
  disableTypeChecks: false,
  // Stryker would rewrite this file with the API of TypeScript 5. The compiled tests do not need it.
  tsconfigFile: 'none',
  tempDirName: '.tap/mutation/work',
  cleanTempDir: 'always',
  incremental: true,
  incrementalFile: `.tap/mutation/${key}.json`,
  concurrency: Number(process.env.ATELIER_TEST_PROCESSES ?? availableParallelism() + 1),
  // A timeout counts as noticed, so a busy machine must not cause one.
  timeoutMS: 30_000,
  dryRunTimeoutMinutes: 30,
  warnings: { slow: false },
  logLevel: 'warn',
  reporters: process.stdout.isTTY ? ['progress', 'html'] : ['html'],
  htmlReporter: { fileName: '.tap/mutation/report.html' },
}).runMutationTest()

const mutants = results.map((mutant) => ({ ...mutant, fileName: relative('.', mutant.fileName) }))
for (const line of mutants.filter(hasSurvived).toSorted(byPlace).map(described)) say(line)
const scores = scoresOf(mutants)
say('\n  score  noticed  mutants  folder')
for (const { folder, noticed, tried } of scores) {
  const percent = (Math.floor((1000 * noticed) / tried) / 10).toFixed(1)
  say(`${percent.padStart(5)} % ${`${noticed}`.padStart(8)} ${`${tried}`.padStart(8)}  ${folder}`)
}
if (!scores.every(isEnough)) refuse(`The tests must notice ${MIN_PERCENT} % in each folder.`)

function sourcesIn(path) {
  const start = relative('.', resolve(path))
  const found = [...texts.keys()].filter((file) => file === start || file.startsWith(`${start}/`))
  const areas = Object.keys(DECIDING_CODE).join(', ')
  if (found.length === 0) refuse(`${path} has no TypeScript. Name a file, a folder, or: ${areas}.`)
  return found
}

/** Returns the changed lines of a file in Stryker's form, `FILE:FIRST-LAST`. */
function changedPlaces(file) {
  const diff = execFileSync('git', ['diff', '--unified=0', values.changed, '--', file])
  return changedLines(String(diff)).map((lines) => `${file}:${lines.join('-')}`)
}

function byPlace(a, b) {
  return a.fileName.localeCompare(b.fileName) || a.location.start.line - b.location.start.line
}

/** Returns the place of a mutant, the code there, and its replacement. */
function described({ fileName, location: { start, end }, replacement, status }) {
  const lines = texts
    .get(fileName)
    .split('\n')
    .slice(start.line - 1, end.line)
  lines.push(lines.pop().slice(0, end.column - 1))
  const short = (text) => text.replaceAll(/\s+/g, ' ').slice(0, 80)
  const change = `${short(lines.join(' ').slice(start.column - 1))}  →  ${short(replacement)}`
  return `${fileName}:${start.line}  ${change}${status === 'NoCoverage' ? '  (never run)' : ''}`
}

function refuse(message) {
  process.stderr.write(`${message}\n`)
  process.exit(1)
}

function say(line) {
  process.stdout.write(`${line}\n`)
}
