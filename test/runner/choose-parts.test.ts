import t from 'tap'
import { byLastChange, partsIn, testsOfDocuments } from './choose-parts.ts'
import { LONG_PARTS } from './long-parts.ts'

// Not written out, because the compiler of the tests would change such paths.
const from = (path: string) => `from '${path}.ts'`
const FILES = {
  'README.md': '',
  'docs/keys.md': 'See [backup](backup.md).',
  'docs/backup.md': '',
  'src/errors.ts': '',
  'test/api/api.test.ts': '',
  'test/fixtures/a.ts': `import {\n  b,\n} ${from('./b')}\nimport type { C } ${from('./c')}`,
  'test/fixtures/b.ts': `run(new URL('boot.sh', import.meta.url))`,
  'test/fixtures/c.ts': '',
  'test/fixtures/boot.sh': '',
  'test/long/files/a.test.ts': `import { a } ${from('../../fixtures/a')}\nfollow('keys.md')`,
  'test/long/upgrade/a.test.ts': `import { E } ${from('../../../src/errors')}`,
}
const partsWith = (changes = {}) => partsIn(new Map(Object.entries({ ...FILES, ...changes })))
const names = (parts: readonly { name: string }[]) => parts.map(({ name }) => name)

t.test('a change touches the parts that test or use the file', async (t) => {
  const cases = {
    'src/launcher/plugins/grid-engine/qsub.ts': ['grid-engine', 'jobs'],
    'src/errors.ts': ['server'],
    'package-lock.json': Object.keys(LONG_PARTS).filter((name) => !name.endsWith('-checker')),
    'test/chaos/rules/jobs.ts': ['chaos', 'chaos-checker'],
    'test/chaos/faults.ts': ['chaos'],
    'test/long/nfs/deleted.test.ts': ['nfs'],
    'test/fixtures/b.ts': ['files'],
    'test/fixtures/boot.sh': ['files'],
    'test/fixtures/releases/build.sh': ['upgrade'],
    'docs/keys.md': ['files'],
    'docs/backup.md': [],
    'test/fixtures/c.ts': [],
    'test/api/api.test.ts': [],
  }
  for (const [file, touched] of Object.entries(cases)) {
    t.strictSame(names(partsWith().filter((part) => part.isTouchedBy(file))), touched, file)
  }
})

const fingerprint = (part: string, changes = {}) =>
  partsWith(changes)
    .find(({ name }) => name === part)
    ?.fingerprint()
const outlasts = (part: string, file: string) =>
  fingerprint(part, { [file]: 'changed' }) === fingerprint(part)

t.test('a result counts until a file of its part changes, or until the next release', async (t) => {
  const own = ['src/files/new.ts', 'test/fixtures/boot.sh', 'docs/keys.md']
  for (const file of [...own, 'test/fixtures/releases/commits.txt'])
    t.notOk(outlasts('files', file), file)
  for (const file of ['README.md', 'src/errors.ts', 'test/long/upgrade/a.test.ts']) {
    t.ok(outlasts('files', file), file)
  }
})

t.test('the result of the tour ends with any change of the product', async (t) => {
  t.notOk(outlasts('tour', 'src/errors.ts'))
  t.ok(outlasts('tour', 'docs/backup.md'))
})

t.test('a new version of Atelier ends no result, but one of a package does', async (t) => {
  const lock = (own: string, other: string) => ({
    'package-lock.json': JSON.stringify(
      { name: 'atelier', version: own, pg: { version: other } },
      null,
      2,
    ),
  })
  t.equal(
    fingerprint('files', lock('1.0.0', '8.0.0')),
    fingerprint('files', lock('2.0.0', '8.0.0')),
  )
  t.not(fingerprint('files', lock('1.0.0', '8.0.0')), fingerprint('files', lock('1.0.0', '9.0.0')))
})

t.test(
  'a change of documents concerns their checks, and the quick tests that name one',
  async (t) => {
    const files = {
      ...FILES,
      'test/cli/a.test.ts': `import { page } ${from('./page')}`,
      'test/cli/page.ts': `read('backup.md')`,
    }
    t.strictSame(testsOfDocuments(new Map(Object.entries(files))), [
      'test/docs',
      'test/cli/a.test.ts',
    ])
  },
)

t.test('parts whose code changed last come first; earlier commits decide a tie', async (t) => {
  const commits = [
    ['README.md'],
    ['test/long/tour/a.ts'],
    ['package-lock.json'],
    ['test/long/nfs/a.ts', 'test/long/slurm/a.ts'],
    ['test/long/slurm/a.ts', 'test/long/chart/a.ts'],
  ]
  const sorted = names(byLastChange(partsWith(), commits))
  t.strictSame(sorted.slice(0, 5), ['tour', 'slurm', 'nfs', 'chart', 'apps'])
  t.equal(sorted.length, Object.keys(LONG_PARTS).length)
})
