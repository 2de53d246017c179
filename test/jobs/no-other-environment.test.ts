import { existsSync, mkdirSync, symlinkSync } from 'node:fs'
import t, { type Test } from 'tap'
import { planElsewhere } from '../../src/jobs/batch/batch-plan.ts'
import { activatedVariables } from '../../src/cli/jobs/session-programs.ts'
import type { CommandedJob } from '../../src/jobs/command/job-command.ts'
import { warningsIn } from '../../src/jobs/output/job-warnings.ts'
import { jobRequest } from '../../src/jobs/requests/job-request.ts'
import { chooseErrorLine } from '../../src/jobs/output/last-error-line.ts'
import { requireRunnable } from '../../src/jobs/requests/require-runnable.ts'
import { parameterNotebook } from '../fixtures/jobs/parameter-notebook.ts'
import { type Files, twinProject } from '../fixtures/jobs/twin-project.ts'
import { needs } from '../fixtures/needs.ts'
import { notebook } from '../ides/fixtures/home-jobs.ts'

type Project = ReturnType<typeof twinProject>

const ALLOWED = { environment: { ATELIER_ALLOW_FALLBACK: 'yes' } }
const RUNS_PYTHON = 'open("ran", "w")\n'
const RUNS_R = 'invisible(file.create("ran"))\n'
const OLD_R = '{"R": {"Version": "3.5.3"}}'

function check({ byHand, ides, path }: Project, name: string, more: Partial<CommandedJob> = {}) {
  const deps = {
    runAs: async (_user: string, script: string, environment = {}) =>
      (await byHand(['sh', '-c', script], '.', environment)).stdout,
    ides,
    versions: { choose: async () => ({}), list: async () => [] },
  }
  return requireRunnable(deps, 'ada', jobRequest({ script: path(name), ...more }))
}

/** Checks that the submission and the job refuse for this reason before any code runs, and that the option overrides both. */
async function isRefused(t: Test, project: Project, name: string, reason: RegExp) {
  await t.rejects(check(project, name), { code: 'BAD_REQUEST', message: reason })
  t.match(await project.asJob(name), { exitCode: 126, stderr: reason })
  t.notOk(existsSync(project.path('ran')))
  await t.resolves(check(project, name, ALLOWED))
  const allowed = await project.asJob(name, ALLOWED)
  t.strictSame([allowed.exitCode, warningsIn(allowed.stderr).length], [0, 1])
  t.ok(existsSync(project.path('ran')))
}

function withBrokenVenv(t: Test, files: Files): Project {
  const project = twinProject(t, files)
  mkdirSync(project.path('.venv/bin'), { recursive: true })
  symlinkSync('/gone/python3', project.path('.venv/bin/python'))
  return project
}

t.test('a broken .venv ends a job that uses Python', async (t) => {
  const project = withBrokenVenv(t, { 'a.py': RUNS_PYTHON })
  await isRefused(t, project, 'a.py', /\.venv is not used.* --python\. .* --allow-fallback/)
})

t.test('so does a .venv that links to a purged folder', async (t) => {
  const project = twinProject(t, { 'a.py': RUNS_PYTHON })
  symlinkSync('/gone/env', project.path('.venv'))
  await isRefused(t, project, 'a.py', /\.venv is not used/)
})

t.test('a script that declares packages needs a runner', async (t) => {
  const project = twinProject(t, {
    'a.py': `# /// script\n# dependencies = ["rich"]\n# ///\n${RUNS_PYTHON}`,
  })
  await isRefused(t, project, 'a.py', /ignores the packages .* uv run --script/)
  project.write({ 'a.py': '# /// script\n# dependencies = []\n# ///\n' })
  t.match(await project.asJob('a.py'), { exitCode: 0, stderr: /^$/ })
})

t.test('a missing kernel fails a job, as it fails jupyter execute', async (t) => {
  const kernelspec = { name: 'thesis', display_name: 'thesis', language: 'python' }
  const project = twinProject(t, { 'a.ipynb': notebook(RUNS_PYTHON, { kernelspec }) })
  const execute = `${project.ides.jupyterBuild}/venv/bin/jupyter-execute`
  t.match(await project.byHand([execute, 'a.ipynb']), { exitCode: 1, stderr: /No such kernel/ })
  await isRefused(t, project, 'a.ipynb', /kernel thesis is not available.* --kernel/)
})

t.test('the missing R of renv.lock ends only jobs that use R', needs('r'), async (t) => {
  const project = twinProject(t, { 'renv.lock': OLD_R, 'a.R': RUNS_R, 'a.py': '' })
  t.match(await project.asJob('a.py'), { exitCode: 0, stderr: /^$/ })
  await isRefused(t, project, 'a.R', /names R 3\.5, .* --r\./)
})

t.test('an R job only warns of a broken .venv', needs('r'), async (t) => {
  const project = withBrokenVenv(t, { 'a.R': RUNS_R })
  await t.resolves(check(project, 'a.R'))
  t.match(await project.asJob('a.R'), { exitCode: 0, stderr: /Warning: The environment/ })
})

