import t from 'tap'
import { openBrowser } from '../../fixtures/browser.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { until } from '../../fixtures/until.ts'

/** A resource that the test declares on the node, as the device plugin of a GPU would. */
const GPU = `example.org/gpu-${process.pid}`

t.test('sessions and jobs in a strict namespace without homes', async (t) => {
  const { user, namespace, scripts } = await startPodCluster(t, {
    isStrict: true,
    hasHomes: false,
    ides: placePlainIde,
    settings: { gpu_types: { big: { resource: GPU, max: 2 } } },
    pods: { default_cpus: 1, default_memory_mib: 512, cpu_request_ratio: 0.1 },
  })
  const { kubectl } = namespace
  const untilNothingLeft = () =>
    until(async () => (await kubectl('get', 'pods,services,secrets')) === '')

  await t.test('a job gets a declared GPU as soon as a node has one', async (t) => {
    const { body } = await user.request('GET', '/api/v1/session-choices')
    t.match(body, strictly({ clusters: [{ gpus: [] }, { gpus: [{ type: 'big', max: 2 }] }] }))
    const script = await scripts.write('gpu.sh', 'true')
    const { id } = await submit(user, {
      script,
      cluster: 'pods',
      options: { gpus: 2, gpuType: 'big' },
    })
    await untilJob(user, id, { waitsFor: 'The job waits until a node has enough free GPUs.' })
    const declare = (amount: string | null) => {
      const status = { capacity: { [GPU]: amount }, allocatable: { [GPU]: amount } }
      return kubectl(
        'patch',
        'node/node',
        '--subresource=status',
        '--type=merge',
        `--patch=${JSON.stringify({ status })}`,
      )
    }
    t.teardown(() => declare(null))
    await declare('2')
    await untilJob(user, id, { state: 'Finished', exitCode: 0 })
    await untilNothingLeft()
  })

  await t.test(
    'a session warns of its temporary home before it opens, and leaves nothing',
    async (t) => {
      const { page, context, screenshot } = await openBrowser(t)
      const [name = '', value = ''] = user.cookie.split('=')
      await context.addCookies([{ name, value, url: user.address }])
      const session = await user.start('jupyterlab', 'Starting', { cluster: 'pods' })
      // The page learns of the warning only after the session is ready.
      await page.route('**/session-choices', async (route) => {
        await page.getByRole('heading', { name: /is ready/ }).waitFor()
        await route.continue()
      })
      await page.goto(`${user.address}/sessions/${session.id}`)
      const open = page.getByRole('button', { name: 'Open the session anyway' })
      await open.waitFor()
      t.match(await page.getByRole('alert').innerText(), /home directory \S+ is temporary/)
      await screenshot(page, 'temporary-home')
      await open.click()
      await page.waitForURL(`**${session.url}**`)
      await until(async () => (await user.session(session.id)).reason?.includes('is temporary'))
      t.match(await kubectl('get', 'services'), /atelier-/)
      await page.close()
      await user.request('DELETE', `/api/v1/sessions/${session.id}`)
      await user.untilState(session.id, 'Stopped')
      await untilNothingLeft()
    },
  )
})
