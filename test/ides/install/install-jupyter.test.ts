import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { installIde } from '../../../src/ides/install/install-ide.ts'
import { CommandFailed } from '../../../src/ides/install/command.ts'
import { TESTED_VERSIONS, unmetChoice } from '../../../src/ides/jupyter/jupyter-packages.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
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

t.test('two installations do not use apt at the same time', async (t) => {
  const [first, second] = [await offline(t), await offline(t)]
  const slow = `#!/bin/sh\necho "begin $3" >> ${first.asked}; sleep 0.2; echo end >> ${first.asked}\n`
  for (const { bin } of [first, second]) await writeFile(join(bin, 'apt-get'), slow)
  await Promise.all(
    [first, second].map(({ given }) =>
      installIde({ ...given, ide: 'jupyter-notebook' }, WITHOUT_INDEX),
    ),
  )
  const calls = (await readFile(first.asked, 'utf8')).replaceAll(/^dpkg .*\n/gm, '')
  t.equal(calls, 'begin update\nend\nbegin install\nend\n'.repeat(2))
})

t.test('the tests run on the versions in the lock file', async (t) => {
  const name = (text: string) => text.toLowerCase().replaceAll(/[_.]/g, '-')
  const locked = [...(await readFile(TESTED_VERSIONS, 'utf8')).matchAll(/^(\S+)==(\S+)/gm)]
  const build = join(TEST_CACHE, 'ides/jupyter')
  const [python = ''] = await readdir(join(build, 'environments'))
  for (const environment of ['venv', join('environments', python)]) {
    const files = await readdir(join(build, environment, 'lib', python, 'site-packages'))
    const installed = files.flatMap((file) => [...file.matchAll(/^(.+)-(.+)\.dist-info$/g)])
    const others = installed.filter(
      ([, own = '', version]) =>
        !locked.some((line) => line[1] === name(own) && line[2] === version),
    )
    t.ok(installed.length > 20)
    // Python brings these two for a new environment.
    const unlocked = others
      .map(([file]) => file)
      .filter((file) => environment !== 'venv' || !/^(pip|setuptools)-/.test(file))
    t.strictSame(unlocked, [], environment)
  }
})

t.test('names the key to correct if pip finds no fitting packages', async (t) => {
  const explain = (output: string, packages: string[], versions: 'tested' | 'newest') =>
    unmetChoice(new CommandFailed('python ended with 1', output), { packages, versions })
  const missing = 'ERROR: No matching distribution found for jupytxt>=1'
  t.match(explain(missing, ['jupytxt>=1'], 'newest'), {
    message: 'The package registry has no jupytxt>=1 for this Python.',
    mend: /then correct ides\.jupyter_packages\.$/,
  })
  t.match(explain('ERROR: ResolutionImpossible: for help', ['tornado<6'], 'tested'), {
    message: 'The package registry has no versions of the packages that fit together.',
    mend: /jupyter_packages, or set ides\.jupyter_versions to "newest"\.$/,
  })
  t.equal(explain(missing, [], 'newest'), undefined)
  t.equal(explain(`Failed to establish a new connection\n${missing}`, [], 'tested'), undefined)
})

t.test('without a package index, ordinary users cannot install Jupyter', async (t) => {
  const { asked, given } = await offline(t)
  const installing = installIde({ ...given, ide: 'jupyter-notebook', root: false }, WITHOUT_INDEX)
  await t.rejects(installing)
  await t.rejects(readFile(asked), { code: 'ENOENT' })
})
