import { readFile } from 'node:fs/promises'
import t from 'tap'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { untilStored, waitFor } from './kept-output.ts'
import { NotebookPage } from './notebook-page.ts'
import { startNotebookUser } from './notebook-user.ts'

const SLIDER = 'import ipywidgets; slider = ipywidgets.IntSlider(value=3); slider'
const PLOT = 'import plotly.graph_objects as go; go.Figure(go.Bar(y=[2, 3, 1]), {"height": 250})'
const MAP = 'import ipyleaflet as l; l.Map(layers=[l.Circle(radius=90000)], zoom=5)'
const MAP_PACKAGES = 'ipyleaflet jupyter_leaflet branca jinja2 markupsafe traittypes xyzservices'
const PROGRESS = 'from tqdm.auto import tqdm\nfor _ in tqdm(range(7)): pass'

const { user, browser, home, shell, write, writeNotebook } = await startNotebookUser(t)
const { page, screenshot } = browser
const notebook = new NotebookPage(page)
const lab = await user.start('jupyterlab')

t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

/** Moves the slider of SLIDER in the first cell to its end, and returns its value in the kernel, which the second cell prints. */
async function movedSlider(): Promise<string> {
  const output = notebook.output(0)
  await output.getByRole('slider').dragTo(output.locator('.widget-readout'))
  await output.getByText('100').waitFor()
  return until(async () => {
    const value = (await notebook.run(1)).trim()
    return value === '100' && value
  })
}

/** Installs an extension with this script into the personal environment. */
async function installExtension(name: string, script: string, more: object = {}): Promise<string> {
  const environment = (await shell('echo .virtualenvs/python3*')).trim()
  const folder = `${environment}/share/jupyter/labextensions/${name}`
  const jupyterlab = { _build: { load: 'main.js', extension: './extension' }, ...more }
  await write(`${folder}/package.json`, JSON.stringify({ name, version: '1.0.0', jupyterlab }))
  await write(`${folder}/main.js`, script)
  return folder
}

await t.test('a slider of a new user changes a value in the kernel', async (t) => {
  await writeNotebook('slider.ipynb', [SLIDER, 'print(slider.value)'])
  await notebook.open(user, lab, 'slider.ipynb')
  await notebook.run(0)
  t.equal(await movedSlider(), '100')
})

await t.test('a slider that appears while no tab is open works afterwards', async (t) => {
  const late = `print('begun')\n${waitFor('show')}\n${SLIDER}`
  await writeNotebook('late.ipynb', [late, 'print(slider.value)'])
  await notebook.open(user, lab, 'late.ipynb')
  await notebook.start(0)
  await notebook.output(0).getByText('begun').waitFor()
  await notebook.save()
  await page.goto('about:blank')
  await write('show', '')
  await untilStored(home, 'late.ipynb', 'IntSlider')
  await notebook.open(user, lab, 'late.ipynb')
  // ipywidgets polls for a model for 2 s, and misses one that arrives during its last pause. Plain JupyterLab has this race too.
  const missed = notebook.output(0).getByText('model not found')
  await notebook.output(0).getByRole('slider').or(missed).waitFor()
  if (await missed.isVisible()) await notebook.open(user, lab, 'late.ipynb')
  t.equal(await movedSlider(), '100')
})

await t.test('plotly and tqdm draw after their installation and a reload', async (t) => {
  await writeNotebook('plot.ipynb', ['%pip install -q --no-compile plotly tqdm', PROGRESS, PLOT])
  await notebook.open(user, lab, 'plot.ipynb')
  await notebook.run(0)
  await page.getByText('Reload the page to use jupyterlab-plotly.').waitFor()
  await screenshot(page, 'notebook-reload')
  const loaded = page.waitForEvent('load')
  await page.getByRole('button', { name: 'Save and reload' }).click()
  await loaded
  await notebook.run(1)
  await notebook.output(1).getByText('100%').waitFor()
  t.equal(await notebook.output(1).locator('.progress-bar-success').count(), 1)
  t.notMatch(await notebook.run(2), 'Error')
  const bars = notebook.output(2).locator('.jp-RenderedPlotly .barlayer .point')
  await bars.first().waitFor()
  t.equal(await bars.count(), 3)
  await screenshot(page, 'notebook-plot')
})

