import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { warningsIn } from '../../../src/jobs/output/job-warnings.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { notebook } from '../../ides/fixtures/home-jobs.ts'
import { chunk, front, projectWith } from './report-project.ts'

const PYTHON = join(TEST_CACHE, 'reports-python')
const JOBS = ['job1', 'job2', 'job3']
const codesOf = (jobs: readonly { exitCode?: number | undefined }[]) =>
  jobs.map(({ exitCode }) => exitCode)

t.test(
  'the job of an edited script leaves no old result in the caches of the new one',
  async (t) => {
    for (const [module, cache] of Object.entries({
      joblib: 'Memory("cache", verbose=0).cache',
      numba: 'njit(cache=True)',
    })) {
      const script = (rate: number) =>
        `import ${module}\n@${module}.${cache}\ndef cost(x):\n    return x * ${rate}\nprint(cost(10))\n`
      const project = projectWith(t, { 'a.py': script(2) })
      symlinkSync(PYTHON, project.path('.venv'))
      const start = await project.submit('a.py')
      project.write({ 'a.py': script(30) })
      t.equal((await start()).stdout, '20', module)
      t.equal(
        (await project.byHand(['.venv/bin/python', project.path('a.py')])).stdout,
        '300',
        module,
      )
    }
  },
)

t.test(
  'three notebook jobs run at once, also in a read-only folder and after an edit',
  async (t) => {
    // Each job waits until all three kernels run.
    const source = `import os, pathlib, time
here = pathlib.Path.home() / f"running-{os.access('.', os.W_OK)}"
(here / str(os.getpid())).mkdir(parents=True)
while len(os.listdir(here)) < 3: time.sleep(0.1)
print(os.environ["ATELIER_WORKBENCH_JOB_ID"])`
    const project = projectWith(t, { 'a.ipynb': notebook(source) })
    const start = await project.submitThree('a.ipynb')
    project.write({ 'a.ipynb': notebook('1 / 0') })
    for (const jobs of [await project.readOnly(start), await start()]) {
      t.strictSame(
        jobs.map(({ stdout }) => stdout),
        JOBS,
      )
    }
    t.strictSame(project.list(), ['a.ipynb', ...JOBS.map((id) => `a.${id}.ipynb`)])
  },
)

t.test('three R Markdown jobs render the submitted text after an edit', async (t) => {
  const project = projectWith(t, {
    'a.Rmd': front('output: md_document') + chunk('readLines(knitr::current_input())'),
  })
  await project.byHand(['Rscript', '-e', 'rmarkdown::render("a.Rmd")'])
  const start = await project.submitThree('a.Rmd')
  project.write({ 'a.Rmd': 'Edited.' })
  t.strictSame(codesOf(await project.readOnly(start)), [126, 126, 126])
  t.strictSame(codesOf(await start()), [0, 0, 0])
  for (const id of JOBS) t.equal(project.read(`a.${id}.md`), project.read('a.md'))
  t.strictSame(project.copies(), [])
})

t.test('three Quarto jobs render at once, but refuse an edited document', async (t) => {
  const project = projectWith(t, { 'a.qmd': `${front('format: gfm')}First.\n` })
  await project.byHand(['quarto', 'render', 'a.qmd'])
  const plain = project.read('a.md')
  const start = await project.submitThree('a.qmd')
  t.strictSame(codesOf(await project.readOnly(start)), [126, 126, 126])
  t.strictSame(codesOf(await start()), [0, 0, 0])
  project.write({ 'a.qmd': `${front('format: gfm')}Second.\n` })
  for (const job of await start())
    t.match(job, { exitCode: 126, stderr: /\+Second[^]*Run the job again/ })
  for (const id of JOBS) t.equal(project.read(`a.${id}.md`), plain)
})

t.test('jobs leave a frozen website as quarto render -P does, and warn of it', async (t) => {
  const kernelspec = { name: 'python3', display_name: 'Python', language: 'python' }
  const project = projectWith(t, {
    '_quarto.yml': 'project:\n  type: website\nexecute:\n  freeze: auto\n',
    'index.qmd':
      front('params:', '  region: All') + chunk('cat("Region", params$region)', ', echo=FALSE'),
    'notes.ipynb': notebook('print(1)', { kernelspec }),
  })
  const site = async () => {
    await project.byHand(['quarto', 'render'])
    const pages = project.list().filter((name) => /^_site\/.*\.html$/.test(name))
    return [/Region \w+/.exec(project.read('_site/index.html'))?.[0], ...pages]
  }
  await project.byHand(['quarto', 'render', 'index.qmd', '-P', 'region:North'])
  const plain = await site()
  t.strictSame(plain, ['Region North', '_site/index.html', '_site/notes.html'])
  project.reset()
  const { stderr } = await project.asJob('index.qmd', { args: ['region=North'] })
  t.match(warningsIn(stderr).join('\n'), /^Quarto has frozen/)
  await project.asJob('notes.ipynb')
  t.ok(project.list().includes('_notes.job1.ipynb'))
  t.strictSame(await site(), plain)
})

t.test('a Python report gets values with the types of their defaults', async (t) => {
  const cell = (code: string) => `\n\`\`\`{python}\n${code}\n\`\`\`\n`
  const document =
    front('format: gfm') +
    cell('#| tags: [parameters]\nzip = "10115"\nalpha = 0.05\ndraft = True') +
    cell('print("got", [zip, alpha, draft])')
  const project = projectWith(t, { 'a.qmd': document })
  symlinkSync(PYTHON, project.path('.venv'))
  const { stderr } = await project.asJob('a.qmd', {
    args: ['zip=01234', 'alpha=5e-8', 'draft=no', 'regoin=North'],
    environment: { ATELIER_ALLOW_FALLBACK: 'yes' },
  })
  t.strictSame(
    warningsIn(stderr),
    ['The document has no parameter regoin. It has: zip, alpha, draft'],
    stderr,
  )
  t.match(project.read('a.job1.md'), "got ['01234', 5e-08, False]")
})
