import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { stopsWaitingSessions } from '../../fixtures/sessions/stop-waiting.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { until } from '../../fixtures/until.ts'

t.test('a user chooses where a session runs, and with which resources', async (t) => {
  const slurm = await startSlurm(t)
  const setNodes = (state: 'DRAIN' | 'RESUME') =>
    slurm.run('scontrol', 'update', 'NodeName=n1,n2,n3', `State=${state}`, 'Reason=test')
  const partition = (await slurm.run('sinfo', '-h', '-o%P')).stdout?.match(/\S+(?=\*)/)?.[0]
  await slurm.run(
    'scontrol',
    'update',
    `PartitionName=${partition}`,
    'DefaultTime=30',
    'DefMemPerCPU=256',
  )
  const folder = await dataDirectory(t)
  const ides = await placePlainIde(folder)
  const file = join(folder, 'slurm-plugin.conf')
  await writeFile(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n`)
  const atelier = await startTestAtelier(t, [
    `ides.directory="${ides}"`,
    'ides.install=false',
    `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`,
  ])
  const user = await signIn(atelier.signInLink)
  const browser = await openBrowser(t)
  await browser.signIn(user)
  const { page, screenshot } = browser
  await setNodes('DRAIN')
  await page.goto(atelier.address)
  await page.getByRole('button', { name: 'New session' }).first().click()
  const dialog = page.getByRole('dialog')
  const start = dialog.getByRole('button', { name: 'Start session' })

  await t.test('the dialog refuses what the cluster does not have, at the field', async () => {
    await dialog.getByLabel('Cluster').selectOption('Slurm')
    await dialog.getByLabel('Time limit').selectOption('Default (30 minutes)')
    await dialog.getByLabel('Time limit').selectOption('1 hour')
    await dialog.getByLabel('Processors').fill('17')
    await start.click()
    await dialog.getByText('Slurm allows at most 16 processors.').waitFor()
    await dialog.getByLabel('Processors').fill('2')
    await screenshot(page, 'slurm-dialog')
    await dialog.getByPlaceholder(/^Default 0.5, at most \d/).fill('1')
    await dialog.getByLabel('Name').fill('on Slurm')
    await start.click()
  })

  await t.test('the page of the session says why it waits, and opens it when it runs', async () => {
    await page.waitForURL(/\/sessions\//)
    const step = page.getByRole('listitem').filter({ hasText: 'Waiting in Slurm, in progress' })
    await step.waitFor()
    await page.getByText(/^Slurm job \d+$/).waitFor()
    await screenshot(page, 'slurm-waiting')
    await setNodes('RESUME')
    await page.waitForURL(/\/s\/[a-z0-9]+\//)
  })

  await t.test('the list shows its host and counts down its time limit', async (t) => {
    await page.goto(atelier.address)
    const row = page.getByRole('row', { name: 'on Slurm', exact: true })
    await row.getByText(/^Time limit: ends in 5\d minutes$/).waitFor()
    await row.getByText(/Slurm job \d+ · n[123]$/).waitFor()
    await screenshot(page, 'slurm-home')
    const [session] = (await user.request<{ items: object[] }>('GET', '/api/v1/sessions')).body
      .items
    t.match(session, {
      cluster: 'Slurm',
      options: { cpus: 2, timeLimitSeconds: 3600 },
      limits: { cpus: 2 },
      waitsFor: null,
    })
  })

  await t.test('a job that is submitted in the session has its own memory request', async (t) => {
    const { items } = (await user.request<{ items: { url: string }[] }>('GET', '/api/v1/sessions'))
      .body
    const sbatch = `SLURM_CONF=${slurm.conf} sbatch -W -n 2 --mem-per-cpu=100M -o out --wrap 'srun echo task'`
    const line = `cd "$ATELIER_DIRECTORY" && ${sbatch} >/dev/null; cat out`
    const output = await runInSession(user, items[0] ?? { url: '' }, line)
    t.equal(output, 'task\ntask\n')
  })

  await t.test('a suspended session says so, refuses requests, and continues', async (t) => {
    const { items } = (
      await user.request<{ items: { url: string; clusterJobId: string }[] }>(
        'GET',
        '/api/v1/sessions',
      )
    ).body
    const [session = { url: '', clusterJobId: '' }] = items
    const message = page.getByText('The cluster has suspended this session.')
    await slurm.run('scontrol', 'suspend', session.clusterJobId)
    // The IDE may still answer, because scontrol returns before the node has stopped the job.
    const waiting = until(async () => (await user.fetch(`${session.url}api/status`)).status >= 500)
    await message.waitFor()
    await page.getByText('Suspended', { exact: true }).waitFor()
    t.ok(await waiting, 'a request that already waits gets its answer')
    await screenshot(page, 'slurm-suspended')
    t.match(await user.request('GET', `${session.url}api/status`), {
      status: 503,
      body: { error: { code: 'SESSION_SUSPENDED' } },
    })
    await slurm.run('scontrol', 'resume', session.clusterJobId)
    await message.waitFor({ state: 'hidden' })
    t.equal(await runInSession(user, session, 'echo back'), 'back\n')
  })

  await t.test('a job gets the processors that the user chooses in the dialog', async (t) => {
    const script = join(folder, 'count.sh')
    await writeFile(script, 'echo "has $SLURM_CPUS_PER_TASK"', { mode: 0o755 })
    await page.goto(`${atelier.address}/jobs`)
    await page.getByRole('button', { name: 'New job' }).first().click()
    await dialog.getByRole('textbox', { name: 'Script or notebook' }).fill(script)
    await dialog.getByLabel('Cluster').selectOption('Slurm')
    await dialog.getByLabel('Partition').selectOption('long')
    await dialog.getByLabel('Processors').fill('3')
    await dialog.getByRole('button', { name: 'Run job' }).click()
    await page.getByText('has 3').waitFor()
    await screenshot(page, 'slurm-job')
    const [job] = (await user.request<{ items: object[] }>('GET', '/api/v1/jobs')).body.items
    t.match(job, { options: { queue: 'long', cpus: 3 }, limits: { cpus: 3 } })
  })

  await t.test('a session that waits can be stopped', async (t) => {
    await setNodes('DRAIN')
    await stopsWaitingSessions(t, user, { cluster: 'Slurm' })
  })
  t.same(browser.ownErrors, [])
})