await t.test('"Export as HTML" and nbconvert work', async (t) => {
  await notebook.save()
  await page.getByRole('menuitem', { name: 'File' }).click()
  await page.getByText('Save and Export Notebook').click()
  await page.getByRole('menuitem', { name: 'HTML', exact: true }).click()
  const download = page.context().waitForEvent('download')
  await page.getByRole('dialog').getByRole('button', { name: 'Ok' }).click()
  const file = await download
  t.equal(file.suggestedFilename(), 'plot.html')
  t.match(await readFile(await file.path(), 'utf8'), 'plotly.graph_objects')

  await writeNotebook('where.ipynb', [
    'import tqdm; print(tqdm.__file__, get_ipython().kernel.parent.transport)',
  ])
  await writeNotebook('convert.ipynb', ['!jupyter nbconvert --execute --to html where.ipynb'])
  await notebook.open(user, lab, 'convert.ipynb')
  t.match(await notebook.run(0), /Writing \d+ bytes to where\.html/)
  t.match(
    await shell('cat where.html'),
    /\.virtualenvs\/\S+ ipc/,
    "with the user's packages, privately",
  )

  await write('convert.sh', 'jupyter nbconvert --execute --to markdown where.ipynb')
  const job = await user.request('POST', '/api/v1/jobs', { script: `${home}/convert.sh` })
  t.equal(job.status, 201)
  t.match(await until(() => shell('cat where.md 2>/dev/null || :')), '/.virtualenvs/', 'in a job')
})

await t.test('Jupyter Notebook has widgets, and the extensions of a project', async (t) => {
  const session = await user.start('jupyter-notebook')
  await shell('/usr/bin/python3 -m venv --without-pip maps/.venv')
  const install = `%pip install -q --no-compile --no-deps ${MAP_PACKAGES}`
  await writeNotebook('maps/map.ipynb', [SLIDER, 'print(slider.value)', MAP, install])
  await notebook.open(user, session, 'maps/map.ipynb')
  await notebook.run(3)
  await shell('test -d maps/.venv/share/jupyter/labextensions/jupyter-leaflet')
  await notebook.reload()
  await notebook.run(0)
  t.equal(await movedSlider(), '100')
  await notebook.run(2)
  await notebook.output(2).locator('.leaflet-overlay-pane path').waitFor()
  await screenshot(page, 'notebook-map')
})

await t.test('JupyterLab loads with broken extensions, and names them', async (t) => {
  const throws = await installExtension('throws', 'throw new Error("broken")')
  const forAll = '.local/share/jupyter/labextensions'
  await shell(`mkdir -p ${forAll} && mv ${throws} ${forAll}/`)
  await installExtension('needs-server', '', {
    discovery: { server: { base: { name: 'absent' } } },
  })
  await write(`${await installExtension('damaged', '')}/package.json`, '{')
  await write(`${await installExtension('bad-schema', '')}/schemas/bad-schema/plugin.json`, '{')
  await notebook.open(user, lab, 'slider.ipynb')
  await page.getByRole('button', { name: 'Details' }).click()
  const details = page.getByRole('dialog').filter({ hasText: 'Ignored settings and extensions' })
  const text = await details.innerText()
  await screenshot(page, 'notebook-ignored')
  t.match(text, /extension throws: It fails/)
  t.match(text, /extension needs-server in ~\/\.virtualenvs\/python3\.\d+: It needs absent in/)
  t.match(text, /extension damaged in .*: Its package\.json is damaged/)
  t.match(text, /extension bad-schema in .*: Its schemas\/bad-schema\/plugin\.json is damaged/)
  await details.getByRole('button', { name: 'Do not show again' }).click()
})

await t.test('if an extension hangs, the page offers to load without it', async (t) => {
  await installExtension(
    'hangs',
    '(window._JUPYTERLAB ??= {}).hangs = { init() {}, get: () => new Promise(() => {}) }',
  )
  await page.reload({ waitUntil: 'commit' })
  await page.getByRole('link', { name: 'Load without my extensions' }).click()
  await page.getByText('This session runs without your extensions.').waitFor()
  await screenshot(page, 'notebook-without-extensions')
  t.equal((await notebook.run(1)).trim(), '100')
})

await t.test('a personal environment from an older release borrows ipywidgets', async (t) => {
  await shell('rm -r .virtualenvs/*/lib/*/site-packages/ipywidgets*')
  const kernel = await startKernel(user, lab.url)
  t.equal(await kernel.run('import ipywidgets; print(ipywidgets.IntSlider(3).value)'), '3\n')
})
