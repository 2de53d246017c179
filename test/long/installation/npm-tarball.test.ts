import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { builtVersion } from '../../fixtures/hosts/built-package.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { PROJECT } from '../../packages/tarball-contents.ts'

const BUILDS_PROGRAMS =
  /^(.*-)?(cc|gcc|g\+\+|c\+\+|c89|c99|clang|make|cmake|ninja|python|rustc|cargo|go)[\d.-]*$/

const place = await dataDirectory(t)
const ides = `ides.directory="${await placePlainIde(place)}"`
process.env['PATH'] = programsWithoutCompilers(join(place, 'bin'))
const run = (file: string, args: readonly string[], cwd: string) =>
  execFileSync(file, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] })
const install = ['install', '--prefer-offline']
const tarball = run('npm', ['run', '--silent', 'tarball', '--', place], PROJECT).trim()

t.test('a global installation without a compiler starts sessions', async (t) => {
  const prefix = join(place, 'prefix')
  run('npm', [...install, '--global', '--prefix', prefix, tarball], place)
  t.equal(run(join(prefix, 'bin', 'atelier'), ['--version'], '/'), `${builtVersion()}\n`)
  t.match(run('npm', ['list', '--global', '--prefix', prefix], place), `atelier@${builtVersion()}`)
  await startsSessions(t, join(prefix, 'lib'))
})

t.test('a project in a private folder can install Atelier with npm ci', async (t) => {
  const folder = project('folder')
  run('npm', [...install, tarball], folder)
  run('npm', ['ci', '--prefer-offline'], folder)
  chmodSync(folder, 0o700)
  await startsSessions(t, folder)
})

t.test('an installation from a git repository starts sessions', async (t) => {
  const sources = join(place, 'sources')
  const files = run('git', ['ls-files', '--cached', '--others', '--exclude-standard'], PROJECT)
  for (const file of files.trim().split('\n').filter(isThere)) {
    cpSync(join(PROJECT, file), join(sources, file), { verbatimSymlinks: true })
  }
  const author = ['-c', 'user.name=Ada', '-c', 'user.email=ada@example.org']
  run('git', ['init', '--quiet'], sources)
  run('git', ['add', '.'], sources)
  run('git', [...author, 'commit', '--quiet', '--message', 'All'], sources)
  const folder = project('from-git')
  run('npm', [...install, `git+file://${sources}`], folder)
  await startsSessions(t, folder)
})

/** Starts the Atelier that npm has installed below this folder, and a session. */
async function startsSessions(t: Test, folder: string): Promise<void> {
  const program = join(folder, 'node_modules/atelier/dist/src/main.js')
  const atelier = await startTestAtelier(t, [ides], { program })
  const user = await signIn(atelier.signInLink)
  t.equal((await user.fetch('/')).status, 200)
  t.match(await ideState(user, await user.start('jupyterlab')), { remembered: 0 })
}

/** Creates an npm project without dependencies, and returns its folder. */
function project(name: string): string {
  const folder = join(place, name)
  mkdirSync(folder)
  writeFileSync(join(folder, 'package.json'), '{"private": true}')
  return folder
}

/** Returns true if the file exists. Git also lists deleted files until their removal is staged. */
function isThere(file: string): boolean {
  return existsSync(join(PROJECT, file))
}

/** Fills a folder with links to all programs of this machine except compilers and build tools. */
function programsWithoutCompilers(folder: string): string {
  mkdirSync(folder)
  const places = [dirname(process.execPath), '/usr/local/bin', '/usr/sbin', '/usr/bin']
  const programs = new Map(
    places
      .toReversed()
      .flatMap((from) => readdirSync(from).map((name) => [name, join(from, name)])),
  )
  for (const [name, program] of programs) {
    if (!BUILDS_PROGRAMS.test(name)) symlinkSync(program, join(folder, name))
  }
  return folder
}
