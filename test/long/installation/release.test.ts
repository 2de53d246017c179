import { existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { machine } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { helm } from '../helm/fixtures/chart.ts'
import { PROJECT } from '../../packages/tarball-contents.ts'

const FLAKY = 'test/long/tour/tour.test.ts'

/** Records in the test's own cache that all tests have passed, but one. The test cannot run them all. */
const PRETEND = `
  import { openRecord, SUITE_COMMANDS } from './test/runner/record.js'
  import { testProcesses, testsIn } from './test/runner/run-files.js'
  const record = openRecord()
  const long = testProcesses(testsIn('test/long')).map(({ files }) => files.join())
  for (const name of [...long, ...Object.values(SUITE_COMMANDS)]) {
    record.set(name, { passed: name !== process.argv[1], isFlaky: name === '${FLAKY}' })
  }`

const [clone, cache] = [await dataDirectory(t), await dataDirectory(t)]
const inClone = execa({ cwd: clone, env: { ATELIER_TEST_CACHE: cache } })
const commit = () =>
  inClone`sh -c ${'git add -A && git -c user.name=A -c user.email=a@example.org commit -qm A'}`
const pretend = (missing: string) => inClone`node --input-type=module -e ${PRETEND} ${missing}`
const release = () => inClone({ reject: false })`npm run --silent release`
const folder = join(clone, 'release')
const { version } = JSON.parse(readFileSync(join(PROJECT, 'package.json'), 'utf8')) as {
  version: string
}

const copy =
  'git ls-files -zco --exclude-standard | tar -c --null -T - | tar -xC "$0" && cp -a node_modules "$0"'
await execa({ cwd: PROJECT })`sh -c ${copy} ${clone}`
await inClone`git init -q`
await commit()
symlinkSync(join(TEST_CACHE, 'helm-4'), join(cache, 'helm-4'))

t.test('without results, the release names all tests', async (t) => {
  const { exitCode, stderr } = await release()
  t.equal(exitCode, 1)
  t.match(stderr, /Run as root: npm test$/m)
  t.match(stderr, /Run as root: npm run test:e2e$/m)
  t.match(stderr, /Run as root: npm run test:long$/m)
})

t.test('one missing test file prevents the release', async (t) => {
  await pretend('test/long/cluster/balancers.test.ts')
  t.match(await release(), { exitCode: 1, stderr: /^[^\n]*\n[^\n]*npm run test:long$/ })
})

t.test('any change ends all results', async (t) => {
  await pretend('none')
  await inClone`sh -c ${'echo // More. >>src/errors.ts'}`
  t.match((await release()).stderr, 'Commit or remove your changes')
  await commit()
  t.match(await release(), {
    exitCode: 1,
    stderr: /npm test\n.*test:e2e\n.*test:long$/,
  })
  t.notOk(existsSync(folder))
})

t.test('with all results, one folder has the files of the release', async (t) => {
  await pretend('none')
  const { exitCode, stdout } = await release()
  t.equal(exitCode, 0)
  t.equal(stdout.split('passed on the same code:\n')[1], `  ${FLAKY}`, 'it lists the flaky tests')
  const [npm, chart] = [`atelier-${version}.tgz`, `atelier-chart-${version}.tgz`]
  const deb = `atelier_${version}_${process.arch.replace('x64', 'amd64')}.deb`
  const rpm = `atelier-${version}-1.el9.${machine()}.rpm`
  const files = [rpm, `atelier-${version}.cdx.json`, npm, chart, deb]
  t.strictSame(readdirSync(folder).toSorted(), ['SHA256SUMS', ...files])
  const there = execa({ cwd: folder })
  t.equal(
    (await there`sha256sum --check SHA256SUMS`).stdout,
    files.map((file) => `${file}: OK`).join('\n'),
  )
  t.equal((await there`tar -xOf ${npm} package/dist/src/version.txt`).stdout, version)
  t.equal((await there`dpkg-deb --field ${deb} Version`).stdout, version)
  t.equal((await there`rpm -qp --queryformat %{VERSION} ${rpm}`).stdout, version)
  t.match(helm('template', join(folder, chart)).text, `atelier:${version}`)
})
