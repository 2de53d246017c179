import { join } from 'node:path'
import t from 'tap'
import { makeHomeFiles } from '../../browser/home-files.ts'
import { sharedBrowser } from '../../browser/shared-browser.ts'
import { submit } from '../../fixtures/jobs/jobs.ts'

t.test("a job's page says why its webhook waits", async (t) => {
  const { page, user, address } = await sharedBrowser(t)
  const { folder } = await makeHomeFiles(t, user)
  const webhook = 'https://chat.invalid/hook'
  const { id } = await submit(user, { script: join(folder, 'hello.sh'), webhook })
  await page.goto(`${address}/jobs/${id}`)
  const fact = page.locator('dd', { hasText: webhook })
  await fact.getByText('The receiver').waitFor()
  t.match(await fact.textContent(), 'Waiting. The receiver is unreachable')
})
