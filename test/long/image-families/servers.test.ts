import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import {
  allowLoopbackRegistries,
  imageCommand,
  nodeCommand,
  startRegistry,
} from '../images/image-site.ts'
import { FAMILIES, layoutOf } from './families.ts'
import { spendFirstDay, startUser } from './first-day.ts'
import { linkIdes } from './linked-ides.ts'

await allowLoopbackRegistries(t)
const registry = await startRegistry(t)
const { bench, node } = await startUser(t, { ides: { directory: linkIdes(t) } })
const { user } = bench

for (const family of FAMILIES) {
  await t.test(`a first day in ${family.name}, with linked IDEs`, async (t) => {
    const { source } = await registry.push(layoutOf(family), `${family.name}:1`)
    t.match(await imageCommand(node, 'add', family.name, source), { code: 0 })
    const choice = { options: { image: family.name } }
    await spendFirstDay(t, family, { bench, choice, lendsJupyter: true })
  })
}

await t.test("RStudio in rocker has the user's packages first, and installs more", async (t) => {
  const session = await user.start('rstudio', 'Active', { options: { image: 'rocker' } })
  const browser = await openBrowser(t)
  await browser.signIn(user)
  const rstudio = await RStudioPage.open(browser.page, user, session)
  t.equal(await rstudio.value('format(packageVersion("greeting"))'), '2.0')
  const install =
    '{ remove.packages("newcomer"); install.packages("newcomer"); find.package("newcomer") }'
  t.match(await rstudio.value(install), '/images/rocker/R/')
})

await t.test('VS Code starts in an image with linked IDEs', async (t) => {
  const { url } = await user.start('vscode', 'Active', { options: { image: 'pytorch' } })
  t.match(await (await user.fetch(url, { redirect: 'follow' })).text(), /workbench/)
  t.match((await nodeCommand(node, 'session', 'list')).stdout, / IMAGE .*vscode .* pytorch\b/s)
})
