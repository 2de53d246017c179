import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'

t.test('a link to a repository says before the start what the server lacks', async (t) => {
  const { address, signInLink } = await startTestAtelier(t)
  const browser = await openBrowser(t)
  const { page } = browser
  await browser.signIn(await signIn(signInLink))
  await page.goto(`${address}/hub/user-redirect/git-pull?repo=https://git.example.org/course`)
  await page.getByText('This server lacks nbgitpuller').waitFor()
  t.ok(await page.getByRole('button', { name: 'Clone and open' }).isDisabled())
})
