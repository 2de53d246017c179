import t from 'tap'
import { sharedBrowser } from '../shared-browser.ts'

t.test('a link to a repository says before the start what the server lacks', async (t) => {
  const { page, address } = await sharedBrowser(t)
  await page.goto(`${address}/hub/user-redirect/git-pull?repo=https://git.example.org/course`)
  await page.getByText('This server lacks nbgitpuller').waitFor()
  t.ok(await page.getByRole('button', { name: 'Clone and open' }).isDisabled())
})
