import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { UsageJson } from '../../../src/api/admin/usage-json.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { standInGpus } from '../../fixtures/gpus/stand-in-gpus.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { dashboardOf, localWith, untilHolders } from './gpu-site.ts'
import { stringify } from 'smol-toml'

t.test('a server with four GPUs', async (t) => {
  const devices = await standInGpus(t, 4)
  const folder = await dataDirectory(t)
  const configFile = join(folder, 'atelier.toml')
  const launcher = { assign_gpus: true, clusters: { Local: localWith(devices) } }
  await writeFile(configFile, stringify({ launcher, sessions: { idle_after_seconds: 6 } }))
  const ides = await placePlainIde(folder)
  const atelier = await startTestAtelier(t, [`ides.directory="${ides}"`], { configFile })
  const user = await signIn(atelier.signInLink)
  const scripts = await JobScripts.in(folder)
  await untilHolders(user, [null, null, null, null])
  devices.use(0, 85)
  const busy = await user.start('jupyterlab', 'Active', { name: 'training', options: { gpus: 1 } })
  const resting = await user.start('jupyterlab', 'Active', {
    name: 'forgotten',
    options: { gpus: 2 },
  })
  const plain = await user.start('jupyterlab', 'Active')
  const script = await scripts.write(
    'train.sh',
    `(${devices.probe}) >${scripts.directory}/train.sh.said; sleep 600`,
  )
  const job = await submit(user, { kind: 'shell', script, options: { gpus: 2 } })
  const { page, screenshot, ownErrors, ...browser } = await openBrowser(t)
  await browser.signIn(user)
  const holders = [busy.id, resting.id, resting.id, null]

  await t.test('each session can open only the GPUs that it has asked for', async (t) => {
    t.equal(await runInSession(user, busy, devices.probe), devices.seen([0]))
    t.equal(await runInSession(user, resting, devices.probe), devices.seen([1, 2]))
    t.equal(await runInSession(user, plain, devices.probe), devices.seen([]))
    const listed = await runInSession(
      user,
      resting,
      `${devices.program} --query-gpu=index,uuid --format=csv,noheader,nounits`,
    )
    t.equal(listed, `0, ${devices.uuids[1]}\n1, ${devices.uuids[2]}\n`)
  })

  await t.test('without enough free GPUs, a session is refused and a job waits', async (t) => {
    const start = (gpus: number) =>
      user.request('POST', '/api/v1/sessions', { ide: 'jupyterlab', options: { gpus } })
    t.match(await start(2), { status: 409, body: { error: { code: 'GPUS_IN_USE' } } })
    t.match(await start(5), { status: 400, body: { error: { message: /at most 4 GPUs/ } } })
    await untilJob(user, job.id, { state: 'Pending', reason: 'Waiting for 2 free GPUs.' })
  })

  await t.test('the pages show who holds which GPU, its use, and how many are free', async (t) => {
    await untilHolders(user, holders)
    const shows = (name: string, text: RegExp) =>
      checkPage(t, {
        screenshot,
        page,
        name: `gpus-${name}`,
        complete: () => page.getByText(text).first().scrollIntoViewIfNeeded(),
      })
    await page.goto(user.address)
    await shows('home', /GPU 0 \(NVIDIA Stand-in 24GB\): 85 % busy, 12 of 24 GiB/)
    await page.getByRole('button', { name: 'New session' }).click()
    await page.getByLabel('GPUs').selectOption('2')
    await shows('dialog', /1 of 4 GPUs free\. Until enough are free/)
    const rows = page.getByRole('table', { name: 'GPUs' }).getByRole('row')
    await page.goto(`${user.address}/admin`)
    await shows('dashboard', /Nobody/)
    t.match(await rows.nth(1).textContent(), /Session “training”.*85 %/)
    await page.goto(`${user.address}/admin/user?name=${job.user}`)
    await shows('user', /Session “forgotten”/)
    t.equal(await rows.count(), 4, 'the heading and three GPUs')
    t.strictSame(ownErrors, [])
  })

  await t.test('a session with a busy GPU is not idle, and its use is counted', async (t) => {
    await user.untilState(resting.id, 'Idle')
    await until(
      async () =>
        (await user.request<UsageJson>('GET', '/api/v1/usage')).body.total.busyGpuHours > 0,
    )
    t.match(await user.session(busy.id), { state: 'Active', stopsAt: null })
    devices.use(0, 0)
    await user.untilState(busy.id, 'Idle')
  })

  await t.test(
    'assignments survive kill -9, and the job gets the GPUs that become free',
    async (t) => {
      for (const name of ['plugin', 'launcher', 'node'] as const) await atelier.kill(name)
      await untilHolders(user, holders)
      t.equal(await runInSession(user, resting, devices.probe), devices.seen([1, 2]))
      t.equal(await scripts.runs(script), 0)
      await user.request('DELETE', `/api/v1/sessions/${resting.id}`)
      await untilHolders(user, [busy.id, job.id, job.id, null])
      t.equal(
        await until(
          async () => /.*control\n/s.exec(await scripts.output(script).catch(() => ''))?.[0],
        ),
        devices.seen([1, 2]),
      )
      await user.untilState(resting.id, 'Stopped')
      t.match(await user.request('POST', `/api/v1/sessions/${resting.id}/restart`), {
        status: 409,
        body: { error: { code: 'GPUS_IN_USE' } },
      })
    },
  )

  await t.test('while nvidia-smi fails, the dashboard says so and a job waits', async (t) => {
    devices.setBroken(true)
    const problem = await until(async () => (await dashboardOf(user)).gpuProblems?.[0])
    t.match(problem.readProblem, /version mismatch/)
    const { id } = await submit(user, { kind: 'shell', script, options: { gpus: 1 } })
    await untilJob(user, id, { reason: 'Waiting for 1 free GPU.' })
    devices.setBroken(false)
    await untilHolders(user, [busy.id, job.id, job.id, id])
  })

  await t.test('the pages of a job and of the usage show GPUs too', async () => {
    await page.goto(`${user.address}/jobs/${job.id}`)
    await page.getByText(/^GPU 2 \(/).scrollIntoViewIfNeeded()
    await screenshot(page, 'gpus-job')
    await page.goto(`${user.address}/admin/usage`)
    await page.getByRole('columnheader', { name: 'Busy GPU hours' }).waitFor()
    await screenshot(page, 'gpus-usage')
  })
})
