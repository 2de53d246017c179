import { cp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { PublicationJson } from '../../../src/api/publications/publication-json.ts'
import { killJobs } from '../../fixtures/atelier.ts'
import { untilPublication, writeFiles } from '../../fixtures/publications.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { startPublishing } from './publishing-user.ts'

/** The folder of each framework's app, and what its owner adds to `atelier publish`. */
const APPS: Readonly<
  Record<string, readonly [source: string, file?: string, ...options: string[]]>
> = {
  'shiny-r': ['../browser/apps/shiny'],
  'shiny-python': ['apps/shiny-python'],
  streamlit: ['../browser/apps/streamlit', 'app.py'],
  dash: ['../browser/apps/dash'],
  panel: ['apps/panel'],
  voila: ['apps/voila', 'app.ipynb', '--framework', 'voila'],
  gradio: ['../browser/apps/gradio'],
}

t.test('apps of real frameworks', async (t) => {
  const { project, atelier, user, cli, publish, context, screenshot } = await startPublishing(t, [
    'sessions.published_sleep_seconds=60',
  ])
  const show = (name: string) => cli.json<PublicationJson>('publication', 'show', name)
  const untilAsleep = (id: string) =>
    untilPublication(user, id, ({ managed }) => managed?.state === 'asleep')

  for (const [framework, [source, file = '', ...options]] of Object.entries(APPS))
    await t.test(`a visit wakes ${framework}, with the Python of its folder`, async (t) => {
      await cp(new URL(source, import.meta.url), join(project, framework), { recursive: true })
      const address = await publish(join(framework, file), ...options)
      const { id, current, managed } = await show(framework)
      t.equal(current?.app?.framework, framework)
      await user.request('DELETE', `/api/v1/sessions/${managed?.session}`)
      await untilAsleep(id)
      const page = await context.newPage()
      await page.goto(address)
      const told = (text: RegExp) =>
        framework === 'gradio'
          ? until(async () => text.test(await page.getByLabel('Told').inputValue()))
          : page.getByText(text).waitFor()
      await told(/^waiting$/)
      await page.getByRole('button', { name: 'Go', exact: true }).click()
      await told(/ works$/)
      t.match(page.url(), new RegExp(`^http://${id}--app\\.localhost:`))
      await screenshot(page, `published-${framework}`)
      await page.close()
    })

  await t.test('a Streamlit script that fails does not take over', async (t) => {
    const text = await readFile(join(project, 'streamlit/app.py'), 'utf8')
    await writeFiles(project, { 'streamlit/app.py': `${text}import no_such_package\n` })
    await t.rejects(publish('streamlit/app.py'), /no_such_package[^]*Readers keep version 1/)
  })

  await t.test('an app that nobody uses falls asleep', async (t) => {
    await until(
      async () => (await show('shiny-r')).managed?.state === 'asleep',
      WAIT_LIMIT_MS + 120_000,
    )
    t.equal((await show('shiny-r')).managed?.crash, null)
  })

  await t.test('an app is back after a reboot, as it was published', async (t) => {
    const { url } = await show('streamlit')
    const page = await context.newPage()
    await page.goto(atelier.address + url)
    await page.getByText('waiting').waitFor()
    await page.goto('about:blank')
    await atelier.stop()
    await killJobs(atelier.directory)
    await atelier.restart()
    await page.goto(atelier.address + url)
    await page.getByText('waiting').waitFor()
    t.equal(await page.getByText('no_such_package').count(), 0)
  })
})
