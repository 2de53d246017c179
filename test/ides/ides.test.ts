import { execFileSync } from 'node:child_process'
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../src/ides/ides.ts'
import {
  describeInstallState,
  readInstallState,
  writeInstallState,
} from '../../src/ides/install/state.ts'
import type { InstallState } from '../../src/ides/install/state.ts'
import { InstallReport } from '../../src/ides/install/report.ts'
import { usableByAll } from '../../src/ides/system-programs.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

const state = (more: Partial<InstallState>): InstallState => ({
  state: 'installing',
  step: 'Compiling',
  percent: 40,
  message: null,
  mend: null,
  time: '2026-11-23T12:00:00Z',
  ...more,
})
const soon = Date.parse('2026-11-23T12:00:20Z')
const later = Date.parse('2026-11-23T12:02:00Z')
const interrupted = { state: 'failed', message: 'Its installation was interrupted.', percent: null }

for (const [what, given, now, expected] of [
  ['no installer has run', undefined, soon, { state: 'missing' }],
  [
    'an installer is running',
    state({}),
    soon,
    { state: 'installing', step: 'Compiling', percent: 40 },
  ],
  ['an installer was killed', state({}), later, interrupted],
  ['the clock was set back after the last report', state({}), soon - 3_600_000, interrupted],
  [
    'the installation failed and suggested a fix',
    state({ state: 'failed', message: 'Full.', mend: 'rm x' }),
    later,
    { state: 'failed', message: 'Full.', mend: 'rm x' },
  ],
  [
    'the IDE was installed and then removed',
    state({ state: 'installed' }),
    soon,
    { state: 'missing' },
  ],
] as const) {
  t.match(describeInstallState('vscode', given, now), strictly(expected), what)
}

t.test(
  'an IDE counts as installing while its installer keeps updating the state file',
  async (t) => {
    const directory = t.testdir()
    const ides = new Ides({ directory, path: '', log: silent })
    const file = join(directory, 'vscode.state.json')
    const states = async () => (await ides.list()).map((status) => status.state)
    writeInstallState(file, state({ time: new Date().toISOString() }))
    t.strictSame(await states(), ['missing', 'missing', 'installing', 'missing'])
    await t.rejects(
      ides.get('vscode').command({ sessionId: 'i', prefix: '', home: '/', secret: '' }),
      {
        code: 'IDE_INSTALLING',
        message: 'VS Code is still being installed (40 %). Try again shortly.',
      },
    )
    writeInstallState(file, state({}))
    t.strictSame(await states(), ['missing', 'missing', 'failed', 'missing'])
  },
)

t.test('an installer keeps updating the state file during a long step', async (t) => {
  const file = join(t.testdir(), 'vscode.state.json')
  const report = new InstallReport({ file, log: silent, report: () => undefined, heartbeatMs: 5 })
  report.progress({ step: 'Compiling', percent: 40 })
  const first = await until(() => readInstallState(file))
  await until(async () => ((await readInstallState(file))?.time ?? '') > first.time)
  await report.end('installed')
  t.match(await readInstallState(file), { state: 'installed', step: null })
})

t.test('the error for a missing IDE names the command that installs it', async (t) => {
  const ides = new Ides({ directory: t.testdir(), path: '', log: silent })
  const context = { sessionId: 'i', prefix: '/s/i', home: '/', secret: 'x' }
  await t.rejects(ides.get('jupyterlab').command(context), {
    code: 'IDE_MISSING',
    message: /npm run atelier -- ide install jupyterlab/,
  })
})

t.test('an IDE of container images needs no installation on the node', async (t) => {
  const inImages = ['jupyterlab', 'vscode', 'rstudio'] as const
  const ides = new Ides({ directory: '/nonexistent', path: '', inImages, log: silent })
  const states = (await ides.list()).map(({ name, state }) => `${name}: ${state}`)
  t.strictSame(states, [
    'jupyterlab: installed',
    'jupyter-notebook: missing',
    'vscode: installed',
    'rstudio: installed',
  ])
  const image = t.testdir({ own: {}, home: {} })
  const context = { sessionId: 'i', prefix: '/s/i', home: join(image, 'home'), secret: 'x' }
  const own = { ATELIER_DIRECTORY: join(image, 'own'), ATELIER_SOCKET: 'socket' }
  const env = { ...own, HOME: context.home, PATH: `${image}:/usr/bin:/bin` }
  for (const [name, command] of [
    ['jupyterlab', 'jupyter-lab'],
    ['vscode', 'code-server'],
  ] as const) {
    await writeFile(join(image, command), `#!/bin/sh\necho ${command}\n`, { mode: 0o755 })
    const { script } = await ides.get(name).command(context)
    const printed = execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8', env })
    t.equal(printed, `${command}\n`, 'the container finds it by name')
  }
  t.match(await ides.jupyter(), strictly({ words: ['jupyter-lab'] }), 'runs notebooks as jobs')
})

