import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import type { Test } from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { until } from '../../fixtures/until.ts'

/** Starts an Atelier whose sessions run as a new account with an empty home, and a browser in which its user is signed in. */
export async function rstudioUser(t: Test, settings: readonly string[] = []) {
  const account = await makeAccount(t)
  const configFile = join(await dataDirectory(t), 'atelier.toml')
  await writeFile(configFile, '')
  const all = [`launcher.user="${account.name}"`, ...settings]
  const atelier = await startTestAtelier(t, all, { configFile })
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  await browser.signIn(user)
  const path = (id: string) => `/api/v1/sessions/${id}`
  return {
    ...browser,
    account,
    atelier,
    user,
    /** Starts a session and opens it in a new tab. */
    start: async (more: object = {}) => {
      const session = await user.start('rstudio', 'Active', more)
      const rstudio = await RStudioPage.open(await browser.context.newPage(), user, session)
      const state = join(account.home, '.local/share/atelier/rstudio', session.id)
      return { session, rstudio, page: rstudio.page, state }
    },
    /** Stops a session, and returns the reason that its owner sees. */
    stop: async ({ id }: { id: string }, query = '') => {
      await user.request('DELETE', path(id) + query)
      return (await user.untilState(id, 'Stopped')).reason
    },
    startAgain: async ({ id }: { id: string }) => {
      await user.request('POST', `${path(id)}/restart`)
      return user.untilState(id, 'Active')
    },
    /** Writes files below the home directory. */
    write: async (files: Record<string, string>) => {
      for (const [name, text] of Object.entries(files)) {
        await mkdir(dirname(join(account.home, name)), { recursive: true })
        await writeFile(join(account.home, name), text)
      }
      await execa('chown', ['-R', `${account.uid}:${account.gid}`, account.home])
    },
    configure: async (text: string) => {
      const printed = atelier.output().length
      await writeFile(configFile, text)
      atelier.hangUp()
      await until(() => atelier.output().slice(printed).includes('configuration was reloaded'))
    },
  }
}

/** The IDEs with Atelier's own R, which install-newest-r.js installs. */
export const IDES_WITH_R = join(TEST_CACHE, 'ides-with-r')
