import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { startEndingSite } from '../../fixtures/jobs/ending-site.ts'
import { checkEndings, commonWays, EATS_MEMORY, type Ways } from '../../fixtures/jobs/endings.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'

// Other tests share the only node, so launcher/plugins/kubernetes/parts.test.ts has its shutdown and its power cut.
t.test('a job on Kubernetes that was ended is no success', async (t) => {
  const { name, configFile, directory, kubectl } = await kubernetesNamespace(t, {
    pods: { disk_mib: 50 },
  })
  const site = await startEndingSite(t, { type: 'kubernetes', config_file: configFile })
  const podOf = async (job: JobJson) => {
    const list = await kubectl('get', 'pods', '--output=json')
    const { items } = JSON.parse(list) as { items: readonly { metadata: { name: string } }[] }
    return items.find((pod) => JSON.stringify(pod).includes(job.name))?.metadata.name ?? ''
  }
  const remove = async (job: JobJson) => kubectl('delete', 'pod', await podOf(job), '--wait=false')
  const evict = async (job: JobJson) => {
    const [pod, file] = [await podOf(job), join(directory, 'eviction.json')]
    writeFileSync(
      file,
      JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod } }),
    )
    await kubectl('create', '--raw', `/api/v1/namespaces/${name}/pods/${pod}/eviction`, '-f', file)
  }
  /** Does what the scheduler does to its victim. */
  const preempt = async (job: JobJson) => {
    const conditions = [
      {
        type: 'DisruptionTarget',
        status: 'True',
        reason: 'PreemptionByScheduler',
        lastTransitionTime: new Date(),
      },
    ]
    await kubectl(
      'patch',
      'pod',
      await podOf(job),
      '--subresource=status',
      '-p',
      JSON.stringify({ status: { conditions } }),
    )
    await remove(job)
  }
  const limits: Ways = {
    memory: { work: EATS_MEMORY, request: { options: { memoryMib: 64 } } },
    time: { request: { options: { timeLimitSeconds: 60 } } },
  }
  const eviction = { work: 'head -c 100000000 /dev/zero >/tmp/large; sleep 100000 & wait' }
  await checkEndings(t, site, {
    ...commonWays(site),
    cancel: { end: remove },
    preemption: { end: preempt },
    eviction: { end: evict },
  })
  await checkEndings(t, site, { eviction, ...limits })
  const haveEnded = async () =>
    (await kubectl('get', 'pods', '--field-selector=status.phase=Running')) === ''
  await checkEndings(t, site, { eviction, ...limits }, site.outage(haveEnded))
})
