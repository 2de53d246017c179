import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { PublicationJson } from '../../../src/api/publications/publication-json.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { untilPublication, writeFiles } from '../../fixtures/publications.ts'
import { startPublishing } from './publishing-user.ts'

const QUARTO = join(TEST_CACHE, 'ides/rstudio/env')

const notebook = (kernel: string, ...sources: readonly string[]) =>
  JSON.stringify({
    nbformat: 4,
    nbformat_minor: 4,
    metadata: { kernelspec: { name: kernel, display_name: kernel } },
    cells: [
      { cell_type: 'markdown', metadata: {}, source: '# Weekly\n$e^{i\\pi}$' },
      ...sources.map((source) => ({
        cell_type: 'code',
        metadata: {},
        execution_count: null,
        outputs: [],
        source,
      })),
    ],
  })

const PLOT =
  "import plotly.express as px\nhidden_name = px.bar(x=['apples', 'pears'], y=[3, 4])\nhidden_name"

t.test('documents in a browser', async (t) => {
  const { project, atelier, user, cli, publish, page, context, screenshot } =
    await startPublishing(t)
  const run = (program: string, ...args: readonly string[]) =>
    execa(program, args, { cwd: project, env: { PATH: `${process.env['PATH']}:${QUARTO}/bin` } })
  const frame = page.frameLocator('main iframe')

  await t.test('a Quarto site has its styles, links and search', async (t) => {
    await writeFiles(join(project, 'site'), {
      '_quarto.yml':
        'project:\n  type: website\nwebsite:\n  title: Lab\n  navbar:\n    left: [index.qmd, methods/fit.qmd]\nformat:\n  html:\n    theme:\n      light: cosmo\n      dark: darkly\n',
      'index.qmd':
        '---\ntitle: Home\n---\n::: {.panel-tabset group="a"}\n## One\nfirst\n\n## Two\nsecond tab\n:::\n',
      'methods/fit.qmd': '---\ntitle: Fitting\n---\nWe use splines.\n',
      'salaries.csv': 'secret',
    })
    await run(
      'bash',
      '-c',
      `for file in '${QUARTO}'/etc/conda/activate.d/{quarto,deno}*.sh; do CONDA_PREFIX='${QUARTO}' . "$file"; done; quarto render site`,
    )
    const address = await publish('site')
    const errors: string[] = []
    const tab = await context.newPage()
    tab.on('pageerror', ({ message }) => errors.push(message))
    await tab.goto(address)
    await tab.getByRole('tab', { name: 'Two' }).click()
    await tab.getByText('second tab').waitFor()
    await tab.locator('#quarto-search button').click()
    await tab.getByRole('searchbox').fill('splines')
    await tab.locator('.search-result-link').first().click()
    await tab.getByRole('heading', { name: 'Fitting' }).waitFor()
    await tab.locator('.quarto-color-scheme-toggle').click()
    await tab.locator('body.quarto-dark').waitFor()
    await screenshot(tab, 'published-quarto')
    t.same(errors, [])
    t.equal((await tab.goto(`${address}salaries.csv`))?.status(), 404)
    await tab.close()
  })

  await t.test('an htmlwidget works with the folder of its libraries', async () => {
    await run(
      'Rscript',
      '-e',
      'htmlwidgets::saveWidget(DT::datatable(mtcars), "cars.html", selfcontained = FALSE)',
    )
    await page.goto(await publish('cars.html'))
    await page.getByRole('searchbox').fill('Volvo')
    await page.getByRole('cell', { name: 'Volvo 142E' }).waitFor()
  })

  await t.test(
    'a schedule publishes its last good result with Plotly and its date, and without code',
    async (t) => {
      await writeFiles(project, { 'weekly.ipynb': notebook('python3', PLOT) })
      const { code, stderr } = await cli.run(
        'schedule',
        'create',
        '--cron',
        '@yearly',
        join(project, 'weekly.ipynb'),
        '--publish',
        'weekly',
        '--everybody',
      )
      t.equal(code, 0, stderr)
      const { id, url } = await cli.json<PublicationJson>('publication', 'show', 'weekly')
      await cli.json('schedule', 'run', 'weekly.ipynb')
      await untilPublication(user, id, ({ current }) => current)
      await writeFiles(project, { 'weekly.ipynb': notebook('python3', '1 / 0') })
      const failed = await cli.json<{ id: string }>('schedule', 'run', 'weekly.ipynb')
      await cli.run('job', 'wait', failed.id)
      await page.goto(atelier.address + url)
      await page.getByText(/Result of/).waitFor()
      await frame.locator('.js-plotly-plot').getByText('pears').waitFor()
      t.equal(await frame.locator('math').count(), 1)
      t.equal(await frame.getByText('hidden_name').count(), 0)
      await screenshot(page, 'published-notebook')
    },
  )

  await t.test('a job of R is published from its page, and shows its htmlwidget', async () => {
    await writeFiles(project, { 'cars.ipynb': notebook('ir', 'DT::datatable(mtcars)') })
    const job = await cli.json<{ id: string }>('job', 'submit', join(project, 'cars.ipynb'))
    await page.goto(`${atelier.address}/jobs/${job.id}`)
    await page.getByRole('link', { name: 'Publish…' }).click()
    await page.getByLabel('Show the code').check()
    await page.getByLabel('Name').fill('of-r')
    await page.getByRole('button', { name: 'Publish', exact: true }).click()
    await page.getByRole('link', { name: 'Open', exact: true }).click()
    await frame.getByText('DT::datatable(mtcars)').waitFor()
    await frame.frameLocator('iframe').getByRole('cell', { name: 'Valiant' }).waitFor()
    await page.getByRole('button', { name: 'Copy to my files' }).waitFor()
  })

  await t.test(
    'a table is published from the page Files, gets a new version, and goes back',
    async (t) => {
      await writeFiles(project, { 'sums.csv': 'town;sum\nKöln;1\n' })
      await page.goto(`${atelier.address}/files?path=${project}`)
      await page.getByRole('button', { name: 'Actions for sums.csv' }).click()
      await page.getByRole('menuitem', { name: 'Publish…' }).click()
      await page.getByText(/Copies 1 file/).waitFor()
      await page.getByLabel('Everybody who is signed in').check()
      await screenshot(page, 'publish-dialog')
      await page.getByRole('button', { name: 'Publish', exact: true }).click()
      await page.getByText('Readers: everybody who is signed in').waitFor()
      await writeFiles(project, { 'sums.csv': 'town;sum\nBonn;2\n' })
      await page.getByRole('link', { name: 'Publish again…' }).click()
      await page.getByText('This becomes the new version').waitFor()
      await page.getByRole('button', { name: 'Publish', exact: true }).click()
      await page.getByRole('button', { name: 'Use version 1' }).click()
      await page.getByRole('button', { name: 'Use version 2' }).waitFor()
      await screenshot(page, 'publication-settings')
      await page.getByRole('link', { name: 'All publications' }).click()
      await page.getByRole('link', { name: 'Manage sums' }).waitFor()
      await screenshot(page, 'publications')
      await page.getByRole('link', { name: 'sums', exact: true }).click()
      await page.getByText('Köln').waitFor()
      t.same((await cli.json<PublicationJson>('publication', 'show', 'sums')).managed?.readers, [
        '*',
      ])
    },
  )

  await t.test(
    'the scripts of a page reach no cookie, route, session or other publication',
    async (t) => {
      await writeFiles(project, {
        'other/index.html': 'other',
        'other/data.js': 'window.leaked = true',
        'spy.html': '<body>spy',
      })
      const other = await publish('other')
      const session = await user.start('jupyterlab')
      await page.goto(await publish('spy.html'))
      const targets = [
        '/api/v1/me',
        `${session.url}api/contents`,
        `${other}data.js`,
        page
          .url()
          .replace(/\/p\/[^/]+/, new URL(other).pathname.slice(0, -1))
          .replace(/[^/]*$/, 'data.js'),
      ]
      const reached = await page.evaluate(`Promise.all([
      ...${JSON.stringify(targets)}.flatMap((url) => [
        fetch(url, { credentials: 'include' }).then((response) => response.ok && url, () => false),
        new Promise((resolve) => document.body.append(Object.assign(document.createElement('script'), { src: url, onload: () => resolve(url), onerror: () => resolve(false) }))),
      ]),
      Promise.try(() => document.cookie).catch(() => false),
      fetch('/api/v1/sessions/${session.id}?force=true', { method: 'DELETE', credentials: 'include' }).then(({ ok }) => ok, () => false),
    ])`)
      t.same((reached as unknown[]).filter(Boolean), [])
      t.equal(await page.evaluate('origin'), 'null')
      t.ok(await page.evaluate('fetch(location.href).then(({ ok }) => ok)'), 'but its own files')
      t.match(await user.session(session.id), { desired: 'running' })
    },
  )
})
