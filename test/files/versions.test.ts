import { chmodSync, statSync, symlinkSync } from 'node:fs'
import t, { type Test } from 'tap'
import { compare, parseDocument } from '../../src/files/versions/compare.ts'
import { VersionStore } from '../../src/files/versions/store.ts'
import { Versions } from '../../src/files/versions/versions.ts'
import { TestHome } from './fixtures.ts'

const DATA = '.local/share/atelier/jupyter'
const [OLD, NEW] = ['1700000000000.ipynb', '1700000009000.ipynb']

const notebook = (sources: Record<string, string>, outputs: object[] = []) =>
  JSON.stringify({
    cells: Object.entries(sources).map(([id, source]) => ({ id, source: [source], outputs })),
  })

/** Returns a home in which the cell `fit()` was deleted, and a closed tab has left a further cell. */
function scene(t: Test) {
  const home = new TestHome(t, { 'work/a.ipynb': notebook({ a: 'load(2)' }) })
  const path = home.at('work/a.ipynb')
  home.write({
    [`${DATA}/history${path}/${OLD}`]: notebook({ a: 'load(1)', b: 'fit()' }),
    [`${DATA}/history${path}/${NEW}`]: notebook({ a: 'load(1)' }),
    [`${DATA}/unsaved/tab1${path}`]: notebook({ a: 'load(2)', c: 'plot()' }),
  })
  const store = new VersionStore({ home: home.path })
  const versions = new Versions({ store, home: home.path })
  const ids = async (name: string) =>
    (await versions.of({ path: home.at(name) })).items.map(({ id }) => id)
  return { home, path, store, versions, ids }
}

t.test('one list has the unsaved and the earlier versions with their changed cells', async (t) => {
  const { path, versions } = scene(t)
  const { items } = await versions.of({ path })
  t.strictSame(
    items.map(({ summary, changes }) => [summary, ...changes.flatMap(({ lines }) => lines)]),
    [
      ['Compared with the file: cell 2 added.', '+ plot()'],
      ['Afterwards: cell 1 changed.', '- load(1)', '+ load(2)'],
      ['Afterwards: cell 2 removed.', '- fit()'],
    ],
  )
})

t.test('compares output, text files and damaged notebooks', async (t) => {
  const titles = (older: string, newer: string, isNotebook = true) =>
    compare(parseDocument(older, isNotebook), parseDocument(newer, isNotebook)).map(
      ({ title }) => title,
    )
  t.strictSame(titles(notebook({ a: 'x' }, [{}]), notebook({ a: 'x' })), [
    'cell 1 has other output',
  ])
  t.strictSame(titles(notebook({ a: 'x' }), '<<<<<<< HEAD'), ['format changed'])
  t.strictSame(titles('a\r\nb', 'a\nb', false), [])
  t.strictSame(compare({ text: 'a\nb\nb' }, { text: 'b\na\nc' })[0]?.lines, ['- b', '+ c'])
})

t.test('a copy replaces nothing, and is no more open than its file', async (t) => {
  const { home, path, versions } = scene(t)
  chmodSync(path, 0o600)
  const copies = [await versions.copy({ path, id: OLD }), await versions.copy({ path, id: NEW })]
  t.strictSame(
    copies.map(({ name }) => name),
    ['a-earlier.ipynb', 'a-earlier (2).ipynb'],
  )
  t.match(home.tree('work')['a-earlier.ipynb'], 'fit()')
  t.equal(statSync(home.at('work/a-earlier.ipynb')).mode & 0o777, 0o600)
  await t.rejects(versions.copy({ path, id: '../../x' }), { code: 'FILE_NOT_FOUND' })
})

t.test(
  'the versions of a file whose folder is gone are listed, and copied into the home',
  async (t) => {
    const { home, versions } = scene(t)
    const path = home.at('gone/b.py')
    home.write({ [`${DATA}/history${path}/1700000099000.py`]: 'x = 1' })
    t.match(
      (await versions.files()).items.find((file) => file.path === path),
      { missing: true, count: 1 },
    )
    t.equal((await versions.copy({ path, id: '1700000099000.py' })).path, home.at('b-earlier.py'))
  },
)

t.test('all versions follow a folder, and are found through a link', async (t) => {
  const { home, store, ids } = scene(t)
  symlinkSync(home.at('work'), home.at('link'))
  t.strictSame(await ids('link/a.ipynb'), ['unsaved-tab1', NEW, OLD])
  await store.follow([[home.at('link'), home.at('other-link')]])
  t.strictSame(await ids('work/a.ipynb'), ['unsaved-tab1', NEW, OLD], 'a link moves without them')
  await store.follow([[home.at('work'), home.at('done')]])
  t.strictSame(await ids('done/a.ipynb'), ['unsaved-tab1', NEW, OLD])
  t.strictSame(await ids('work/a.ipynb'), [])
})

t.test('an unsaved version follows its notebook, also if it names it through a link', async (t) => {
  const { home, store, ids } = scene(t)
  symlinkSync(home.at('work'), home.at('link'))
  home.write({ [`${DATA}/unsaved/tab2${home.at('link/b.ipynb')}`]: notebook({}) })
  await store.follow([[home.at('work/b.ipynb'), home.at('c.ipynb')]])
  t.strictSame(await ids('c.ipynb'), ['unsaved-tab2'])
  t.strictSame(await ids('work/a.ipynb'), ['unsaved-tab1', NEW, OLD])
})

for (const scope of ['one file', 'all files']) {
  t.test(`clearing ${scope} leaves the unsaved versions`, async (t) => {
    const { path, versions, ids } = scene(t)
    await versions.clear(scope === 'one file' ? { path } : {})
    t.strictSame(await ids('work/a.ipynb'), ['unsaved-tab1'])
  })
}
