import { spawnSync } from 'node:child_process'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { IdeContext } from '../../src/ides/ide.ts'
import { jupyterScript } from '../../src/ides/jupyter/jupyter-script.ts'
import type { ChosenVersions } from '../../src/environments/language-version.ts'
import { vscodeScript } from '../../src/ides/vscode/vscode-script.ts'
import { until } from '../fixtures/until.ts'
import { printer } from './fixtures/build.ts'

/** Creates a session folder with a short path, because the paths of sockets are limited in length. */
function shortPlace(t: Test): string {
  const place = mkdtempSync('/tmp/of mine-')
  // The listing of kernels may still be writing.
  t.teardown(() => rmSync(place, { recursive: true, maxRetries: 10 }))
  return place
}

const HOMES = ['home', 'two words', `d'Arc "and" $(id) \`id\` \\ *`, '-dash', 'ünïcode']

/** Runs a script as a back end does, and returns the lines that its program printed. */
function run(script: string, directory: string, environment: Record<string, string> = {}) {
  const result = spawnSync('/bin/sh', ['-c', script], {
    cwd: '/',
    encoding: 'utf8',
    env: {
      PATH: '/usr/bin:/bin',
      ATELIER_SOCKET: join(directory, 'the socket'),
      ATELIER_DIRECTORY: directory,
      ...environment,
    },
  })
  if (result.status !== 0) throw new Error(result.stderr)
  return result.stdout.trimEnd().split('\n')
}

function places(t: Test, name: string) {
  const directory = t.testdir()
  const home = join(directory, name)
  const scratch = join(directory, 'session of mine')
  mkdirSync(home)
  mkdirSync(scratch)
  const context: IdeContext = { sessionId: 'i', prefix: '/s/i', home, secret: 'hush' }
  return { directory, home, scratch, context }
}

for (const name of HOMES) {
  t.test(`Jupyter starts in a home directory named ${name}`, async (t) => {
    const { directory, home, scratch, context } = places(t, name)
    const program = await printer(directory)
    const lines = run(jupyterScript(program, 'lab', context), scratch)
    t.equal(lines[0], `PWD=${home}`)
    t.equal(lines[1], 'PATH=/usr/bin:/bin', "Jupyter's own folder is not in PATH")
    t.ok(lines.includes(`--ServerApp.root_dir=${home}`))
    t.ok(lines.includes(`--ServerApp.sock=${scratch}/the socket`))
    t.ok(lines.includes('--ServerApp.base_url=/s/i/'))
    t.ok(lines.includes('--LabApp.default_url=/lab/workspaces/i'), 'it has a layout of its own')
    t.ok(lines.includes('--ServerApp.tornado_settings={"xsrf_cookie_kwargs":{"path":"/s/i/"}}'))
  })

  t.test(
    `VS Code starts in a home directory named ${name} and uses the settings in it`,
    async (t) => {
      const { directory, home, scratch, context } = places(t, name)
      const program = await printer(directory)
      const lines = run(vscodeScript([program, '/an entry.js'], context), scratch)
      t.equal(lines[0], `PWD=${home}`)
      t.equal(lines[2], '/an entry.js')
      t.equal(lines.at(-1), home)
      t.ok(lines.includes(`${scratch}/the socket`))
      t.ok(lines.includes('--disable-proxy'), 'VS Code does not forward ports of the server')
      t.equal(
        readlinkSync(join(scratch, 'vscode/User')),
        `${home}/.local/share/atelier/vscode/User`,
      )
    },
  )
}

/** The options that sessions use. code-server 4.16 supports them all; it does not start with unknown options. */
const CODE_SERVER_OPTIONS = [
  '--socket',
  '--socket-mode',
  '--auth',
  '--disable-proxy',
  '--disable-telemetry',
  '--disable-update-check',
  '--disable-workspace-trust',
  '--disable-getting-started-override',
  '--app-name',
  '--config',
  '--user-data-dir',
  '--extensions-dir',
]

