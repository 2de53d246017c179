import { statSync } from 'node:fs'
import { chmod, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { makeHomeFiles } from '../../browser/home-files.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'

const GIB = 2 ** 30
const WARNING = 'You use 93 % of your disk quota.'

t.test("the quota of the site's program shows on the pages and in the IDEs", async (t) => {
  const programs = await dataDirectory(t)
  await chmod(programs, 0o755)
  const program = join(programs, 'quota')
  const use = (gib: number) =>
    writeFile(program, `#!/bin/sh\necho ${gib * GIB} ${100 * GIB}\n`, { mode: 0o755 })
  await use(93)
  const teams = join(programs, 'teams')
  await mkdir(teams)
  const atelier = await startTestAtelier(t, [
    `disks.quota_program="${program}"`,
    `teams.directory="${teams}"`,
  ])
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  const { page, screenshot } = browser
  await browser.signIn(user)
  const check = (name: string, text: string) =>
    checkPage(t, { page, screenshot, name, complete: () => page.getByText(text).first().waitFor() })

  await page.goto(atelier.address)
  await check('disk-home', WARNING)
  await page.goto(`${atelier.address}/files`)
  await check('disk-files', 'Home directory: 93 of 100 GiB used')

  const { folder, name } = await makeHomeFiles(t, user)
  await mkdir(join(folder, 'data'))
  await writeFile(join(folder, 'data/large.csv'), Buffer.alloc(2 ** 26, 1))
  await page.getByRole('button', { name: 'What takes the space' }).first().click()
  await check('disk-largest', `${name}/data/large.csv`)

  await page.goto(`${atelier.address}/admin`)
  await page.getByRole('region', { name: 'Most disk space' }).getByText('93 of 100 GiB').waitFor()
  await check('disk-dashboard', 'Fullest file systems')
  const rows = page.getByRole('region', { name: 'Fullest file systems' }).getByRole('listitem')
  await rows.getByText('(team folders)').waitFor()
  const disks = new Set([teams, folder].map((each) => statSync(each).dev))
  t.equal(await rows.count(), disks.size, 'each disk has one row')

  for (const ide of ['jupyterlab', 'vscode']) {
    await page.goto(atelier.address + (await user.start(ide)).url)
    await page.getByText(WARNING).first().waitFor()
    t.pass(`${ide} warns`)
  }

  await page.goto(`${atelier.address}/files`)
  await use(40)
  await page.getByText('Home directory: 40 of 100 GiB used').waitFor()
  t.equal(await page.getByText(WARNING).count(), 0, 'the warning ends after a clean-up')
})
