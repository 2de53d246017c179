import { readFileSync, statSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { warningsIn } from '../../../src/jobs/output/job-warnings.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { programsWithout } from '../../fixtures/jobs/system-programs.ts'
import { twinProject } from '../../fixtures/jobs/twin-project.ts'
import { chunk, front, projectWith } from './report-project.ts'

const JUPYTER = join(TEST_CACHE, 'ides/jupyter/venv/bin')
const PYTHON = join(TEST_CACHE, 'reports-python')
const pythonCell = (code: string) => `\n\`\`\`{python}\n${code}\n\`\`\`\n`

t.test('the HTML of a notebook is that of nbconvert', async (t) => {
  const project = twinProject(t, {
    'a.ipynb': parameterNotebook('hidden = 6', 'print(hidden * 7)'),
  })
  const folder = project.path('out/new')
  const body = (name: string) => project.read(name).replace(/<title>.*|id="cell-id=[\w-]+"/g, '')
  for (const [html, flags] of [
    ['with-code', []],
    ['without-code', ['--no-input']],
  ] as const) {
    t.match(await project.asJob('a.ipynb', { results: { folder, html } }), { exitCode: 0 })
    const convert = [`${JUPYTER}/jupyter-nbconvert`, '--to=html', '--output=plain', ...flags]
    await project.byHand([...convert, 'out/new/a.job1.ipynb'])
    t.ok(body('out/new/a.job1.html') === body('out/new/plain.html'), html)
    t.equal(body('out/new/a.job1.html').includes('>hidden<'), html === 'with-code')
  }
  t.notOk(project.list().includes('a.job1.ipynb'))
})

t.test('a notebook warns of a figure that its HTML lacks', async (t) => {
  const run = async (renderer: string) => {
    const code = `import plotly.graph_objects as go; go.Figure(go.Bar(y=[1])).show("${renderer}")`
    const project = twinProject(t, { 'a.ipynb': parameterNotebook('', code) })
    symlinkSync(PYTHON, project.path('.venv'))
    const job = await project.asJob('a.ipynb', { results: { html: 'without-code' } })
    t.equal(job.exitCode, 0, job.stderr)
    return warningsIn(job.stderr).join()
  }
  t.match(await run('plotly_mimetype'), /lacks the figure of cell 2.*renderers.default/)
  t.match(await run('notebook_connected'), /does not contain the scripts from cdn.plot.ly/)
  t.equal(await run('notebook'), '')
})

t.test('a Quarto report warns of a script that it could not embed', async (t) => {
  const script = '<script src="http://127.0.0.1:1/figures.js"></script>\n'
  const project = projectWith(t, { 'a.qmd': `${front()}\n$x^2$\n\n${script}` })
  const { exitCode, stderr } = await project.asJob('a.qmd', {
    results: { folder: project.path('out') },
  })
  t.equal(exitCode, 0, stderr)
  t.match(
    warningsIn(stderr).join(),
    /^a.job1.html does not contain the scripts from 127.0.0.1:1\. /,
  )
  t.ok(project.list().includes('out/a.job1.html'))
})

t.test('a schedule keeps its last reports', async (t) => {
  const project = projectWith(t, { 'a.Rmd': front() + chunk('1') })
  const results = { folder: project.path('out'), keep: 1 }
  for (const id of ['job1', 'job2']) {
    const job = await project.asJob('a.Rmd', { id, schedule: 'weekly', results })
    t.strictSame([job.exitCode, warningsIn(job.stderr)], [0, []], job.stderr)
  }
  t.strictSame(project.list(), ['a.Rmd', 'out', 'out/a.job2.html'])
})

t.test(
  'Quarto with Python works in a personal environment after the command that its job names',
  async (t) => {
    const project = twinProject(t, {
      'a.qmd':
        front('format: gfm') + pythonCell('import sys; print(".virtualenvs" in sys.prefix)  # pip'),
    })
    const failed = await project.asJob('a.qmd')
    const [, command = 'false'] = /in a terminal: (.*)/.exec(failed.stderr) ?? []
    const offline = { PIP_NO_INDEX: '1', PIP_FIND_LINKS: `${PYTHON}/wheels` }
    t.match(
      await project.byHand(['sh', '-c', command], '.', offline),
      { exitCode: 0 },
      failed.stderr,
    )
    t.match(await project.asJob('a.qmd'), { exitCode: 0 })
    t.match(project.read('a.job1.md'), /^ +True$/m)
  },
)

t.test('an R script finds pandoc without one in PATH', async (t) => {
  const project = twinProject(t, {
    'a.Rmd': front() + chunk('6 * 7'),
    'render.R': 'rmarkdown::render("a.Rmd", quiet = TRUE)\ncat(Sys.which("pandoc"))\n',
  })
  const { exitCode, stdout, stderr } = await project.asJob('render.R', {
    environment: { PATH: programsWithout('pandoc', project.path('programs')) },
  })
  t.equal(exitCode, 0, stderr)
  t.match(project.read('a.html'), '42')
  t.equal(stdout, '', 'PATH has none')
})

t.test(
  'Quarto with Python works in a uv project after the command that its job names',
  async (t) => {
    const [, version] =
      /^version = (\d+\.\d+)/m.exec(readFileSync(`${PYTHON}/pyvenv.cfg`, 'utf8')) ?? []
    const project = twinProject(t, {
      'pyproject.toml': `[project]\nname = "a"\nversion = "1"\nrequires-python = "==${version}.*"
[tool.uv]\nno-index = true\nfind-links = ["${PYTHON}/wheels"]
environments = ["sys_platform == 'linux' and platform_system == 'Linux' and implementation_name == 'cpython'"]\n`,
      'a.qmd':
        front('format: gfm') +
        pythonCell('#| tags: [parameters]\nlabel: str | None = "a"') +
        pythonCell('import sys; print([label, sys.prefix.endswith(".venv")])'),
    })
    const env = { PATH: `/usr/bin:/bin:${JUPYTER}` }
    t.match(await project.byHand(['uv', 'sync'], '.', env), { exitCode: 0 })
    const failed = await project.asJob('a.qmd')
    const [, command = ''] = /in a terminal: (uv add .*)/.exec(failed.stderr) ?? []
    t.strictSame([failed.exitCode, command !== ''], [1, true], failed.stderr)
    const added = await project.byHand(['sh', '-c', `${command} && uv sync`], '.', env)
    t.equal(added.exitCode, 0, added.stderr)
    const job = await project.asJob('a.qmd', { args: ['label=None'] })
    t.equal(job.exitCode, 0, job.stderr)
    t.match(project.read('a.job1.md'), '[None, True]')
  },
)

t.test("a report outside its document's folder is private", async (t) => {
  for (const name of ['a.qmd', 'a.Rmd']) {
    const project = projectWith(t, { [name]: `${front()}\nText\n` })
    const job = await project.asJob(name, { results: { folder: project.path('../out') } })
    t.equal(job.exitCode, 0, job.stderr)
    t.equal(statSync(project.path('../out/a.job1.html')).mode & 0o777, 0o600, name)
    t.match(project.read('../out/a.job1.html'), 'Text')
  }
})