t.test(
  'VS Code starts only with options that the oldest accepted code-server supports',
  async (t) => {
    const { directory, scratch, context } = places(t, 'home')
    const script = vscodeScript([await printer(directory)], context)
    const given = run(script, scratch).filter((line) => line.startsWith('--'))
    t.strictSame(given, CODE_SERVER_OPTIONS)
    const variables = run(vscodeScript(['sh', '-c', 'env'], context), shortPlace(t))
    t.ok(variables.includes('CODE_SERVER_RECONNECTION_GRACE_TIME=1209600'))
    t.ok(variables.includes('NODE_USE_SYSTEM_CA=1'))
  },
)

const versions: ChosenVersions = {
  python: {
    id: '/envs/a b/bin/python3',
    language: 'python',
    version: '3.12.1',
    label: 'Python 3.12.1 (venv a b)',
    source: 'venv',
    name: 'a b',
    program: '/envs/a b/bin/python3',
    prefix: '/envs/a b',
    kernel: true,
  },
  r: {
    id: '/opt/R/4.4.1/bin/R',
    language: 'r',
    version: '4.4.1',
    label: 'R 4.4.1 (/opt/R/4.4.1)',
    source: 'opt',
    name: '/opt/R/4.4.1',
    program: '/opt/R/4.4.1/bin/R',
    prefix: '/opt/R/4.4.1/lib/R',
    kernel: true,
  },
}

t.test('the chosen Python and R come first in each IDE', async (t) => {
  const { directory, context } = places(t, 'home')
  const scratch = shortPlace(t)
  const program = await printer(directory)
  const path = `/envs/a b/bin:${scratch}/pip:${scratch}/bin:/opt/R/4.4.1/bin:`
  const chosen = { ...context, versions }

  const jupyter = run(jupyterScript(program, 'lab', chosen), scratch)
  t.equal(jupyter[1], `PATH=${path}/usr/bin:/bin`)
  const kernel = join(scratch, 'share/jupyter/kernels/python3/kernel.json')
  t.match(JSON.parse(readFileSync(kernel, 'utf8')), {
    display_name: 'Python 3.12 (venv a b)',
  })

  const vscode = run(vscodeScript([program], chosen), scratch)
  t.equal(vscode[1], `PATH=${path}/usr/bin:/bin`)
  t.strictSame(JSON.parse(readFileSync(join(scratch, 'vscode/Machine/settings.json'), 'utf8')), {
    'python.defaultInterpreterPath': '/envs/a b/bin/python3',
    'r.rpath.linux': '/opt/R/4.4.1/bin/R',
    'r.rterm.linux': '/opt/R/4.4.1/bin/R',
    'terminal.integrated.env.linux': { PATH: '${env:ATELIER_PATH}${env:PATH}' },
  })
})

t.test(
  'without chosen versions, Jupyter starts with the default PATH and no commands',
  async (t) => {
    const { directory, context } = places(t, 'home')
    const scratch = shortPlace(t)
    const program = await printer(directory)
    const lines = run(jupyterScript(program, 'lab', { ...context, versions: {} }), scratch)
    t.equal(lines[1], 'PATH=/usr/bin:/bin')
    t.notMatch(lines.join(), /terminado_settings/)
    t.strictSame(readdirSync(join(scratch, 'bin')), [])
    const settings = readFileSync(join(scratch, 'pages/labconfig/page_config.json'), 'utf8')
    t.strictSame(JSON.parse(settings), { token: '' }, 'its pages do not contain the secret')
  },
)

t.test('Jupyter offers a kernel for each of 210 environments', async (t) => {
  const { directory, home, context } = places(t, 'home')
  const scratch = shortPlace(t)
  run(jupyterScript(await printer(directory), 'lab', { ...context, versions }), scratch)
  for (let index = 0; index < 210; index++) {
    const environment = join(home, `project-${index}/.venv`)
    mkdirSync(join(environment, 'bin'), { recursive: true })
    writeFileSync(join(environment, 'bin/python3'), '', { mode: 0o755 })
    writeFileSync(join(environment, 'pyvenv.cfg'), 'version = 3.12.4\n')
  }
  // The listing that began with the session may still remove kernels that it has not seen.
  const listing = until(() => {
    run('/bin/sh "$ATELIER_DIRECTORY/list-kernels"', scratch, {
      ATELIER_RUNTIME: join(scratch, 'runtime'),
    })
    const kernels = readdirSync(join(scratch, 'share/jupyter/kernels'))
    return kernels.filter((name) => name.startsWith('atelier-')).length === 210
  })
  await t.resolves(listing, 'each of the 210 environments has a kernel')
})

