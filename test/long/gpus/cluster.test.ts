import { join } from 'node:path'
import t from 'tap'
import { loadConfig } from '../../../src/config/load.ts'
import { dataPaths } from '../../../src/config.ts'
import { LauncherClient } from '../../../src/launcher/service/client.ts'
import { gpus } from '../../../src/monitoring/doctor/server/gpus.ts'
import type { DoctorContext } from '../../../src/monitoring/doctor/doctor-context.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { standInGpus } from '../../fixtures/gpus/stand-in-gpus.ts'
import { JobScripts, jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import { localWith, untilHolders } from './gpu-site.ts'

t.test('two nodes with one GPU each, and a node without', async (t) => {
  const scripts = await JobScripts.in(await dataDirectory(t))
  const settings = { profiles: { gpu: { gpus: 1 } } }
  const cluster = await startTestCluster(t, { nodes: 1, settings })
  const withGpu = async (name: string) => {
    const devices = await standInGpus(t, 1)
    const node = await cluster.add(name, {
      launcher: { assign_gpus: true, clusters: { Local: localWith(devices) } },
    })
    await node.revive()
    return node
  }
  const [first, second] = [await withGpu('gpu-1'), await withGpu('gpu-2')]
  const user = await cluster.signIn(cluster.nodes[0] ?? first)
  await untilHolders(user, [null, null])
  await until(async () => {
    const { body } = await user.request<{ clusters: { nodeGpus?: { free: number } }[] }>(
      'GET',
      '/api/v1/job-choices',
    )
    return body.clusters[0]?.nodeGpus?.free === 2
  })

  await t.test('the doctor finds the GPU', async (t) => {
    const config = loadConfig({
      file: join(first.directory, 'atelier.toml'),
      settings: [],
      dataDirectory: '/nowhere',
    })
    const { launcherSocket: socket, launcherKey: keyFile } = dataPaths(config)
    const context = { config, launcher: new LauncherClient({ socket, keyFile }) }
    t.match(await gpus.run(context as DoctorContext), { result: 'ok', says: /assigns 1 GPU/ })
  })

  await t.test('waiting jobs move to the node whose GPU becomes free', async (t) => {
    const files = await Promise.all(['a', 'b', 'c', 'd'].map((name) => scripts.held(name)))
    const jobs = []
    for (const script of files)
      jobs.push(await submit(user, { kind: 'shell', script, profile: 'gpu' }))
    const [a = '', b = '', ...later] = jobs.map(({ id }) => id)
    const [stays, frees] = [
      await untilJob(user, a, { state: 'Running' }),
      await untilJob(user, b, { state: 'Running' }),
    ]
    t.strictSame([stays.node, frees.node].toSorted(), ['gpu-1', 'gpu-2'])
    for (const id of later) await untilJob(user, id, { reason: 'Waiting for 1 free GPU.' })
    t.ok(
      jobs.slice(2).some(({ node }) => node === stays.node),
      'a job waits on the node that stays busy',
    )
    for (const file of files.slice(1)) await scripts.release(file)
    for (const id of later)
      t.equal((await untilJob(user, id, { state: 'Finished' })).node, frees.node)
    t.equal((await jobNow(user, a)).state, 'Running')
    await scripts.release(files[0] ?? '')
    await untilHolders(user, [null, null])
  })

  await t.test(
    'jobs from all nodes at once never share a GPU, although a node is killed',
    async (t) => {
      const lock = `${scripts.directory}/"$CUDA_VISIBLE_DEVICES"`
      const script = await scripts.write(
        'exclusive',
        `mkdir ${lock} || exit 9; sleep 1; rmdir ${lock}`,
      )
      const users = [user, user.at(first.address), user.at(second.address)]
      const jobs = await Promise.all(
        [...users, ...users].map((each) => submit(each, { kind: 'shell', script, profile: 'gpu' })),
      )
      await until(async () => (await scripts.runs(script)) >= 2)
      await first.kill()
      await first.start()
      for (const { id } of jobs)
        t.equal((await untilJob(user, id, { state: 'Finished' })).exitCode, 0)
      t.equal(await scripts.runs(script), jobs.length)
    },
  )
})