t.test('pods run the IDE of their image, even if the node has its own', async (t) => {
  const directory = await placePlainIde(await dataDirectory(t))
  const options = { directory, path: '', imageClusters: ['pods'], log: silent }
  const context = { sessionId: 'i', prefix: '/s/i', home: '/home/ada', secret: 'x' }
  const programOf = async (ides: Ides, cluster: string | null) => {
    const { script } = await ides.get('jupyterlab', cluster).command(context)
    return /^GIVEN_PROGRAM="([^"]*)/m.exec(script)?.[1]
  }
  const declared = new Ides({ ...options, inImages: ['jupyterlab'] })
  t.equal(await programOf(declared, 'pods'), 'jupyter-lab')
  t.strictSame((await declared.jupyter('pods')).words, ['jupyter-lab'])
  t.match(await programOf(declared, null), /^\//)
  t.match(await programOf(declared, 'hpc'), /^\//)
  t.match(await programOf(new Ides(options), 'pods'), /^\//, 'pods may mount the IDEs of the nodes')
})

t.test('ignores invalid state files', async (t) => {
  const directory = t.testdir({
    'vscode.state.json': '{"state":',
    vscode: { 'installed.json': '[]' },
  })
  const ides = new Ides({ directory, path: '', log: silent })
  t.match(await ides.list(), strictly([Object, Object, { state: 'missing' }, Object]))
})

/** Creates a folder that all accounts can access, with an executable in it. */
async function systemFolder(t: Test, name: string, version: string) {
  const directory = await mkdtemp(join(tmpdir(), 'atelier-ides-'))
  t.teardown(() => rm(directory, { recursive: true }))
  await chmod(directory, 0o755)
  for (const part of ['bin', 'private']) await mkdir(join(directory, part))
  const file = join(directory, 'bin', name)
  await writeFile(file, `#!/bin/sh\necho x >> ${directory}/asked\necho ${version}\n`)
  await chmod(file, 0o755)
  await chmod(join(directory, 'private'), 0o700)
  return { directory, file, bin: join(directory, 'bin') }
}

t.test('uses a program installed on the system if every account can run it', async (t) => {
  const { directory, file, bin } = await systemFolder(t, 'jupyter-notebook', '6.4.12')
  const ides = new Ides({
    directory: join(directory, 'none'),
    path: `relative:${bin}`,
    log: silent,
  })
  const notebook = async () => (await ides.list()).find(({ name }) => name === 'jupyter-notebook')
  t.match(await notebook(), { state: 'installed', version: '6.4.12', mend: null })
  await notebook()
  t.equal(
    await readFile(join(directory, 'asked'), 'utf8'),
    'x\n',
    'runs the program once to get its version',
  )
  const { script } = await ides
    .get('jupyter-notebook')
    .command({ sessionId: 'i', prefix: '/s/i', home: '/home/x', secret: 's' })
  t.match(script, '--NotebookApp.sock_mode=')

  await chmod(file, 0o750)
  t.equal(await usableByAll(file), false, 'not executable by other accounts')
  await chmod(file, 0o755)
  await symlink(file, join(directory, 'private', 'link'))
  t.equal(
    await usableByAll(join(directory, 'private', 'link')),
    true,
    'only the target of the link counts',
  )
  await chmod(bin, 0o750)
  t.equal(await usableByAll(file), false, 'in a folder that other accounts cannot access')
})

for (const [ide, program, old, oldest] of [
  ['vscode', 'code-server', '4.14.1', '4.16.0'],
  ['jupyterlab', 'jupyter-lab', '3.6.8', '4.0.0'],
  ['jupyter-notebook', 'jupyter-notebook', '6.0.3', '6.1.0'],
] as const) {
  t.test(`${program} ${old} is too old for sessions, and ${oldest} is not`, async (t) => {
    const of = async (version: string) => {
      const { directory, bin } = await systemFolder(t, program, version)
      const ides = new Ides({ directory: join(directory, 'none'), path: bin, log: silent })
      return (await ides.list()).find(({ name }) => name === ide)
    }
    t.match(await of(old), {
      state: 'missing',
      message: new RegExp(`/${program} is version ${old}, but sessions need [\\d.]+ or newer\\.$`),
      mend: `npm run atelier -- ide install ${ide}`,
    })
    t.match(await of(oldest), { state: 'installed', version: oldest })
  })
}
