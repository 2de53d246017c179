import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../fixtures/atelier.ts'
import { PROJECT } from './tarball-contents.ts'

const place = await dataDirectory(t)
const sources = join(place, 'sources')
const run = (folder: string, command: string, env = {}) =>
  execFileSync('sh', ['-ec', command], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, TZ: 'Asia/Tokyo', ...env },
  }).trim()
const versionIn = (folder: string, env = {}) => run(folder, 'packaging/version.sh', env)

/** Commits the sources at this time, and returns the start of the commit's id. */
function commit(time: string): string {
  const git = 'git -c user.name=Ada -c user.email=ada@example.org -c commit.gpgsign=false'
  run(sources, `git add . && ${git} commit -q --allow-empty -m A`, { GIT_COMMITTER_DATE: time })
  return run(sources, 'git rev-parse HEAD').slice(0, 8)
}

for (const folder of ['src', 'cluster']) mkdirSync(join(sources, folder), { recursive: true })
for (const file of ['packaging/version.sh', '.gitattributes']) {
  cpSync(join(PROJECT, file), join(sources, file))
}
writeFileSync(join(sources, 'package.json'), '{\n  "version": "1.9.9",\n  "private": true\n}\n')
for (const file of ['package-lock.json', 'src/a b.ts', 'cluster/a.ts']) {
  writeFileSync(join(sources, file), '')
}
run(sources, 'git init -q')
commit('2020-01-01T00:00:00Z')
const VERSION = `1.9.10-20200203040506.g${commit('2020-02-03T04:05:06Z')}`

t.test('a version names the time and the id of its commit', async (t) => {
  writeFileSync(join(sources, 'site.yaml'), 'replicas: 3')
  t.equal(versionIn(sources), VERSION, 'files that Git does not know change nothing')
  run(place, `git clone -q --depth 1 file://${sources} shallow`)
  t.equal(versionIn(join(place, 'shallow')), VERSION, 'in a shallow clone')
  run(sources, 'git archive --prefix=archive/ HEAD | tar -xC ..')
  t.equal(versionIn(join(place, 'archive')), VERSION, 'in an archive')
})

t.test('changed sources have the time of their last change, and say so', async (t) => {
  const copy = join(place, 'changed')
  cpSync(sources, copy, { recursive: true })
  t.equal(versionIn(copy), VERSION, 'a copy is no change')
  const changed = new Date('2099-01-02T03:04:05Z')
  writeFileSync(join(copy, 'src/a b.ts'), 'changed')
  utimesSync(join(copy, 'src/a b.ts'), changed, changed)
  t.equal(versionIn(copy), `${VERSION.replace('20200203040506', '20990102030405')}.dirty`)
  rmSync(join(copy, '.git'), { recursive: true })
  t.equal(versionIn(copy), '1.9.10-20990102030405.unknown', 'without Git')
})

t.test('BUILD_VERSION replaces the version, if it is one', async (t) => {
  t.equal(versionIn(sources, { BUILD_VERSION: '2.0.0' }), '2.0.0')
  const env = { ...process.env, BUILD_VERSION: 'latest' }
  const refused = spawnSync('packaging/version.sh', { cwd: sources, env, encoding: 'utf8' })
  t.match(refused, { status: 1, stderr: /"latest", but must be a version such as 1\.2\.3/ })
})

t.test('the built program reports the version of its sources', async (t) => {
  t.equal(run(PROJECT, `${process.execPath} dist/src/main.js --version`), versionIn(PROJECT))
})
