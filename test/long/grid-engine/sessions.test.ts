import { readFileSync } from 'node:fs'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { echoOf, placeEchoApp } from '../../fixtures/sessions/apps.ts'
import { stopsWaitingSessions } from '../../fixtures/sessions/stop-waiting.ts'
import { until } from '../../fixtures/until.ts'
import { openNotebook, runCell } from '../slurm/notebook.ts'
import { startGridEngine } from './fixtures/grid-engine.ts'

t.test('sessions and jobs on Grid Engine', async (t) => {
  const account = await makeAccount(t)
  const grid = await startGridEngine(t)
  const echo = await placeEchoApp(await dataDirectory(t))
  const atelier = await startTestAtelier(t, [
    `apps.notes={ command = '${echo} $ATELIER_PORT', clusters = ["Grid"] }`,
    `launcher.user="${account.name}"`,
    `launcher.clusters.Grid={ type = "grid-engine", config_file = "${grid.configFile}" }`,
  ])
  const signedIn = await signIn(atelier.signInLink)
  // A new node listens on another port.
  const user = () => signedIn.at(atelier.address)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const browser = await openBrowser(t)
  const { page, screenshot } = browser
  await browser.signIn(signedIn)
  const queued = () => grid.run('qstat', '-u', account.name)

  /** Returns the id of the plugin's process, which is a child of the Launcher. */
  async function pluginPid(): Promise<number> {
    const launcher = await atelier.pid('launcher')
    const children = readFileSync(`/proc/${launcher}/task/${launcher}/children`, 'utf8').split(' ')
    const isPlugin = (pid: string) =>
      pid !== '' && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('\0grid-engine\0')
    return Number(children.find(isPlugin))
  }

  await t.test('an app of the site runs as a job', async (t) => {
    const { id, url } = await user().start('notes')
    t.match((await echoOf(user(), url)).variables['JOB_ID'], /^\d+$/)
    await user().request('DELETE', `/api/v1/sessions/${id}`)
    await user().untilState(id, 'Stopped')
    await user().request('DELETE', `/api/v1/sessions/${id}`)
  })

  await t.test('JupyterLab runs a cell with the resources that the user has chosen', async () => {
    await page.goto(atelier.address)
    await page.getByRole('button', { name: 'New session' }).first().click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Cluster').selectOption('Grid')
    await dialog.getByLabel('Partition').selectOption('short.q')
    await dialog.getByLabel('Processors').fill('2')
    await dialog.getByLabel('Memory in GiB').fill('0.5')
    await screenshot(page, 'grid-engine-dialog')
    await dialog.getByRole('button', { name: 'Start session' }).click()
    await page.waitForURL(/\/s\/[a-z0-9]+\//)
    await openNotebook(page, page.url().replace(/(\/s\/\w+\/).*/, '$1'))
    const code = 'from os import environ as e; kept = 6 * 7; print(kept, e["QUEUE"], e["NSLOTS"])'
    await runCell(page, code, /^42 short\.q 2$/m)
  })
  const [, id = ''] = /\/s\/(\w+)\//.exec(page.url()) ?? []
  const held = await scripts.held('held.sh', 100)
  const job = await submit(user(), { script: held, cluster: 'Grid' })
  await untilJob(user(), job.id, { state: 'Running' })

  await t.test('it survives kill -9 of the plugin, the Launcher and the node', async (t) => {
    process.kill(await pluginPid(), 'SIGKILL')
    await runCell(page, 'print(kept + 1)', /^43$/m)
    await atelier.kill('launcher')
    await runCell(page, 'print(kept + 2)', /^44$/m)
    await atelier.kill('node')
    await runCell(page, 'print(kept + 3)', /^45$/m)
    await screenshot(page, 'grid-engine-notebook')
    t.match(await user().session(id), { state: 'Active', cluster: 'Grid' })
  })

  await t.test('so does a job, whose exit code 100 leaves nothing in the queue', async (t) => {
    await scripts.release(held)
    t.match(await untilJob(user(), job.id, { state: 'Finished' }), { exitCode: 100 })
    t.equal(await scripts.runs(held), 1)
    await page.goto(atelier.address)
    await page.getByText(/^Time limit: ends in \d+ minutes$/).waitFor()
    await user().request('DELETE', `/api/v1/sessions/${id}`)
    await user().untilState(id, 'Stopped')
    await until(async () => (await queued()) === '')
  })

  await t.test('a session that waits can be stopped', async (t) => {
    await grid.run('qmod', '-d', '*')
    await stopsWaitingSessions(t, user(), { cluster: 'Grid' })
    t.equal(await queued(), '')
  })
})
