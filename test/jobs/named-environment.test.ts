import { chmodSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { LanguageVersion } from '../../src/environments/language-version.ts'
import {
  type EnvironmentDeps,
  expectedPrograms,
} from '../../src/jobs/requests/expected-programs.ts'
import { jobRequest } from '../../src/jobs/requests/job-request.ts'
import { warningsIn } from '../../src/jobs/output/job-warnings.ts'
import { environmentRecorder } from '../../src/jobs/schedules/kept-environment.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { twinProject } from '../fixtures/jobs/twin-project.ts'
import { needs } from '../fixtures/needs.ts'
import { notebook, uv } from '../ides/fixtures/home-jobs.ts'

type Project = ReturnType<typeof twinProject>

const PREFIX = 'import sys; print(sys.prefix)\n'
const PERSONAL = /\.virtualenvs\/python3/

const makeVenv = (project: Project, path: string) => project.byHand([uv, 'venv', '--offline', path])
const warningOf = ({ stderr }: { stderr: string }) => warningsIn(stderr).join('\n')
const depsOf = ({ byHand, ides }: Project): EnvironmentDeps => ({
  runAs: async (_user, script) => (await byHand(['sh', '-c', script])).stdout,
  ides,
  versions: { choose: async () => ({}), list: async () => [] },
})
const preview = (project: Project, name: string) =>
  expectedPrograms(depsOf(project), 'ada', jobRequest({ script: project.path(name) }))

/** Returns the fields of a run of a schedule that is created now. */
async function scheduled(project: Project, script: string) {
  return {
    ...(await environmentRecorder(depsOf(project))('ada', jobRequest({ script }))),
    schedule: 's1',
  }
}

t.test('a Python job follows a first line that names an environment', async (t) => {
  const project = twinProject(t, { 'a.py': '' })
  const named = project.path('../named')
  await makeVenv(project, named)
  project.write({ 'a.py': `#!${named}/bin/python\n${PREFIX}` })
  const plain = await project.byHand(['./a.py'])
  t.equal(plain.stdout, named)
  t.strictSame(await project.asJob('a.py'), plain)
  t.strictSame(await project.asJob('a.py', await scheduled(project, project.path('a.py'))), plain)
  t.strictSame(await preview(project, 'a.py'), { items: [], warnings: [], refusals: [] })

  const python = { program: '/usr/bin/python3', source: 'opt', label: 'Mine' } as LanguageVersion
  t.equal((await (await project.submit('a.py', {}, { python }))()).stdout, '/usr', 'a choice wins')
  const earlier = await project.asJob('a.py', { schedule: 's1', keptEnvironment: '' })
  t.match(earlier.stdout, PERSONAL, 'a schedule of 0.3.0 keeps its Python')
  t.match(warningOf(earlier), /first line .* atelier schedule edit s1 --python default$/)
  rmSync(named, { recursive: true })
  t.match(await project.asJob('a.py'), {
    exitCode: 127,
    stderr: /first line .* not on this server/,
  })
})

t.test("a first line with the system's Python means the folder's environment", async (t) => {
  const project = twinProject(t, { 'a.py': '' })
  await makeVenv(project, '.venv')
  for (const line of ['/usr/bin/env python3', '/usr/bin/python3', '/usr/bin/env python\r']) {
    project.write({ 'a.py': `#!${line}\n${PREFIX}` })
    t.strictSame(
      await project.asJob('a.py'),
      { stdout: project.path('.venv'), stderr: '', exitCode: 0 },
      line,
    )
  }
})

t.test('uv runs a script with its lock file, also after an edit', async (t) => {
  const script = `#!/usr/bin/env -S uv run -q --offline --locked --script
# /// script
# dependencies = []
# ///
import sys; print("/.cache/uv/" in sys.prefix, sys.argv[1:])
`
  const project = twinProject(t, { 'a.py': script })
  await project.byHand([uv, 'lock', '--offline', '--script', 'a.py'])
  const start = await project.submit('a.py', { args: ['-q'] })
  t.strictSame(await start(), { stdout: "True ['-q']", stderr: '', exitCode: 0 })
  project.write({ 'a.py': '' })
  t.match(await start(), { stdout: "True ['-q']", exitCode: 0 })
  t.strictSame(project.copies(), [])
})

t.test(
  "a schedule uses a colleague's environment once its user trusts it",
  needs('accounts'),
  async (t) => {
    const project = twinProject(t, { 'a.py': PREFIX })
    const team = join(await dataDirectory(t), 'team')
    mkdirSync(team)
    chmodSync(team, 0o777)
    await makeVenv(project, `${team}/.venv`)
    await project.byHand(['sh', '-c', `cp a.py ${team}; chown -hR nobody ${team}/.venv`])
    const run = await scheduled(project, `${team}/a.py`)
    const untrusted = await project.asJob('a.py', run)
    t.match(untrusted, {
      exitCode: 126,
      stderr: /is not used, because other accounts can change it/,
    })
    project.write({ '../.config/atelier/trusted-folders': `${team}\n` })
    t.strictSame(await project.asJob('a.py', run), {
      stdout: `${team}/.venv`,
      stderr: '',
      exitCode: 0,
    })

    const keeping = await scheduled(project, `${team}/a.py`)
    project.write({ '../.config/atelier/trusted-folders': '' })
    t.match(
      warningOf(await project.asJob('a.py', keeping)),
      /^This schedule keeps .*, although you do not trust .*$/,
    )
    project.write({ 'a.py': `#!${team}/.venv/bin/python\n${PREFIX}` })
    t.strictSame(
      await project.asJob('a.py', { workingDirectory: team }),
      await project.byHand(['./a.py']),
    )
  },
)

t.test('a schedule warns if it does not use the environment of its folder', async (t) => {
  const project = twinProject(t, { 'a.py': PREFIX })
  const run = await scheduled(project, project.path('a.py'))
  t.equal((await project.asJob('a.py', run)).stderr, '')
  await makeVenv(project, '.venv')
  const kept = await project.asJob('a.py', run)
  t.match(kept.stdout, PERSONAL)
  t.match(warningOf(kept), /^This schedule keeps .* would use .*my study\/\.venv\. To switch/)
  renameSync(project.path('.venv/bin'), project.path('.venv/Scripts'))
  const broken = await project.asJob('a.py', run)
  t.match(broken, { exitCode: 0, stdout: PERSONAL })
  t.match(warningOf(broken), /\.venv is not used, because it has no Python/)
  t.strictSame((await preview(project, 'a.py')).warnings, [warningOf(broken)])
})

t.test('a notebook whose kernel is missing runs with the kernel that its job names', async (t) => {
  const kernelspec = { name: 'thesis', display_name: 'Thesis', language: 'python' }
  const project = twinProject(t, {
    'a.ipynb': notebook('import os; print(os.getenv("KERNEL"), os.listdir())', { kernelspec }),
  })
  const argv = [
    join(project.ides.jupyterBuild, 'venv/bin/python'),
    '-m',
    'ipykernel',
    '-f',
    '{connection_file}',
  ]
  const other = { argv, display_name: 'Other', language: 'python', env: { KERNEL: 'other' } }
  project.write({ '../.local/share/jupyter/kernels/other/kernel.json': JSON.stringify(other) })
  const { missingKernel } = await preview(project, 'a.ipynb')
  t.strictSame([missingKernel?.name, missingKernel?.available.includes('other')], ['thesis', true])

  const chosen = await project.asJob('a.ipynb', { kernel: 'other' })
  t.strictSame(
    [chosen.stdout, warningOf(chosen)],
    ["other ['a.ipynb']", ''],
    'no socket is in the folder',
  )
  t.match(await project.asJob('a.ipynb', { kernel: 'ohter' }), {
    exitCode: 127,
    stderr: /ohter is not on this server/,
  })
})
