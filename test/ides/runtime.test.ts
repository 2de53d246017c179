import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { appsTable } from '../../src/config/tables/apps-table.ts'
import { runSetup } from '../../src/credentials/run-setup.ts'
import { App } from '../../src/ides/apps/app.ts'
import type { IdeContext } from '../../src/ides/ide.ts'
import { jupyterScript } from '../../src/ides/jupyter/jupyter-script.ts'
import { rstudioScript } from '../../src/ides/rstudio/rstudio-script.ts'
import { runtimeId } from '../../src/ides/runtime/archive.ts'
import { OWN_RUNTIME } from '../../src/ides/runtime/own-runtime.ts'
import { sshOnlyCommand } from '../../src/ides/ssh/ssh-only.ts'
import { vscodeScript } from '../../src/ides/vscode/vscode-script.ts'
import { jobCommand, PLAIN_LOGIN } from '../../src/launcher/plugins/local/job-command.ts'
import { IdeProbe } from '../../src/sessions/ide-connection.ts'
import { Runtimes } from '../../src/sessions/runtimes.ts'
import { until } from '../fixtures/until.ts'

const FILES: Record<string, string> = JSON.parse(OWN_RUNTIME.archive.toString())

/** Returns the script of each kind of session, on a site that uses all features. */
async function allScripts() {
  const module = (program: string) =>
    ({
      id: program,
      source: 'module',
      name: 'name/1.2.3',
      label: 'Name 1.2.3',
      version: '1.2.3',
      program,
    }) as never
  const context = {
    sessionId: 'x'.repeat(21),
    prefix: `/s/${'x'.repeat(21)}`,
    home: '/home/department/ada.lovelace',
    folder: '/home/department/ada.lovelace/projects/analytical engine',
    secret: 'secret',
    program: {
      node: '/usr/lib/atelier/node/bin/node',
      script: '/usr/lib/atelier/dist/src/main.js',
    },
    versions: {
      python: module('/opt/software/python/bin/python3'),
      r: module('/opt/software/R/bin/R'),
    },
    offersSsh: true,
    keepsOutput: true,
    jupyterBuild: '/var/lib/atelier/ides/jupyter',
    idesDirectory: '/var/lib/atelier/ides',
    teamsDirectory: '/srv/teams',
    repositories: { r: 'https://packages.example/r', python: 'https://packages.example/python' },
  }
  const { desktop: table } = appsTable.parse({
    desktop: { kind: 'desktop', command: 'xfce4-session' },
  })
  const app = { name: 'desktop', table, values: {}, origin: '' } as never
  return {
    'ides/jupyter/jupyter.sh': jupyterScript('/bin/jupyter-lab', 'lab', context),
    'ides/vscode/vscode.sh': vscodeScript(['/bin/code-server'], context),
    'ides/rstudio/rstudio.sh': rstudioScript(
      { kind: 'session', build: '/rstudio' } as never,
      context,
    ),
    'ides/ssh/ssh-only.sh': sshOnlyCommand(context).script,
    'ides/apps/app.sh': (await new App({}).command({ ...context, app })).script,
  }
}

t.test('each session starts with less than 24 KiB of arguments and environment', async (t) => {
  const setup = runSetup(
    (['aws', 'azure', 'google', 'kerberos'] as const).map((kind) => [kind, { kind }]),
    {
      user: 'ada',
      key: 'k'.repeat(200),
      addresses: ['http://node-1'],
      renewSeconds: 60,
      hasRuntime: true,
    },
  )
  for (const [name, script] of Object.entries(await allScripts())) {
    // The local plugin adds the most text of its own.
    const { args, environment } = jobCommand({
      directory: '/var/lib/atelier/jobs/job',
      account: {
        name: 'ada',
        uid: 1000,
        gid: 1000,
        home: '/home/ada',
        shell: '/bin/bash',
      } as never,
      become: true,
      login: PLAIN_LOGIN,
      workingDirectory: '/home/ada',
      command: {
        exe: '/bin/sh',
        args: ['-c', script],
        environment: { setup, tokens: 'x'.repeat(1000) },
      },
    })
    const bytes = Buffer.byteLength([...args, ...Object.entries(environment).flat()].join(' '))
    t.ok(bytes < 24 * 1024, `${name} has ${bytes} bytes`)
  }
})

