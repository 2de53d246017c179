import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { BrowserContext, Page } from 'playwright-core'
import tap, { type Test } from 'tap'
import { type ApiUser, signIn } from '../fixtures/api.ts'
import { dataDirectory, startTestAtelier, type TestAtelier } from '../fixtures/atelier.ts'
import { openBrowser, type TestBrowser } from '../fixtures/browser.ts'
import { placePlainIde } from '../fixtures/sessions/plain-ide.ts'
import { until } from '../fixtures/until.ts'

/** An Atelier and a Chromium that several test files use. */
export interface SharedBrowser {
  readonly atelier: TestAtelier
  /** The administrator who is signed in to the browser. */
  readonly user: ApiUser
  readonly address: string
  readonly context: BrowserContext
  /** The page that all tests use. It still shows the last view of the previous test. */
  readonly page: Page
  readonly screenshot: TestBrowser['screenshot']
  /** Adds this text to the configuration until the test ends. */
  readonly configure: (text: string) => Promise<void>
  /** Replaces JupyterLab with this shell script until the test ends. The fake IDE is `stand-in` beside it. */
  readonly changeIde: (script: string) => Promise<void>
  /** Returns the console errors of Atelier's pages during the test. */
  readonly errors: () => readonly string[]
}

/** The profiles for all tests. Tests cannot change them, because a node reads profiles only when it starts. */
const PROFILES =
  '[profiles.small]\nmemory_mib = 1024\n[profiles.large]\ncpus = 8\n[profiles.huge]\n'

interface Shared {
  readonly atelier: TestAtelier
  readonly user: ApiUser
  readonly browser: TestBrowser
  readonly configFile: string
  readonly program: string
}

let shared: Promise<Shared> | undefined

/**
 * Returns the Atelier and the Chromium that the tests of this process share. JupyterLab is a fake that starts at once.
 * Tests use unique names for their sessions and jobs, and expect those of other tests.
 */
export async function sharedBrowser(t: Test): Promise<SharedBrowser> {
  shared ??= start()
  const { atelier, user, browser, configFile, program } = await shared
  const { context, page, ownErrors, screenshot } = browser
  const before = ownErrors.length
  const others = context.pages()
  t.teardown(async () => {
    if (!t.passing()) await browser.showFailure(t.name)
    for (const each of context.pages()) if (!others.includes(each)) await each.close()
    await page.unrouteAll({ behavior: 'ignoreErrors' })
    // Clears what pages remember, such as the last folder. Fails on error pages, which have no storage.
    await page.evaluate('localStorage.clear()').catch(() => undefined)
    await page.setViewportSize({ width: 1280, height: 800 })
  })
  const configure = async (text: string) => {
    const printed = atelier.output().length
    await writeFile(configFile, PROFILES + text)
    atelier.hangUp()
    await until(() => atelier.output().slice(printed).includes('configuration was reloaded'))
  }
  return {
    atelier,
    user,
    address: atelier.address,
    context,
    page,
    screenshot,
    async configure(text) {
      t.teardown(() => configure(''))
      await configure(text)
    },
    async changeIde(script) {
      const standIn = await readFile(program, 'utf8')
      t.teardown(() => writeFile(program, standIn))
      await writeFile(program, `#!/bin/sh\n${script}\n`)
    },
    errors: () => ownErrors.slice(before),
  }
}

async function start(): Promise<Shared> {
  const folder = await dataDirectory(tap)
  const configFile = join(folder, 'atelier.toml')
  await writeFile(configFile, PROFILES)
  const directory = join(folder, 'shared')
  await mkdir(directory)
  const ides = await placePlainIde(directory)
  const build = join(ides, 'jupyter')
  const bin = join(build, 'venv', 'bin')
  // Offers two Jupyter interfaces to choose from.
  for (const name of ['jupyter-notebook', 'stand-in']) {
    await copyFile(join(bin, 'jupyter-lab'), join(bin, name))
  }
  const versions = { jupyterlab: '0.0.0', 'jupyter-notebook': '0.0.0' }
  await writeFile(join(build, 'installed.json'), JSON.stringify({ recipe: 'fake', versions }))
  const settings = [`ides.directory="${ides}"`, 'ides.install=false']
  const atelier = await startTestAtelier(tap, settings, { configFile })
  const browser = await openBrowser(tap)
  const user = await signIn(atelier.signInLink)
  await browser.signIn(user)
  return { atelier, user, browser, configFile, program: join(bin, 'jupyter-lab') }
}

/** Opens another page of the UI without a reload, like the links of the UI. */
export async function goTo(page: Page, path: string): Promise<void> {
  await page.evaluate(`window.history.pushState(null, '', '${path}')`)
}
