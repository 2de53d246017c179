import { chmod, cp, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'
import { until } from '../../fixtures/until.ts'

/** Nothing may request this address. The test answers in its place, so that no request leaves the browser. */
const ELSEWHERE = 'https://elsewhere.invalid'

const output = (data: object) => ({
  cell_type: 'code',
  execution_count: 1,
  source: 'for n in range(3): show("x", n)  # draw',
  outputs: [{ output_type: 'display_data', data }],
})
const NOTEBOOK = {
  nbformat: 4,
  cells: [
    {
      cell_type: 'markdown',
      source: `# Report\nThe model is $y = a*x_1 + b*x_2$ and $$\\sum_{i=1}^n x_i$$\n\n<div class="alert">Note</div>\n\n![own plot](plot.svg) ![](${ELSEWHERE}/a.png) $\\unknown$`,
    },
    output({
      'text/html':
        '<style scoped>h1 { display: none }</style><table border="1" class="dataframe"><thead><tr><th></th><th colspan="2">mean</th></tr></thead>\n<tbody><tr><th>0</th><td>42</td><td>43</td></tr></tbody></table>',
      'text/plain': '<pandas.io.formats.style.Styler>',
    }),
    output({ 'application/vnd.plotly.v1+json': {} }),
    output({ 'text/markdown': '**AUC 0.91**', 'text/plain': '<Markdown object>' }),
    output({ 'text/latex': '$\\displaystyle \\frac{1}{2}$' }),
    output({
      'text/html': `<script>alert(1)</script><iframe src="${ELSEWHERE}"></iframe><link rel="stylesheet" href="${ELSEWHERE}/a.css"><p style="position: fixed; background: url(${ELSEWHERE}/b.png)" onclick="alert(1)"><a href="javascript:alert(1)">inert</a></p>`,
    }),
  ],
}

t.test('the page Files shows tables, notebooks and code', async (t) => {
  const { page, address, user, screenshot, errors } = await sharedBrowser(t)
  const home = (await user.request<{ path: string }>('GET', '/api/v1/files?limit=1')).body.path
  const folder = await mkdtemp(join(home, 'file-views-'))
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  await cp(new URL('../../web/files/samples', import.meta.url), folder, { recursive: true })
  await chmod(folder, 0o755)
  const requests: string[] = []
  page.on('request', (request) => requests.push(request.url()))
  await page.route(`${ELSEWHERE}/**`, (route) => route.abort())
  const open = async (name: string, content?: string | Buffer) => {
    if (content !== undefined) await writeFile(join(folder, name), content)
    await page.goto(`${address}/files/view?path=${encodeURIComponent(join(folder, name))}`)
  }
  const cell = (name: string) => page.getByRole('cell', { name, exact: true }).waitFor()
  const field = (name: string) => page.getByRole('combobox', { name })

  await t.test('users see and change how a text is read as a table', async (t) => {
    await open('towns.csv', Buffer.from('Towns\n\nmiasto;x\n\xa3\xf3d\x9f;1,5\n', 'latin1'))
    await cell('1,5')
    await page.getByText('so the page assumes Windows-1252').waitFor()
    t.equal(await field('Separator').inputValue(), ';')
    t.equal(await page.getByRole('region', { name: 'Lines above the table' }).innerText(), 'Towns')
    await checkPage(t, { screenshot, page, name: 'view-csv', complete: () => cell('1,5') })
    await field('Encoding').selectOption('windows-1250')
    await cell('Łódź')
    await field('Headings').selectOption('None')
    await cell('miasto')
    await field('Separator').focus()
    await page.keyboard.press('c')
    await cell('Łódź;1')
    await field('Show as').selectOption('Raw text')
    await page.getByRole('region', { name: 'Text of towns.csv' }).getByText('Łódź;1,5').waitFor()
    t.strictSame(
      requests.filter((url) => /parquet|workbook|formula|highlight/.test(url)),
      [],
      'other viewers are not loaded',
    )
  })

  await t.test('a value at the size limit is left out', async (t) => {
    const rows = `text,n\n${'x'.repeat(2 ** 20 - 14)},1\na,123456\n`
    await open('large.csv', rows)
    await page.getByText('the first 1 row and 2 columns').waitFor()
    await page.getByText(/… and [\d,]+ more characters/).waitFor()
    t.equal(await page.getByRole('cell').count(), 2)
  })

  await t.test('workbooks have sheets, and Parquet files exact values', async (t) => {
    await open('openpyxl.xlsx')
    await cell('2024-02-29 12:34:56')
    await checkPage(t, {
      screenshot,
      page,
      name: 'view-xlsx',
      looks: 'brief',
      complete: () => cell('TRUE'),
    })
    await field('Sheet').selectOption('Notes (hidden)')
    await page.getByText('0 rows and 0 columns.').waitFor()
    await open('formats.xlsx')
    await cell('01234')
    await open('periods.parquet')
    await page.getByText('period(Q-MAR)').waitFor()
    await open('zstd.parquet')
    const complete = () => cell('12345678901234567890.10')
    await checkPage(t, { screenshot, page, name: 'view-parquet', complete })
    await open('text.parquet', 'a,b\n')
    await page.getByRole('alert').getByText('does not end like a Parquet file').waitFor()
  })

  await t.test('notebooks have formulas and tables, and nothing in them acts', async (t) => {
    await writeFile(
      join(folder, 'plot.svg'),
      '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40"><circle cx="20" cy="20" r="15"/></svg>',
    )
    await open('report.ipynb', JSON.stringify(NOTEBOOK))
    await cell('42')
    await page.locator('strong', { hasText: 'AUC 0.91' }).waitFor()
    await page.locator('.hljs-keyword').first().waitFor()
    await until(async () => (await page.locator('math').count()) === 3)
    t.equal(await page.locator('math mrow').first().textContent(), 'y=a∗x1+b∗x2')
    const picture = page.getByRole('img', { name: 'own plot' })
    await until(() => picture.evaluate((image) => Reflect.get(image, 'naturalWidth') === 40))
    t.strictSame(
      await page.getByRole('note').allInnerTexts(),
      [
        `the picture ${ELSEWHERE}/a.png`,
        'the typeset form of this formula',
        'a Plotly figure',
        'a script, an embedded page',
      ].map((what) => `Not shown here: ${what}`),
    )
    t.equal(
      await page.getByText('inert').evaluate((element) => Reflect.get(element, 'outerHTML')),
      '<p>inert</p>',
    )
    const complete = () => page.getByRole('heading', { level: 1 }).waitFor()
    await checkPage(t, { screenshot, page, name: 'view-notebook', complete })
  })

  await t.test('a long notebook appears step by step, and all of it can be reached', async (t) => {
    const table = (name: string) =>
      output({ 'text/html': `<table>${`<tr><td>${name}</td></tr>`.repeat(30)}</table>` })
    const tables = (length: number) => Array.from({ length }, (_, index) => table(`t${index + 1}`))
    const show = async (name: string, cells: readonly object[]) => {
      await open(name, JSON.stringify({ nbformat: 4, cells }))
      await page.locator('td').first().waitFor()
      return page.locator('table').count()
    }
    const hasTable = async (name: string) =>
      (await page.locator(`td:text-is("${name}")`).count()) > 0
    const more = page.getByRole('button', { name: 'Show more' })

    const first = await show('long.ipynb', tables(1000))
    t.ok(first < 50, `${first} tables at first`)
    const complete = () => more.waitFor()
    await checkPage(t, { screenshot, page, name: 'view-long-notebook', complete })
    t.equal(await show('shorter.ipynb', tables(100)), first, 'as many as of a shorter notebook')
    await until(async () => {
      await page.keyboard.press('End')
      return hasTable('t100')
    })
    t.equal(await more.count(), 0, 'scrolling reaches the end')

    const outputs = tables(100).flatMap((cell) => cell.outputs)
    const drawn = await show('one-cell.ipynb', [{ ...table(''), outputs }])
    t.ok(drawn < 100, 'the outputs of one cell appear step by step too')
    await more.press('Enter')
    await page.keyboard.press('Tab')
    t.equal(
      await page.locator(':focus td').first().textContent(),
      `t${drawn + 1}`,
      'the keyboard continues at the first new table',
    )
    await page.getByRole('button', { name: 'Show all' }).click()
    await until(() => hasTable('t100'))
    t.equal(await page.locator('table').count(), 100)
  })

  await t.test('code is highlighted', async (t) => {
    await open('write-samples.py')
    const complete = () => page.locator('.hljs-keyword', { hasText: 'from' }).first().waitFor()
    await checkPage(t, { screenshot, page, name: 'view-code', complete })
  })

  t.strictSame(
    requests.filter((url) => !url.startsWith(address)),
    [],
  )
  // Chromium reports the attribute onclick while DOMPurify parses it, before it is removed.
  t.strictSame(
    errors().filter((error) => !error.includes('inline event handler')),
    [],
  )
})
