import { join } from 'node:path'
import t from 'tap'
import { makeHomeFiles } from '../../browser/home-files.ts'
import { goTo, sharedBrowser } from '../../browser/shared-browser.ts'

t.test('a user runs a script on a schedule', async (t) => {
  const { page, user, address, screenshot, errors } = await sharedBrowser(t)
  const dialog = page.getByRole('dialog')
  const row = page.getByRole('row', { name: 'hello.sh', exact: true })
  const files = await makeHomeFiles(t, user)

  await t.test('creates a schedule and sees when it will run', async () => {
    await page.goto(`${address}/schedules`)
    await page.getByRole('heading', { name: 'Run a job on a schedule' }).waitFor()
    await page.getByRole('button', { name: 'New schedule' }).click()
    await dialog
      .getByRole('textbox', { name: 'Script or notebook' })
      .fill(join(files.folder, 'hello.sh'))
    await dialog.getByRole('textbox', { name: 'Arguments' }).fill('tick')
    await dialog.getByLabel('How often').selectOption('weekdays')
    await dialog.getByText(/^At 0?6:00( AM)?, Monday through Friday/).waitFor()
    await dialog.getByLabel('How often').selectOption('custom')
    await dialog.getByLabel('Cron expression').fill('* * *')
    await dialog.getByText('Enter five fields').waitFor()
    await dialog.getByLabel('Cron expression').fill('* * * * *')
    await dialog.getByText('Every minute').waitFor()
    await screenshot(page, 'schedules-new')
    await dialog.getByRole('button', { name: 'Create schedule' }).click()
    await row.waitFor()
    await screenshot(page, 'schedules-made')
  })

  await t.test('runs the job now and sees its output', async () => {
    await page.getByRole('button', { name: 'Run now: hello.sh' }).click()
    await page.waitForURL(/\/jobs\/[^/?]+$/)
    await page.getByText('hello tick').waitFor()
  })

  await t.test('finds the scheduled runs', async () => {
    await goTo(page, '/schedules')
    await page.getByRole('button', { name: 'More actions for hello.sh' }).click()
    await page.getByRole('menuitem', { name: 'Show runs' }).click()
    await page.getByText('Runs of the schedule “hello.sh”').waitFor()
    await row.nth(1).getByText('Finished', { exact: true }).waitFor()
    await screenshot(page, 'schedules-runs')
  })

  await t.test('turns off, edits and deletes the schedule', async (t) => {
    await goTo(page, '/schedules')
    const on = page.getByRole('switch', { name: 'hello.sh is on' })
    await on.waitFor({ state: 'attached' })
    await on.press('Space')
    await row.getByText('Off').waitFor()
    await page.getByRole('button', { name: 'More actions for hello.sh' }).click()
    await page.getByRole('menuitem', { name: 'Edit…' }).click()
    await dialog.getByLabel('Name of the schedule').fill('greetings')
    await dialog.getByLabel('How often').selectOption('hourly')
    await dialog.getByRole('combobox', { name: 'Time zone' }).fill('new york')
    await dialog.getByText('in America/New_York').waitFor()
    await page.keyboard.press('Tab')
    await dialog.getByText('Name, environment').click()
    await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill('greeting')
    await dialog.getByRole('textbox', { name: 'Arguments' }).fill('changed')
    await screenshot(page, 'schedules-edit')
    await dialog.getByRole('button', { name: 'Save' }).click()
    const changed = page.getByRole('row', { name: 'greetings' })
    await changed.getByText('Every hour').waitFor()
    await page.getByRole('button', { name: 'Run now: greetings' }).click()
    await page.waitForURL(/\/jobs\/[^/?]+$/)
    await page.getByText('hello changed').waitFor()
    await page.getByRole('heading', { name: 'greeting', exact: true }).waitFor()
    await goTo(page, '/schedules')
    await page.getByRole('button', { name: 'More actions for greetings' }).click()
    await page.getByRole('menuitem', { name: 'Delete…' }).click()
    await dialog.getByRole('button', { name: 'Delete' }).click()
    await page.getByRole('heading', { name: 'Run a job on a schedule' }).waitFor()
    t.equal(await page.getByRole('table').count(), 0)
  })

  t.same(errors(), [])
})
