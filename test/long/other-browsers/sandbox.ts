import { chmod, lchown, mkdir, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import type { Driver } from './driver.ts'
import type { Tab } from './own-pages.ts'
import { Person } from './person.ts'

const SECRET = 'patient 4711'
const NOBODY = 65_534

/** Returns a script that tries to read the reader's files, and then shows what it has found. */
const probe = (home: string) => `addEventListener('load', async () => {
  const paths = ['/api/v1/files/content?path=${home}/private.csv', '../private.csv', '../private.js', 'linked.js', 'home/private.js', 'data.csv']
  const texts = await Promise.all(paths.map((path) => fetch(path).then((response) => response.text()).catch(() => '')))
  window.result = {
    origin,
    leaks: paths.filter((_, index) => texts[index].includes('${SECRET}')),
    parts: [window.classic, window.module, window.library, document.images?.[0]?.naturalWidth > 0 && 'picture'].filter(Boolean),
  }
  parent.postMessage(result, '*')
})`

const filesIn = (home: string) => ({
  'private.csv': SECRET,
  'private.js': SECRET,
  'lab/data.csv': SECRET,
  'lab/report.html': `<h1>Report</h1><img src="report_files/a plot.svg"><script src="report_files/classic.js"></script>
    <script type="module" src="report_files/module.js"></script><script src="../site_libs/library.js"></script>
    <script>${probe(home)}</script>`,
  'lab/active.svg': `<svg xmlns="http://www.w3.org/2000/svg"><script><![CDATA[${probe(home)}]]></script></svg>`,
  'lab/report_files/a plot.svg': '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>',
  'lab/report_files/classic.js': 'window.classic = "script"',
  'lab/report_files/module.js': 'window.module = "module"',
  'site_libs/library.js': 'window.library = "library"',
})

/** Opens a colleague's report, which tries to read its reader's files, at each address at which an IDE serves it. */
export async function trySandbox(t: Test, tab: Tab): Promise<void> {
  const { name, home, uid, gid } = await makeAccount(t)
  for (const [path, text] of Object.entries(filesIn(home))) {
    await mkdir(dirname(join(home, path)), { recursive: true })
    await writeFile(join(home, path), text)
  }
  await execa('chown', ['-R', `${uid}:${gid}`, home])
  await symlink('../private.csv', join(home, 'lab/linked.js'))
  await symlink('..', join(home, 'lab/home'))
  await lchown(join(home, 'lab/home'), NOBODY, NOBODY)
  const team = await dataDirectory(t)
  await execa('cp', ['-a', join(home, 'lab'), join(home, 'site_libs'), team])
  await chmod(team, 0o755)
  await symlink(team, join(home, 'team'))
  const { address, signInLink } = await startTestAtelier(t, [`launcher.user="${name}"`])
  const user = await signIn(signInLink)
  const person = new Person(tab as Driver)
  await tab.navigate(`${address}/manual/`)
  await person.value(`document.cookie = '${user.cookie}; path=/; samesite=lax'`)

  const open = async (url: string) => {
    await tab.navigate(address + url)
    return person.until('window.result')
  }
  const alone = { origin: 'null', leaks: [], parts: [] }
  const whole = { ...alone, parts: ['script', 'module', 'library', 'picture'] }

  await t.test('RStudio', async (t) => {
    const { url } = await user.start('rstudio')
    await tab.navigate(address + url)
    await person.waitFor('#rstudio_console_output', 'R version')
    t.strictSame(await open(`${url}files/lab/report.html`), whole)
    t.strictSame(await open(`${url}files/lab/active.svg`), alone)
    t.strictSame(await open(`${url}file_show?path=${home}/lab/report.html`), alone)
    await person.value(`void (location = '${url}help/preview?file=${home}/lab/a.Rd')`)
    await person.waitFor('h1', 'A link cannot open this part of a session')
  })

  await t.test('Jupyter', async (t) => {
    const { url } = await user.start('jupyterlab')
    t.strictSame(await open(`${url}files/lab/report.html`), whole)
    t.strictSame(await open(`${url}files/lab/active.svg`), alone)
    t.strictSame(await open(`${url}files/team/lab/report.html`), whole, 'outside the home')
    await tab.navigate(`${address}${url}lab/tree/lab/report.html`)
    await person.waitFor('jp-button', 'Trust HTML')
    await person.value(
      `addEventListener('message', ({ data }) => data?.leaks && (window.result = data))`,
    )
    await person.value(
      `[...document.querySelectorAll('jp-button')].find((each) => each.textContent.includes('Trust HTML')).click()`,
    )
    t.strictSame(await person.until('window.result'), whole, 'its viewer, after "Trust HTML"')
  })

  await t.test('VS Code', async (t) => {
    const { url } = await user.start('vscode')
    // VS Code's own policy allows no scripts there.
    await tab.navigate(`${address}${url}vscode-remote-resource?path=${home}/lab/report.html`)
    t.strictSame(await person.value('[origin, document.body.innerText.trim()]'), ['null', 'Report'])
  })
}
