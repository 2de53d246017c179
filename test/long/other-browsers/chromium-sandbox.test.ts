import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { trySandbox } from './sandbox.ts'

t.test("users' pages in Chromium", async (t) => {
  const { page } = await openBrowser(t)
  await trySandbox(t, {
    navigate: async (url) => void (await page.goto(url)),
    evaluate: async (expression) => JSON.stringify((await page.evaluate(expression)) ?? null),
  })
})
