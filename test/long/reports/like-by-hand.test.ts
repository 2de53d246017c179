import { existsSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { twinProject } from '../../fixtures/jobs/twin-project.ts'
import { until } from '../../fixtures/until.ts'
import { notebook } from '../../ides/fixtures/home-jobs.ts'
import { chunk, front, projectWith } from './report-project.ts'

/** For each parameter: its default in YAML, what the job gets, and what a user would write in R. */
const PARAMETERS = {
  alpha: ['0.05', '5e-8', '5e-8'],
  n: ['1000', '1e5', '1e5'],
  month: ['1', '010', '10L'],
  since: ['!r as.Date("2026-01-01")', '2026-06-01', 'as.Date("2026-06-01")'],
  at: [
    '!r as.POSIXct("2026-01-01", tz = "CET")',
    '2026-06-01T14:30',
    'as.POSIXct("2026-06-01 14:30", tz = "CET")',
  ],
  genes: ['[A, B]', '[NO, 007]', 'c("NO", "007")'],
  cuts: ['[0.1, 0.2]', '1e-3,1', 'c(0.001, 1)'],
  draft: ['true', 'F', 'FALSE'],
  code: ['none', '1e5 ü=[', '"1e5 ü=["'],
  free: ['null', '1e-3', '0.001'],
  model: [
    '{value: {rate: 0.1, name: a}}',
    '{rate: 1e-3, name: 1}',
    'list(rate = 0.001, name = "1")',
  ],
}
const rows = Object.entries(PARAMETERS)
const WITH_PARAMETERS = {
  'a.Rmd':
    front('output: md_document', 'params:', ...rows.map(([name, [yaml]]) => `  ${name}: ${yaml}`)) +
    chunk('dput(params); getwd(); knitr::current_input(); ls()', ', cache=TRUE'),
}

t.test('an R Markdown job computes what rmarkdown::render does', async (t) => {
  const project = projectWith(t, WITH_PARAMETERS)
  const params = rows.map(([name, [, , r]]) => `${name} = ${r}`).join()
  await project.byHand(['Rscript', '-e', `rmarkdown::render("a.Rmd", params = list(${params}))`])
  const plain = project.read('a.md')
  project.reset()
  await project.byHand(['Rscript', '-e', 'rmarkdown::render("a.Rmd")'])
  const [before, own] = [project.list(), project.read('a.md')]
  const job = await project.asJob('a.Rmd', {
    args: rows.map(([name, [, text]]) => `${name}=${text}`),
  })
  t.equal(job.exitCode, 0, job.stderr)
  t.equal(project.read('a.job1.md'), plain, 'although the cache has other parameters')
  t.strictSame(project.list(), [...before, 'a.job1.md'].toSorted())
  t.equal(project.read('a.md'), own)
})

t.test('a value that does not fit its default is refused', async (t) => {
  const project = projectWith(t, WITH_PARAMETERS)
  for (const [given, stderr] of Object.entries({
    'alpha=0,05': /alpha must be a number .* '0,05'/,
    'alpha=': /must be a number/,
    'since=01-06-2026': /must be a date/,
    'since=2026-02-30': /must be a date/,
    'draft=maybe': /true or false/,
    'cuts=[1, a]': /must be a number/,
    'genes=[A': /a list such as/,
    'model=3': /a list such as \{rate/,
    'alhpa=1': /no parameter alhpa\. It has: alpha, n, /,
  })) {
    t.match(await project.asJob('a.Rmd', { args: [given] }), { exitCode: 126, stderr }, given)
  }
  t.strictSame(project.list(), ['a.Rmd'])
})

t.test('a Quarto job has the settings of its project', async (t) => {
  const project = projectWith(t, {
    '_quarto.yml':
      'project:\n  output-dir: out\n  render: [reports/a.qmd]\nformat:\n  docx: default\n  odt: default\nexecute:\n  echo: false\nbibliography: refs.bib\nknitr:\n  opts_chunk:\n    comment: "=>"\n',
    'refs.bib': '@book{base, author={{R Core Team}}, title={R}, year={2025}}',
    '.Rprofile': 'options(digits = 3)\n',
    'renv/activate.R': '',
    'reports/a.qmd': `${front()}As in @base.\n${chunk('pi; getwd()')}`,
  })
  const text = async (name: string) =>
    (await project.byHand(['pandoc', '-t', 'plain', name])).stdout
  await project.byHand(['quarto', 'render', 'reports/a.qmd'])
  const [files, plain] = [project.list(), await text('out/reports/a.docx')]
  t.match(plain, /R Core Team \(2025\)[^]*=> \[1\] 3\.14\n/)
  project.reset()
  const job = await project.asJob('reports/a.qmd')
  t.equal(await text('reports/a.job1.docx'), plain, job.stderr)
  t.strictSame(project.list(), [...files, 'reports/a.job1.docx', 'reports/a.job1.odt'].toSorted())
})

t.test('a Quarto job leaves a website as quarto render does', async (t) => {
  const project = projectWith(t, {
    '_quarto.yml': 'project:\n  type: website\n',
    'index.qmd': front('listing: posts'),
    'posts/a.qmd': `${front()}$x^2$\n${chunk('plot(cars)')}`,
  })
  const site = () => ['posts/a.html', 'search.json'].map((name) => project.read(`_site/${name}`))
  await project.byHand(['quarto', 'render', 'posts/a.qmd'])
  const [files, pages] = [project.list(), site()]
  project.reset()
  const job = await project.asJob('posts/a.qmd')
  t.strictSame(project.list(), [...files, 'posts/a.job1.html'].toSorted(), job.stderr)
  t.strictSame(site(), pages)
  const report = project.read('posts/a.job1.html')
  t.ok(report.includes('src="data:image/png') && !report.includes('src="../site_libs'))
})

t.test('two jobs of one document mix neither with each other nor with its cache', async (t) => {
  const document =
    front('params:', '  alpha: 0.05', '  code: none', '  use: [true, true]') +
    chunk('file.create("begun"); while (file.exists("hold")) Sys.sleep(0.1)') +
    chunk(
      '#| cache: true\ncat("got", params$alpha * 2, params$code, !params$use); plot(params$alpha)',
      ' figure',
    )
  const project = projectWith(t, { 'a.qmd': document })
  await project.byHand(['quarto', 'render', 'a.qmd'])
  const figure = () => project.read('a_files/figure-html/figure-1.png')
  const own = figure()
  await project.byHand(['mv', 'begun', 'hold'])
  const start = await project.submit('a.qmd', { id: 'job2', args: ['alpha=1', 'code="089"'] })
  const first = project.asJob('a.qmd', { args: ['alpha=5e-8', 'code=007', 'use=F,yes'] })
  await until(() => existsSync(project.path('begun')))
  const second = start()
  await until(async () => (await project.byHand(['pgrep', '-fx', 'flock 8'])).exitCode === 0)
  await project.byHand(['rm', 'hold'])
  t.equal((await first).exitCode, 0)
  t.match((await second).stderr, /Waiting for another job/)
  const got = (name: string) => /got \d[^<]*/.exec(project.read(name))?.[0]
  t.equal(got('a.job1.html'), 'got 1e-07 007 TRUE FALSE')
  t.equal(got('a.job2.html'), 'got 2 089 FALSE FALSE')
  t.ok(figure() === own)
  t.match(await project.asJob('a.qmd', { args: ['alpha=0,05'] }), { exitCode: 126 })
})

t.test('a notebook job computes what jupyter execute does, with the submitted cells', async (t) => {
  const source =
    'import os, neighbour\nopen("out", "w").close()\nprint(os.getcwd())\nneighbour.value'
  const project = twinProject(t, { 'a.ipynb': notebook(source), 'neighbour.py': 'value = 7' })
  const outputs = () =>
    (JSON.parse(project.read('a.job1.ipynb')) as { cells: { outputs: unknown[] }[] }).cells[0]
      ?.outputs
  await project.byHand([
    join(TEST_CACHE, 'ides/jupyter/venv/bin/jupyter'),
    'execute',
    '--output=a.job1.ipynb',
    'a.ipynb',
  ])
  const [files, plain] = [project.list(), outputs()]
  t.equal(plain?.length, 2)
  project.reset()
  const start = await project.submit('a.ipynb')
  project.write({ 'a.ipynb': notebook('1 / 0') })
  t.equal((await start()).exitCode, 0)
  t.strictSame([project.list(), outputs()], [files, plain])
})
