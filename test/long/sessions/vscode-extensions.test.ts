import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { programIn } from '../../../src/ides/install/installed.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { startGallery, vsixOf } from '../../fixtures/sessions/stand-in-gallery.ts'

const COPY = new URL('../../../src/ides/vscode/copy-extensions.js', import.meta.url)

t.test('all users get the extensions of the administrator', async (t) => {
  const place = await dataDirectory(t)
  const [ides = '', files = '', own = ''] = ['ides', 'vsix', 'own'].map((name) => join(place, name))
  for (const folder of [ides, files, own]) await mkdir(folder)
  await symlink(join(TEST_CACHE, 'ides/vscode'), join(ides, 'vscode'))
  const gallery = await startGallery(t)
  const settings = [`ides.directory=${ides}`, `ides.vscode_gallery=${gallery.url}`]
  const install = async (names: readonly string[], ...more: readonly string[]) => {
    const list = `ides.vscode_extensions=${JSON.stringify(names.map((name) => `stand-in.${name}`))}`
    const words = [...settings, list, ...more].flatMap((setting) => ['--set', setting])
    return (await execa('node', [BUILT_PROGRAM, 'ide', 'install', 'vscode', ...words])).stdout
  }
  const versionsIn = async (folder: string) => {
    const text = await readFile(join(folder, 'extensions.json'), 'utf8')
    const list = JSON.parse(text) as { identifier: { id: string }; version: string }[]
    return list.map(({ identifier, version }) => `${identifier.id} ${version}`).toSorted()
  }
  const shared = join(ides, 'vscode-extensions')
  /** Does what the start of a session does, for a user whose extensions are in `own`. */
  const copy = async () => execa('node', ['-', shared, own], { input: await readFile(COPY) })
  const asUser = (...words: readonly string[]) => {
    const [node, entry = ''] = programIn(join(ides, 'vscode'), 'vscode').words
    const env = { HOME: place, EXTENSIONS_GALLERY: '{}' }
    return execa(node, [entry, '--extensions-dir', own, ...words], { env, extendEnv: false })
  }

  await t.test('from a gallery, with dependencies, and without an unknown name', async (t) => {
    gallery.offers = [
      { name: 'python', version: '1.0.0', needs: ['debugger'] },
      { name: 'debugger', version: '1.0.0' },
      { name: 'r', version: '1.0.0' },
    ]
    const said = await install(['python', 'typo', 'r'])
    t.match(said, /extensions: stand-in.debugger 1.0.0, stand-in.python 1.0.0, stand-in.r 1.0.0$/m)
    t.match(said, /^Warning: .* Not installed: stand-in\.typo\.$/m)
  })

  await t.test('a gallery that does not answer is a warning, and nothing is lost', async (t) => {
    gallery.isSilent = true
    t.match(await install(['python', 'r']), /^Warning: .* is unreachable\. .* before stay\.$/m)
    gallery.isSilent = false
    t.equal((await versionsIn(shared)).length, 3)
    t.equal((await readdir(ides)).filter((name) => name.startsWith('.extensions-')).length, 1)
  })

  await t.test('users can update and remove them, and install their own', async (t) => {
    await copy()
    const words = []
    for (const name of ['python', 'mine']) {
      const file = join(place, `${name}.vsix`)
      await writeFile(file, await vsixOf({ name, version: '3.0.0' }))
      words.push('--install-extension', file)
    }
    await asUser(...words)
    await asUser('--uninstall-extension', 'stand-in.r')
    t.strictSame(await versionsIn(own), [
      'stand-in.debugger 1.0.0',
      'stand-in.mine 3.0.0',
      'stand-in.python 3.0.0',
    ])
  })

  await t.test('an update from a folder respects these choices', async (t) => {
    for (const name of ['python', 'debugger', 'r', 'jupyter']) {
      await writeFile(join(files, `${name}.vsix`), await vsixOf({ name, version: '2.0.0' }))
    }
    t.notMatch(await install(['python'], `ides.vscode_vsix_directory=${files}`), 'Warning')
    await copy()
    t.strictSame(await versionsIn(own), [
      'stand-in.debugger 2.0.0',
      'stand-in.jupyter 2.0.0',
      'stand-in.mine 3.0.0',
      'stand-in.python 3.0.0',
    ])
  })

  await t.test('they run in a session', async (t) => {
    // The account of the other tests must not get the stand-ins.
    const { name } = await makeAccount(t)
    const atelier = await startTestAtelier(t, [...settings, `launcher.user=${name}`])
    const user = await signIn(atelier.signInLink)
    const session = await user.start('vscode')
    const browser = await openBrowser(t)
    await browser.signIn(user)
    await browser.page.goto(atelier.address + session.url)
    await browser.page.getByText(/stand-in \w+ 2\.0\.0/).waitFor()
    t.pass('an extension shows its message')
  })
})
