import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'

t.test(
  'a bin with 1,301 files shows the newest first, finds one, and is emptied whole',
  async (t) => {
    const { name, home, uid, gid } = await makeAccount(t)
    const atelier = await startTestAtelier(t, [`launcher.user="${name}"`])
    const user = await signIn(atelier.signInLink)
    const names = Array.from({ length: 1300 }, (_, n) => `data-${n}`)
    await execa('touch', [...names, 'thesis'], { cwd: home, uid, gid })
    for (const part of [names.slice(0, 650), names.slice(650), ['thesis']])
      await user.request('POST', '/api/v1/files/remove', {
        paths: part.map((each) => join(home, each)),
      })
    const { page, screenshot, signIn: signInBrowser } = await openBrowser(t)
    await signInBrowser(user)
    await page.goto(`${atelier.address}/files`)
    await page.getByRole('button', { name: 'Bin' }).click()
    const dialog = page.getByRole('dialog')
    t.match(await dialog.getByRole('listitem').first().textContent(), /^thesis/)
    await dialog.getByRole('button', { name: 'Older' }).press('Enter')
    const complete = () => dialog.getByText('101 to 200 of 1301').waitFor()
    await checkPage(t, { screenshot, page, name: 'large-bin', complete })
    await dialog.getByLabel('Search the bin').fill('data-1299')
    await dialog.getByText('1 to 1 of 1').waitFor()
    await execa('touch', ['data-1299'], { cwd: home, uid, gid })
    await dialog.getByRole('button', { name: 'Restore data-1299' }).click()
    await dialog.getByText('This name is taken there.').waitFor()
    await screenshot(page, 'bin-name-taken')
    await dialog.getByRole('button', { name: 'Keep both' }).click()
    await page.getByText(`Restored as ${home}/data-1299 (2)`).waitFor()
    await dialog.getByLabel('Search the bin').clear()
    await dialog.getByRole('button', { name: 'Empty bin…' }).click()
    await dialog.getByText('Delete 1300 files and folders for good?').waitFor()
    await dialog.getByRole('button', { name: 'Delete for good' }).click()
    await dialog.getByText('The bin is empty.').waitFor()
    t.strictSame(readdirSync(join(home, '.local/share/Trash/files')), [])
  },
)
