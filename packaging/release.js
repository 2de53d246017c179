// Builds all files of a release into one folder, by default release/. Refuses unless all tests have passed on this code.
import { execFileSync, spawnSync } from 'node:child_process'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { importSource } from '../test/runner/compile.js'
import { openRecord, SUITE_COMMANDS } from '../test/runner/record.js'
import { testProcesses, testsIn } from '../test/runner/run-files.js'
import { PROJECT } from './npm-package.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
/** The Helm that the tests have installed. */
const HELM = join(TEST_CACHE, 'helm-4/bin/helm')

const { version } = JSON.parse(read('package.json'))
const folder = resolve(process.argv[2] ?? join(PROJECT, 'release'))
const record = openRecord()
const longTests = testProcesses(testsIn('test/long')).map(({ files }) => files.join())
const obstacles = [
  run('git', ['status', '--porcelain']) !== '' && 'Commit or remove your changes: git status',
  !read('CHANGELOG.md').includes(`\n## ${version}\n`) &&
    `Give CHANGELOG.md the heading "## ${version}".`,
  spawnSync('rpmbuild', ['--version']).status !== 0 && 'Install rpmbuild: apt-get install rpm',
  existsSync(folder) && `Remove ${folder}, or name another folder.`,
  ...missingRuns().map((command) => `Tests have not passed on this code. Run as root: ${command}`),
].filter(Boolean)
if (obstacles.length > 0) {
  process.stderr.write(`${[`Atelier ${version} cannot be released:`, ...obstacles].join('\n  ')}\n`)
  process.exit(1)
}

const draft = `${folder}.draft`
rmSync(draft, { recursive: true, force: true })
mkdirSync(draft, { recursive: true })
try {
  run(process.execPath, ['build.js'])
  run(process.execPath, ['packaging/tarball.js', draft])
  run(process.execPath, ['packaging/deb/build.js', draft])
  run(process.execPath, ['packaging/rpm/build.js', draft])
  packChart()
  copyFileSync(
    join(PROJECT, 'dist/src/atelier.cdx.json'),
    join(draft, `atelier-${version}.cdx.json`),
  )
  const sums = run('sha256sum', readdirSync(draft).toSorted(), draft)
  writeFileSync(join(draft, 'SHA256SUMS'), sums)
  renameSync(draft, folder)
  process.stdout.write(`${folder} has the release:\n${sums}`)
  listFlakyTests()
} finally {
  rmSync(draft, { recursive: true, force: true })
}

function missingRuns() {
  const isMissing = (name) => !record.get(name)?.passed
  const suites = Object.values(SUITE_COMMANDS).filter(isMissing)
  return longTests.some(isMissing) ? [...suites, 'npm run test:long'] : suites
}

function listFlakyTests() {
  const names = longTests.filter((name) => record.get(name).isFlaky)
  if (names.length === 0) return
  const heading = 'These tests are flaky. They have failed and passed on the same code:'
  process.stdout.write(`\n${[heading, ...names].join('\n  ')}\n`)
}

/** Helm names its file like the npm package, so the chart gets another name. */
function packChart() {
  const own = join(draft, 'chart')
  run(HELM, [
    'package',
    'helm/atelier',
    '--version',
    version,
    '--app-version',
    version,
    '--destination',
    own,
  ])
  renameSync(join(own, `atelier-${version}.tgz`), join(draft, `atelier-chart-${version}.tgz`))
  rmSync(own, { recursive: true })
}

function read(file) {
  return readFileSync(join(PROJECT, file), 'utf8')
}

function run(program, args, cwd = PROJECT) {
  const env = { ...process.env, BUILD_VERSION: version }
  return execFileSync(program, args, {
    cwd,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
}
