import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { rstudioUser } from './rstudio-user.ts'

const HOG = 'length(numeric(150e6) + 1)'

t.test('RStudio says why R was killed, and continues with more memory', async (t) => {
  const { user, start, screenshot } = await rstudioUser(t, [
    'profiles.small.memory_mib=1024',
    'profiles.large.memory_mib=3072',
  ])
  const { session, rstudio, page } = await start({ profile: 'small' })
  await rstudio.enter(HOG)
  await rstudio.message(/ran out of memory\. It reached its limit of 1 GiB/).waitFor()
  await screenshot(page, 'rstudio-out-of-memory')
  // RStudio may report the end of the previous R in a dialog of its own.
  const ok = page.getByRole('button', { name: 'OK', exact: true })
  await page.addLocatorHandler(ok, () => ok.click())
  await Promise.all([
    page.waitForEvent('load'),
    page.getByRole('button', { name: 'Continue' }).click(),
  ])
  await page.locator('#rstudio_console_input').waitFor()
  const status = await user.fetch(`${session.url}.atelier/status`)
  t.match(await status.json(), { busy: false }, 'the new R runs no command')

  await page.getByRole('button', { name: 'More memory…' }).click()
  await page.getByRole('button', { name: 'Start again with 3 GiB' }).click()
  await until(async () => (await user.session(session.id)).profile === 'large')
  await user.untilState(session.id, 'Active')
  await rstudio.untilReady()
  t.equal(await rstudio.value(`${HOG} > 0`), 'TRUE')
})
