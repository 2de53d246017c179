import { appendFileSync, copyFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import type { BatchJobs } from '../../../src/launcher/plugins/kit/batch/jobs.ts'
import { isFinalStatus } from '../../../src/launcher/service/job.ts'
import { until } from '../../fixtures/until.ts'
import {
  startSlurm,
  type SlurmCluster,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import {
  job,
  jobsOn,
  outputOf,
  type Owner,
  ownerOfJobs,
  SITE,
} from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'

t.test('what people choose for jobs on Slurm', async (t) => {
  const slurm = await startSlurm(t)
  const owner = await ownerOfJobs(t)
  await t.test('partition, time, features and GPUs reach Slurm', (t) => resources(t, slurm, owner))
  await t.test('a user who has only one partition need not choose it', (t) =>
    onlyPartition(t, slurm, owner),
  )
  await t.test('a site gets memory for each processor, and its user learns what it granted', (t) =>
    strictSite(t, slurm, owner),
  )
})

async function resources(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  const jobs = await jobsOn(t, slurm)
  const config = { constraint: 'big', gpuType: 'a100', timeLimitSeconds: '601' }
  const limits = { nvidiaGpuCount: '1', cpuCount: '1.5', memory: '100' }
  const submission = job(owner, 'exec sleep 100', {
    queues: ['short'],
    config: Object.entries(config).map(([name, value]) => ({ name, value })),
    resourceLimits: Object.entries(limits).map(([type, value]) => ({ type, value })),
  })
  const { id } = await jobs.submit(submission)
  await until(() => find(jobs, id).status === 'Running')
  const { batchId, host, endsAt } = find(jobs, id)
  const { stdout } = await slurm.run('scontrol', 'show', 'job', batchId ?? '')
  t.match(stdout, /Partition=short /)
  t.match(stdout, /TimeLimit=00:11:00 /)
  t.match(stdout, /Features=big /)
  t.match(stdout, /gpu:a100:1/)
  t.match(stdout, /NumCPUs=2 /)
  t.match(stdout, /MinMemoryNode=100M /)
  t.equal(host, 'n1', 'the only node with this GPU')
  const left = Date.parse(endsAt ?? '') - Date.now()
  t.ok(left > 9 * 60_000 && left <= 11 * 60_000, `${left} ms are left`)
  await jobs.control({ jobId: id, username: '*' }, 'kill')
  await until(() => isFinalStatus(find(jobs, id).status))
  t.equal(find(jobs, id).endsAt, null)
}

async function onlyPartition(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  await slurm.run('scontrol', 'delete', 'PartitionName=short')
  const jobs = await jobsOn(t, slurm, {}, { site: { ...SITE, defaultQueue: undefined } })
  const { id } = await jobs.submit(job(owner, 'echo "$SLURM_JOB_PARTITION"'))
  await until(() => isFinalStatus(find(jobs, id).status))
  t.equal(await outputOf(slurm, jobs, find(jobs, id)), 'long\n')
}

async function strictSite(t: Test, slurm: SlurmCluster, owner: Owner): Promise<void> {
  await slurm.stopController()
  const rules = new URL('strict-site.lua', import.meta.url)
  copyFileSync(rules, join(dirname(slurm.conf), 'job_submit.lua'))
  appendFileSync(slurm.conf, 'JobSubmitPlugins=lua\n')
  await slurm.startController()
  const submission = job(owner, 'exec sleep 100', {
    config: [{ name: 'timeLimitSeconds', value: '28800' }],
    resourceLimits: [
      { type: 'cpuCount', value: '3' },
      { type: 'memory', value: '100' },
    ],
  })
  await t.rejects((await jobsOn(t, slurm)).submit(submission), /Use --mem-per-cpu/)
  const jobs = await jobsOn(t, slurm, {}, { site: { ...SITE, isMemoryPerCpu: true } })
  const { id, batchId } = await jobs.submit(submission)
  await until(() => find(jobs, id).status === 'Running')
  t.equal(
    find(jobs, id).statusMessage,
    'Slurm has granted 30 minutes instead of 8 hours. Slurm says: Long jobs need a project.',
  )
  t.match((await slurm.run('scontrol', 'show', 'job', batchId ?? '')).stdout, /MinMemoryCPU=34M /)
  await jobs.control({ jobId: id, username: '*' }, 'kill')
  await until(() => isFinalStatus(find(jobs, id).status))
  t.notMatch(find(jobs, id).statusMessage, /granted/)
}

function find(jobs: BatchJobs, jobId: string) {
  return jobs.find({ jobId, username: '*' })
}
