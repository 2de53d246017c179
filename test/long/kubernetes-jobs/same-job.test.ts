import t from 'tap'
import { runsTheSameJobs } from '../../fixtures/jobs/same-job.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'

/** What the R of this machine needs in addition to /usr. */
const FOR_R = { r: '/etc/R', alternatives: '/etc/alternatives' }

t.test('jobs on Kubernetes run as everywhere', async (t) => {
  const folders = Object.entries(FOR_R)
  const volumes = folders.map(([name, path]) => ({ name, hostPath: { path } }))
  const volumeMounts = [
    ...folders.map(([name, mountPath]) => ({ name, mountPath, readOnly: true })),
    { name: 'bash', mountPath: '/bin/bash', readOnly: true },
  ]
  const bash = { name: 'bash', hostPath: { path: '/bin/bash' } }
  const patch = {
    spec: { volumes: [...volumes, bash], containers: [{ name: 'job', volumeMounts }] },
  }
  const { configFile, kubectl } = await kubernetesNamespace(t, { patch })
  await runsTheSameJobs(t, {
    cluster: { type: 'kubernetes', config_file: configFile },
    keepsOrder: true,
    mixesOutputs: true,
    async makeJobsWait() {
      await kubectl('create', 'quota', 'none', '--hard=pods=0')
      return undefined
    },
  })
})
