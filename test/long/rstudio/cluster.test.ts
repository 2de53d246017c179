import t from 'tap'
import { HPC, startSlurmNodes } from '../slurm/slurm-nodes.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { RStudioPage } from '../../fixtures/sessions/rstudio-page.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'

t.test('RStudio in a cluster', async (t) => {
  const { one, two, user } = await startSlurmNodes(t)
  const { page, signIn, screenshot } = await openBrowser(t)
  await signIn(user)

  await t.test('works through a second node while its own node is killed', async (t) => {
    const session = await user.start('rstudio', 'Active', { node: two.name })
    const rstudio = await RStudioPage.open(page, user, session)
    await rstudio.value('x <- 42')
    await two.kill()
    await rstudio.message(/Reconnecting…|is lost/).waitFor()
    await rstudio.enter('x <- x + 1')
    await two.start()
    t.equal(await rstudio.value('x'), '43', 'R has run the input exactly once')
    await endSession(user, session)
  })

  await t.test('runs on Slurm, warns of the time limit, and keeps its variables', async (t) => {
    const wanted = { cluster: HPC, node: two.name, options: { timeLimitSeconds: 1200 } }
    const session = await user.start('rstudio', 'Active', wanted)
    const rstudio = await RStudioPage.open(page, user.at(one.address), session)
    await rstudio.message('because it reaches its time limit').waitFor()
    await screenshot(page, 'rstudio-slurm')
    await page.getByRole('button', { name: 'Close', exact: true }).click()
    const job = await rstudio.value('x <- 44; Sys.getenv("SLURM_JOB_ID")')
    t.match(job, /^\d+$/)
    t.equal(await rstudio.value('nchar("ö")'), '1')
    t.match(await rstudio.inTerminal('atelier session list'), session.id)
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    t.equal((await user.untilState(session.id, 'Stopped')).reason, 'Stopped by its owner.')
    await page.getByRole('button', { name: 'Start again' }).click()
    t.equal(await rstudio.value('x'), '44')
    t.not(await rstudio.value('Sys.getenv("SLURM_JOB_ID")'), job)
    await endSession(user, session)
  })
})
