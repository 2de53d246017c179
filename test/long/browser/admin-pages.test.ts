import t from 'tap'
import { ADMIN_SCENES } from '../../browser/admin-scenes.ts'
import { checkScenes } from '../../browser/scene-check.ts'
import { mockResponses } from '../../browser/scenes.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'
import { mockUsers } from '../../browser/user-scenes.ts'

t.test('the administrator pages are accessible (WCAG 2.2 AA, checked by axe)', (t) =>
  checkScenes(t, ADMIN_SCENES),
)

t.test('an administrator sorts and filters 300 users and their usage by keyboard', async (t) => {
  const { page, address } = await sharedBrowser(t)
  await mockResponses(page, { more: mockUsers })
  const first = (name: string, row = 1) =>
    page.getByRole('row').nth(row).getByRole('link', { name })
  await page.goto(`${address}/admin/users`)
  await page.getByText('50 of 300 users').waitFor()
  await page.getByRole('button', { name: 'Sessions' }).press('Enter')
  await first('user250').waitFor()
  await page.getByRole('combobox', { name: 'Access' }).press('L')
  await first('user009').waitFor()
  await page.waitForURL(/\?access=locked&sort=-sessions$/)

  await page.getByRole('link', { name: 'Usage' }).press('Enter')
  await first('user299', 2).waitFor()
  await page.getByRole('button', { name: 'Session hours' }).press('Space')
  await first('user000', 2).waitFor()
  await page.getByRole('combobox', { name: 'By', exact: true }).press('ArrowDown')
  await page.getByRole('link', { name: 'genomics' }).press('Enter')
  await page.getByRole('button', { name: /only the group genomics/ }).waitFor()
  t.equal(
    await page.getByRole('link', { name: 'Download as CSV' }).getAttribute('href'),
    '/api/v1/usage?by=user&group=genomics&format=csv',
  )
})
