import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { installIde } from '../../../../src/sessions/ides/install/install-ide.ts'
import { getsNotebookOfDebian, offline, WITHOUT_INDEX } from '../fixtures/offline.ts'

t.test(
  'without a package index, root gets Debian’s Notebook and an error for JupyterLab',
  async (t) => getsNotebookOfDebian(t, await offline(t), WITHOUT_INDEX),
)

t.test('retries if another process holds the apt lock', async (t) => {
  const { asked, bin, given } = await offline(t)
  const once = `${asked}.once`
  const busy = `#!/bin/sh
if mkdir ${once}; then echo 'E: Could not get lock /var/lib/apt/lists/lock.'; exit 100; fi
echo "apt-get $*" >> ${asked}
`
  await writeFile(join(bin, 'apt-get'), busy, { mode: 0o755 })
  await t.resolves(installIde({ ...given, ide: 'jupyter-notebook' }, WITHOUT_INDEX))
  t.match(await readFile(asked, 'utf8'), /update\n.* install .*\n$/)
})

t.test('without a package index, ordinary users cannot install Jupyter', async (t) => {
  const { asked, given } = await offline(t)
  const installing = installIde({ ...given, ide: 'jupyter-notebook', root: false }, WITHOUT_INDEX)
  await t.rejects(installing)
  await t.rejects(readFile(asked), { code: 'ENOENT' })
})
