import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { axeViolations, overflowOf } from '../../fixtures/clients/axe.ts'
import { startConfigurable } from '../../fixtures/configurable-atelier.ts'
import { placeEchoApp } from '../../fixtures/sessions/apps.ts'

const LOGO =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 20 10"><ellipse cx="10" cy="5" rx="9" ry="4" fill="gold"/></svg>'

t.test('a site with its own name, terms and 30 apps', async (t) => {
  const { atelier, user, configure } = await startConfigurable([])
  const folder = await dataDirectory(t)
  const command = `${await placeEchoApp(folder)} "$ATELIER_SOCKET"`
  const logo = join(folder, 'logo.svg')
  writeFileSync(logo, LOGO)
  const name = '<i>Physics</i> & Astronomy Workbench'
  const site = {
    name,
    logo_file: logo,
    colour: '#ffd700',
    help_url: 'https://it.example.org/',
    sign_in_text: '<b>Welcome</b>\nto all',
    terms: '<script>alert(1)</script>\nBe kind.',
  }
  const fields = [
    { name: 'data', type: 'file', label: 'Data set', required: true },
    { name: 'mode', type: 'choice', choices: ['fast', 'exact'] },
    { name: 'threads', type: 'number', label: 'Threads', max: 16, default: 4 },
  ]
  const apps = {
    ...Object.fromEntries(
      Array.from({ length: 28 }, (_, n) => [`app-${n}`, { title: `App ${n}`, command }]),
    ),
    broken: { title: 'Broken', command: 'echo No licence.; exit 3' },
    viewer: {
      title: 'Viewer',
      description: 'Shows spectra.',
      icon: logo,
      command,
      fields,
      least_memory_mib: 512,
    },
  }
  await configure(stringify({ site, apps }))
  const { page, screenshot, signIn } = await openBrowser(t)
  const dialog = page.getByRole('dialog', { name: 'New session' })
  const search = async (text: string) => {
    await page.goto(atelier.address)
    await page.getByRole('button', { name: 'New session' }).first().click()
    await dialog.getByRole('searchbox').fill(text)
  }
  const problemsOf = async (picture: string) => {
    const problems: unknown[] = []
    for (const [colorScheme, width] of [
      ['dark', 360],
      ['light', 1280],
    ] as const) {
      await page.emulateMedia({ colorScheme })
      await page.setViewportSize({ width, height: 800 })
      await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor()
      if ((await overflowOf(page)) > 0) problems.push(`wider than ${width}`)
      problems.push(...(await axeViolations(page)))
      await screenshot(page, `site-${picture}-${colorScheme}`)
    }
    return problems
  }

  await t.test('the sign-in page has its texts as text', async (t) => {
    await page.goto(`${atelier.address}/sign-in`)
    await page.getByRole('heading', { name: `Sign in to ${name}` }).waitFor()
    await page.getByText('<b>Welcome</b>').waitFor()
    t.equal(await page.getByRole('link', { name: 'Help' }).getAttribute('href'), site.help_url)
    t.strictSame(await problemsOf('sign-in'), [])
  })

  await t.test('the terms come first, and once', async (t) => {
    await signIn(user)
    await page.goto(atelier.address)
    await page.getByText('<script>alert(1)</script>').waitFor()
    t.equal(await page.title(), `Terms of use · ${name}`)
    t.strictSame(await problemsOf('terms'), [])
    await page.getByRole('button', { name: 'Accept and continue' }).click()
    await page.getByRole('button', { name: 'New session' }).first().waitFor()
  })

  await t.test('the dialog finds an app, checks its fields, and starts it', async (t) => {
    await search('spectra')
    t.equal(await dialog.getByRole('radio').count(), 1)
    await dialog.getByLabel('Threads').fill('17')
    await page.keyboard.press('Enter')
    await dialog.getByText('Threads must be at most 16.').waitFor()
    await dialog.getByText('Data set needs a value.').waitFor()
    t.strictSame(await problemsOf('fields'), [])
    await dialog.getByRole('textbox', { name: 'Data set' }).fill('~/data.csv')
    await dialog.getByLabel('mode').selectOption('exact')
    await dialog.getByLabel('Threads').fill('8')
    await page.keyboard.press('Enter')
    await page.waitForURL(/\/s\//)
    const { path: home } = await (
      await page.request.get(new URL('/api/v1/files?limit=1', page.url()).href)
    ).json()
    t.match(JSON.parse(await page.locator('pre').innerText()).variables, {
      ATELIER_FIELD_DATA: `${home}/data.csv`,
      ATELIER_FIELD_MODE: 'exact',
      ATELIER_FIELD_THREADS: '8',
    })
  })

  await t.test('an app that does not start shows its output', async () => {
    await search('broken')
    await page.keyboard.press('Enter')
    await page.getByText('It ended before it was ready').first().waitFor()
    await page.getByText('No licence.').first().waitFor()
    await screenshot(page, 'site-broken')
  })

  await t.test('the recent apps come first', async (t) => {
    await search('')
    const titles = [0, 1, 2].map((at) =>
      dialog.getByRole('radio').nth(at).getAttribute('aria-label'),
    )
    t.strictSame(await Promise.all(titles), ['Broken', 'Viewer', 'JupyterLab'])
    t.strictSame(await problemsOf('dialog'), [])
    await page.keyboard.press('Escape')
    await dialog.waitFor({ state: 'hidden' })
    t.strictSame(await problemsOf('home'), [])
  })
})
