import t from 'tap'
import { byLastChange, partsIn } from './choose-parts.ts'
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
    'package-lock.json': Object.keys(LONG_PARTS),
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

t.test(
  'a result counts until the product, the tests of the part or their files change',
  async (t) => {
    const fingerprint = (changes = {}) =>
      partsWith(changes)
        .find(({ name }) => name === 'files')
        ?.fingerprint()
    for (const file of ['src/errors.ts', 'src/new.ts', 'test/fixtures/boot.sh', 'docs/keys.md']) {
      t.not(fingerprint({ [file]: 'changed' }), fingerprint(), file)
    }
    for (const file of ['README.md', 'test/api/api.test.ts', 'test/long/upgrade/a.test.ts']) {
      t.equal(fingerprint({ [file]: 'changed' }), fingerprint(), file)
    }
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
