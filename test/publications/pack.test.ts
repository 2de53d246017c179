import { symlink, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { findEntry } from '../../src/files/publishing/find-entry.ts'
import { addParts, withoutHidden } from '../../src/files/publishing/page-parts.ts'
import { selectApp } from '../../src/files/publishing/select-app.ts'
import { Selection } from '../../src/files/publishing/selection.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { writeFiles } from '../fixtures/publications.ts'

const pathsOf = ({ files }: Selection) => files.map(({ path }) => path).toSorted()

t.test('a page comes with what its scripts load, and with nothing else', async (t) => {
  const selection = new Selection(
    await writeFiles(await dataDirectory(t), {
      'a.html':
        '<script>fetch("a.csv"); fetch("api")</script><script type="module" src="js/b.js"></script>',
      'js/b.js': 'import { c } from "./c.js"; d3.csv("b.csv")',
      ...Object.fromEntries(['a.csv', 'b.csv', 'js/c.js', 'private.csv'].map((name) => [name, ''])),
    }),
  )
  await selection.addFile('a.html')
  await addParts(selection, 'a.html')
  t.same(pathsOf(selection), ['a.csv', 'a.html', 'b.csv', 'js/b.js', 'js/c.js'])
  t.same(selection.leftOut, [])
})

t.test('a link does not publish a hidden file', async (t) => {
  const selection = new Selection(
    await writeFiles(await dataDirectory(t), { 'index.html': '', '.env': '' }),
  )
  await symlink('.env', join(selection.top, 'env.txt'))
  await selection.addFolder('.', withoutHidden)
  t.same(pathsOf(selection), ['index.html'])
})

t.test('an app comes without environments and secrets, and its live data is a link', async (t) => {
  const names = [
    'app.py',
    '.env',
    '.streamlit/config.toml',
    '.streamlit/secrets.toml',
    'env/pyvenv.cfg',
    'data/a.db',
  ]
  const selection = new Selection(
    await writeFiles(await dataDirectory(t), Object.fromEntries(names.map((name) => [name, '']))),
  )
  await selectApp(selection, 'app.py', ['data'])
  t.same(pathsOf(selection), ['.streamlit/config.toml', 'app.py', 'data'])
  t.equal(selection.files.find(({ path }) => path === 'data')?.target, join(selection.top, 'data'))
})

t.test('a Quarto site is refused while a page is older than its source', async (t) => {
  const project = await writeFiles(await dataDirectory(t), {
    '_quarto.yml': '',
    'a/b.qmd': '',
    '_site/index.html': '',
    '_site/a/b.html': '',
  })
  t.match(await findEntry(project, undefined), { kind: 'site', folder: join(project, '_site') })
  await utimes(join(project, '_site/a/b.html'), 1, 1)
  await t.rejects(findEntry(project, undefined), /a\/b.qmd has changed/)
})