t.test(
  "a script in an R project and its workers get the project's startup files",
  needs('r'),
  async (t) => {
    const project = twinProject(t, {
      'study.Rproj': '',
      '.Renviron': 'DATABASE=production\n',
      '../.Renviron': 'DATABASE=test\n',
      '.Rprofile': 'source("options.R")\n',
      'options.R': 'options(study = "mine")\n',
      'scripts/a.R': `read <- function() c(Sys.getenv("DATABASE"), getOption("study"))
cat(read(), parallel::clusterCall(parallel::makeCluster(1), read)[[1]])\n`,
      'scripts/where.R': 'cat(basename(getwd()))\n',
    })
    const plain = await project.byHand(['Rscript', 'scripts/a.R'])
    t.equal(plain.stdout, 'production mine production mine')
    t.strictSame(await project.asJob('scripts/a.R'), plain)
    t.equal((await project.asJob('scripts/where.R')).stdout, 'scripts')
  },
)

t.test('an activation that a script cuts short ends the job', async (t) => {
  const project = twinProject(t, {
    'a.sh': 'touch ran\n',
    '.venv/conda-meta/history': '',
    '.venv/etc/conda/activate.d/stop.sh': 'exit 1\n',
  })
  mkdirSync(project.path('.venv/bin'))
  symlinkSync('/usr/bin/python3', project.path('.venv/bin/python'))
  t.match(await project.asJob('a.sh'), {
    exitCode: 126,
    stderr: /activation .* stop\.sh|stop\.sh has ended/,
  })
  t.notOk(existsSync(project.path('ran')))
  t.match(await project.asJob('a.sh', ALLOWED), { exitCode: 0 })
})

t.test('a submission refuses wrong parameters and a missing folder', async (t) => {
  const cell = '```{python}\n#| tags: [parameters]\nyear = 2025\n```\n'
  const project = twinProject(t, { 'a.ipynb': parameterNotebook('year = 2025'), 'a.qmd': cell })
  for (const name of ['a.ipynb', 'a.qmd']) {
    await t.resolves(check(project, name, { args: ['year=2026'] }))
    await t.rejects(check(project, name, { args: ['yaer=2026'] }), /no parameter yaer/)
    await t.rejects(check(project, name, { args: ['year=next'] }), /year must be a number/)
  }
  const workingDirectory = project.path('missing')
  await t.rejects(check(project, 'a.ipynb', { workingDirectory }), /missing does not exist/)
})

t.test('outside Slurm, the #SBATCH lines that change the result are refused', async (t) => {
  const effectOf = (line: string, isAllowed = false) =>
    planElsewhere(Buffer.from(`#SBATCH ${line}\n`), isAllowed)?.changes.batch.directives[0]?.effect
  for (const line of ['--array=1-100', '-a 3', '-n 4', '-N 2', '-D data', '--export=A=1']) {
    t.strictSame([effectOf(line), effectOf(line, true)], ['refused', 'ignored'], line)
  }
  for (const line of ['-n 1', '--nodes=1', '--export=ALL', '--time=5', '--output=log']) {
    t.equal(effectOf(line), 'ignored', line)
  }
})

t.test('a job gets the conda environment that its terminal has activated', async (t) => {
  const project = twinProject(t, {
    'geo/conda-meta/history': '',
    'geo/etc/conda/activate.d/a.sh': 'export PROJ_DATA=here',
    'geo/bin/python': '',
    'geo/bin/python3': '#!/bin/sh\necho "geo $PROJ_DATA"',
    'a.py': '',
  })
  const prefix = project.path('geo')
  const terminal = { CONDA_PREFIX: prefix, PATH: `${prefix}/bin:/usr/bin:/bin`, PROJ_DATA: 'here' }
  const entries = activatedVariables(terminal)?.map((entry) => entry.split('='))
  const environment = Object.fromEntries(entries ?? [])
  const byHand = await project.byHand(['python3', 'a.py'], '.', terminal)
  t.strictSame(await project.asJob('a.py', { environment }), { ...byHand, stdout: 'geo here' })
  t.equal(activatedVariables({ ...terminal, ATELIER_ENVIRONMENT: prefix }), undefined)
  t.equal(activatedVariables({ ...terminal, PATH: `/usr/bin:${prefix}/bin` }), undefined)
})

t.test('a note of ours is not taken for the error of a job', async (t) => {
  const project = twinProject(t, { 'a.py': '#!/opt/other/bin/python\nraise SystemExit(3)' })
  const place = { source: 'opt', name: 'x', prefix: '/usr', kernel: true } as const
  const program = '/usr/bin/python3'
  const python = {
    id: program,
    language: 'python',
    version: '3',
    label: 'P',
    program,
    ...place,
  } as const
  const { exitCode, stderr } = await (await project.submit('a.py', {}, { python }))()
  t.match({ exitCode, stderr }, { exitCode: 3, stderr: /which you chose/ })
  t.equal(chooseErrorLine([{ type: 'stderr', text: stderr }]), undefined)
})
