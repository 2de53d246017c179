import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { meteredLine } from './metered-line.ts'

t.test('a further RStudio loads its program from the cache', async (t) => {
  const atelier = await startTestAtelier(t)
  const line = await meteredLine(t, atelier.address)
  const user = (await signIn(atelier.signInLink)).at(line.address)
  const browser = await openBrowser(t)
  await browser.signIn(user)
  const { body: list } = await user.request<string[]>('GET', '/ide-files/start/rstudio')
  const visit = async () => {
    await browser.page.goto('about:blank')
    const session = await user.start('rstudio')
    line.take()
    await RStudioPage.open(browser.page, user, session)
    return line.take()
  }

  const first = await visit()
  t.ok(list.length > 0)
  t.strictSame(
    list.filter((path) => !first.paths.includes(path)),
    [],
    'the listed files are needed',
  )
  const { bytes } = await visit()
  t.ok(bytes < first.bytes / 4, `${bytes} bytes after ${first.bytes}`)
  await browser.screenshot(browser.page, 'static-rstudio')
})