t.test('each session has the values that its programs use', async (t) => {
  for (const [start, script] of Object.entries(await allScripts())) {
    const programs = new Set([start])
    const missing = []
    for (const program of programs) {
      const text = (FILES[program] as string).replaceAll(/^ *#.*/gm, '')
      for (const [path] of text.matchAll(/ides\/[\w/-]+\.sh/g)) programs.add(path)
      missing.push(
        ...(text.match(/GIVEN_\w+/g) ?? []).filter((name) => !script.includes(`${name}=`)),
      )
    }
    t.strictSame(missing, [], start)
  }
})

/** Creates a compute node whose installation has no runtime. Its "IDE" runs the shell command of `start`. */
function host(t: Test) {
  const place = mkdtempSync('/tmp/runtime-')
  t.teardown(() => rmSync(place, { recursive: true }))
  for (const folder of ['home', 'own', 'dist/src'])
    mkdirSync(join(place, folder), { recursive: true })
  const installed = join(place, 'dist/runtime', OWN_RUNTIME.id)
  const env = {
    PATH: '/usr/bin:/bin',
    HOME: join(place, 'home'),
    ATELIER_DIRECTORY: join(place, 'own'),
    ATELIER_SOCKET: join(place, 'own/ide.sock'),
    ATELIER_MAIN: join(place, 'dist/src/main.js'),
  }
  const program = { node: process.execPath, script: '$ATELIER_MAIN' }
  const context: IdeContext = {
    sessionId: 'i',
    prefix: '/s/i',
    home: env.HOME,
    secret: '',
    program,
  }
  const run = (script: string) =>
    execa('/bin/sh', ['-c', script], { env, extendEnv: false, reject: false })
  return {
    env,
    context,
    installed,
    run,
    install: () => cpSync(join(OWN_RUNTIME.parent, OWN_RUNTIME.id), installed, { recursive: true }),
    start: (command: string, id = OWN_RUNTIME.id) =>
      run(vscodeScript(['/bin/sh', '-c', command], context).replace(OWN_RUNTIME.id, id)),
    /** Probes the session as a node does whose database has `stored`. */
    probe: async (stored?: Buffer) => {
      const runtimes = new Runtimes({ store: { get: async () => stored, noteUse: async () => {} } })
      const probe = new IdeProbe({
        place: { kind: 'socket', path: env.ATELIER_SOCKET },
        headers: {},
      })
      const { signal } = new AbortController()
      await until(() => probe.probe('/', signal).catch(() => undefined))
      await runtimes
        .delivering(probe)('/', signal)
        .catch(() => undefined)
      await probe.close()
    },
  }
}

t.test('a session keeps its runtime if an upgrade removes that of the installation', async (t) => {
  const { install, installed, start } = host(t)
  install()
  const { stdout, stderr } = await start(
    `rm -rf ${installed} && sh "$ATELIER_DIRECTORY/trust" check ~ && echo works`,
  )
  t.equal(stdout, 'works')
  t.notMatch(stderr, /runtime/)
})

t.test('a node sends the runtime to a host whose installation has only a part of it', async (t) => {
  const { env, install, installed, start, probe } = host(t)
  install()
  rmSync(join(installed, 'ides/jupyter/kernel.sh'))
  const [{ stdout }] = await Promise.all([start('echo works'), probe()])
  t.equal(stdout, 'works')
  t.notOk(existsSync(env.ATELIER_SOCKET), 'the socket is free for the IDE')
  const built = join(OWN_RUNTIME.parent, OWN_RUNTIME.id)
  await t.resolves(execa('diff', ['-r', built, join(env.ATELIER_DIRECTORY, 'runtime')]))
})

const EARLIER = Buffer.from(JSON.stringify({ 'ides/runtime/start.sh': 'echo earlier' }))

t.test(
  'a session that has waited during an upgrade gets the runtime of its own build',
  async (t) => {
    const { install, start, probe } = host(t)
    install()
    const [{ stdout }] = await Promise.all([start('', runtimeId(EARLIER)), probe(EARLIER)])
    t.equal(stdout, 'earlier')
  },
)

t.test('a session ends with a message unless it gets exactly its runtime', async (t) => {
  for (const stored of [undefined, OWN_RUNTIME.archive]) {
    const { start, probe } = host(t)
    const [ended] = await Promise.all([start('', runtimeId(EARLIER)), probe(stored)])
    t.match(ended, { exitCode: 1, stderr: /No node has this runtime. Start the session again/ })
  }
})

t.test('a traceback names the real files and lines', async (t) => {
  const { env, context, install, run } = host(t)
  install()
  const jupyter = join(env.HOME, 'jupyter-lab')
  writeFileSync(jupyter, '#!/usr/bin/python3\nimport traceback\ntraceback.print_stack()\n')
  const { stderr } = await run(jupyterScript(jupyter, 'lab', context))
  const lines = [...stderr.matchAll(/File ".*\/own\/runtime\/(.+)", line (\d+)/g)].map(
    ([, path, line]) =>
      readFileSync(new URL(`../../src/${path}`, import.meta.url), 'utf8')
        .split('\n')
        [Number(line) - 1]?.trim(),
  )
  t.strictSame(lines, ['server.run(sys.argv[0])', 'runpy.run_path(program, run_name="__main__")'])
})
