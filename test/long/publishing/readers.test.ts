import { join } from 'node:path'
import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { startReaderSite } from '../../fixtures/identity/reader-site.ts'
import { publish, writeFiles } from '../../fixtures/publications.ts'

t.test('a person who only reads lands on the publications, and opens one', async (t) => {
  const { address, ann, name, owner, reader } = await startReaderSite(t)
  await writeFiles(ann.home, { 'sums.csv': 'town,sum\nBonn,2\n' }, ann)
  await publish(owner, { path: join(ann.home, 'sums.csv'), readers: ['@finance'] })
  const { page, signIn } = await openBrowser(t)
  await signIn(reader)
  await page.goto(address)
  await page.getByRole('link', { name: 'sums' }).click()
  await page.getByText('Bonn').waitFor()
  await page.getByRole('button', { name: `${name}: menu` }).click()
  await page.getByRole('menuitem', { name: 'Sign out', exact: true }).waitFor()
  t.equal(await page.getByRole('menuitem', { name: 'API tokens' }).count(), 0)
  t.equal(await page.getByRole('alert').count(), 0)
})
