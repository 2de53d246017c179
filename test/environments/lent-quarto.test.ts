import { execFileSync } from 'node:child_process'
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../src/ides/ides.ts'
import { CommandResolver } from '../../src/jobs/command/command-resolver.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { programsWithout } from '../fixtures/jobs/system-programs.ts'
import { needs } from '../fixtures/needs.ts'
import { placeRServer } from '../fixtures/sessions/rserver.ts'
import { silent } from '../fixtures/silent-log.ts'

/** Returns a home with files for jobs, and in it a directory of IDEs whose RStudio has a Quarto. */
async function makeHome(t: Test): Promise<string> {
  const home = realpathSync(await dataDirectory(t))
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(home, name)), { recursive: true })
    writeFileSync(join(home, name), text, { mode: 0o755 })
  }
  for (const name of ['quarto', 'pandoc'])
    write(`ides/rstudio/env/bin/${name}`, '#!/bin/sh\necho of the build\n')
  write('job.sh', 'quarto check\n')
  write('report.Rmd', 'text\n')
  // Runs the pandoc that rmarkdown would find.
  write('bin/Rscript', '#!/bin/sh\nexec "$RSTUDIO_PANDOC/pandoc"\n')
  return home
}

/** Runs a file as a job, and returns its output. `rserver` is configured, and `systemServer` is in /usr/local/bin. */
async function run(
  t: Test,
  file: 'job.sh' | 'report.Rmd',
  { rserver, systemServer }: { rserver?: string; systemServer?: string },
): Promise<string> {
  const home = await makeHome(t)
  const commands = new CommandResolver({
    texts: { get: async () => undefined },
    homeOf: async () => home,
    versions: { choose: async () => ({}) },
    ides: new Ides({ directory: join(home, 'ides'), path: '', rserver, log: silent }),
    commands: () => ({}),
  })
  const { exe, args, environment, stdin } = await commands.of({
    id: 'job1',
    user: 'ada',
    name: 'n',
    kind: file === 'job.sh' ? 'shell' : 'report',
    script: join(home, file),
    command: null,
    workingDirectory: null,
    webhook: null,
    profile: null,
    python: null,
    r: null,
    cluster: null,
    options: null,
    args: [],
    environment: {},
  })
  const directory = join(home, 'private')
  mkdirSync(directory)
  const PATH = `${home}/bin:${programsWithout('pandoc', join(home, 'programs'))}`
  const env = { ...environment, PATH, HOME: home, ATELIER_DIRECTORY: directory }
  const options = { cwd: home, env, input: stdin, encoding: 'utf8' } as const
  if (systemServer === undefined) return execFileSync(exe, args, options)
  mkdirSync(join(home, 'system'))
  symlinkSync(systemServer, join(home, 'system/rserver'))
  const enter = 'mount --bind system /usr/local/bin && exec "$@"'
  return execFileSync('unshare', ['--mount', 'sh', '-c', enter, 'sh', exe, ...args], options)
}

const quartoOf = (rserver: string) => `${dirname(rserver)}/quarto/bin/quarto check\n`

t.test('jobs get the Quarto and pandoc of the configured RStudio Server', async (t) => {
  const rserver = await placeRServer(await dataDirectory(t))
  t.equal(await run(t, 'job.sh', { rserver }), quartoOf(rserver))
  t.match(await run(t, 'report.Rmd', { rserver }), `${dirname(rserver)}/quarto/bin/tools/`)
  t.match(await run(t, 'report.Rmd', {}), 'of the build', 'without a server')
})

t.test(
  "jobs get the Quarto of the system's server if sessions use it",
  needs('mounts'),
  async (t) => {
    const systemServer = await placeRServer(await dataDirectory(t))
    t.equal(await run(t, 'job.sh', { systemServer }), quartoOf(systemServer))
    for (const unused of [{ isWorkbench: true }, { version: '2024.09.1+394' }]) {
      const other = await placeRServer(await dataDirectory(t), unused)
      t.equal(await run(t, 'job.sh', { systemServer: other }), 'of the build\n')
    }
  },
)
