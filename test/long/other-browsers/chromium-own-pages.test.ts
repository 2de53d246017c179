import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'
import { requestExpression, tryOwnPages } from './own-pages.ts'

const HOST = 'workbench.test'

t.test('rights in Chromium', async (t) => {
  const { page, signIn } = await openBrowser(t, { hosts: { [HOST]: '127.0.0.1' } })

  await tryOwnPages(t, {
    navigate: async (url) => void (await page.goto(url)),
    evaluate: async (expression) => JSON.stringify((await page.evaluate(expression)) ?? null),
  })

  await t.test('on plain HTTP at another host, all pages have all rights', async (t) => {
    const { user } = await sharedAtelier()
    const plain = user.at(`http://${HOST}:${new URL(user.address).port}`)
    await signIn(plain)
    await page.goto(`${plain.address}/tokens`)
    await page.getByRole('button', { name: 'New token' }).click()
    await page.getByLabel('Name').fill('plain')
    await page.getByRole('button', { name: 'Create token' }).click()
    await page.getByText('curl -H').first().waitFor()
    t.match(await page.evaluate(requestExpression('/users')), /^200/)
  })
})