t.test('a folder remembers its environment until the default is chosen', async (t) => {
  const { directory, home, context } = places(t, 'home')
  const program = await printer(directory)
  const [folder, other, mine] = ['thesis', 'other', 'my env'].map((name) => join(home, name))
  const packages = `${mine}/lib/python3.12/site-packages`
  for (const path of [folder, other, `${mine}/bin`, `${packages}/ipykernel`]) {
    mkdirSync(path ?? '', { recursive: true })
  }
  writeFileSync(`${mine}/bin/python`, '', { mode: 0o755 })
  const python = { ...versions.python, prefix: mine, program: `${mine}/bin/python3` }
  const start = (folder: string, versions: object) => {
    const given = { ...context, jupyterBuild: join(directory, 'jupyter'), folder, versions }
    return run(jupyterScript(program, 'lab', given), shortPlace(t), { HOME: home })[1] ?? ''
  }
  const isMine = (path: string) => path.startsWith(`PATH=${mine}/bin:`)
  t.ok(isMine(start(folder ?? '', { python })))
  t.ok(isMine(start(folder ?? '', {})), 'the next session uses it too')
  t.notOk(isMine(start(other ?? '', {})), 'other folders do not')
  t.ok(isMine(start(home, { python })))
  t.notOk(isMine(start(home, {})), 'the home directory remembers nothing')
  t.notOk(isMine(start(folder ?? '', { forget: true })))
  t.notOk(isMine(start(folder ?? '', {})), 'the folder has forgotten it')
})

t.test('no start script contains the secret', async (t) => {
  const { context } = places(t, 'home')
  for (const dialect of ['lab', 'notebook', 'classic'] as const) {
    t.notMatch(jupyterScript('/p', dialect, context), /hush/)
  }
  t.notMatch(vscodeScript(['/p'], context), /hush/)
})

t.test('terminals use bash if the account has no login shell', async (t) => {
  const { directory, scratch, context } = places(t, 'home')
  const program = join(directory, 'print-environment')
  writeFileSync(program, '#!/bin/sh\nexec env\n', { mode: 0o755 })
  const script = jupyterScript(program, 'lab', context)
  for (const [given, used] of [
    ['', '/bin/bash'],
    ['/usr/sbin/nologin', '/bin/bash'],
    ['/bin/false', '/bin/bash'],
    ['/usr/bin/zsh', '/usr/bin/zsh'],
  ] as const) {
    t.ok(run(script, scratch, { SHELL: given }).includes(`SHELL=${used}`), given)
  }
})

t.test("an IDE gets the user's variables whose names its script also uses", async (t) => {
  const { directory, scratch, context } = places(t, 'home')
  const program = join(directory, 'print-environment')
  writeFileSync(program, '#!/bin/sh\nexec env\n', { mode: 0o755 })
  const lines = run(jupyterScript(program, 'lab', context), scratch, { folder: 'a', url: 'b' })
  t.strictSame(lines.filter((line) => /^[a-z]+=/.test(line)).toSorted(), ['folder=a', 'url=b'])
})

t.test("Debian's Notebook 6 gets its own options, and a link to Atelier", async (t) => {
  const { directory, context } = places(t, 'home')
  const scratch = shortPlace(t)
  const lines = run(jupyterScript(await printer(directory), 'classic', context), scratch)
  t.ok(lines.some((line) => line.startsWith('--NotebookApp.notebook_dir=')))
  t.notMatch(lines.join(), /ServerApp|LabApp/)
  const [extension = ''] = Object.keys(
    JSON.parse(readFileSync(join(scratch, 'pages/nbconfig/common.json'), 'utf8')).load_extensions,
  )
  t.match(readFileSync(join(scratch, `pages/nbextensions/${extension}.js`), 'utf8'), 'My Sessions')
})
