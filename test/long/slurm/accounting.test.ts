import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { isFinalStatus } from '../../../src/launcher/service/job.ts'
import { until } from '../../fixtures/until.ts'
import { SlurmAccounting } from '../../launcher/plugins/slurm/fixtures/accounting.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { job, jobsOn, ownerOfJobs } from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'

t.test("accounts, QOS and results come from Slurm's accounting database", async (t) => {
  const slurm = await startSlurm(t, undefined, new SlurmAccounting())
  const owner = await ownerOfJobs(t)
  const add = (...what: readonly string[]) => slurm.run('sacctmgr', '--immediate', 'add', ...what)
  await add('account', 'lab,other')
  await add('qos', 'high')
  const rights = ['account=other,lab', 'defaultaccount=lab', 'qos=normal,high']
  await add('user', owner.name, ...rights)
  const scratchPath = shortDirectory(t)
  const first = await jobsOn(t, slurm, {}, { scratchPath })
  const config = (account: string, qos: string) => ({
    config: Object.entries({ account, qos }).map(([name, value]) => ({ name, value })),
  })
  await t.rejects(first.submit(job(owner, 'true', config('far', 'high'))), {
    message: /^Slurm refused the job: Invalid account/,
  })
  await t.rejects(first.submit(job(owner, 'true', config('lab', 'low'))), {
    message: 'Slurm refused the job: Invalid qos specification',
  })

  const { id, folder } = await first.submit(job(owner, 'exit 7', config('other', 'high')))
  const signals = shortDirectory(t)
  const large = await first.submit(
    job(owner, `until [ -e ${signals}/go ]; do sleep 0.2; done; exit 143`),
  )
  const find = (jobs = first, jobId = id) => jobs.find({ jobId, username: '*' })
  const largeId = find(first, large.id).batchId
  const { batchId } = find()
  first.stop()
  writeFileSync(join(signals, 'go'), '')
  const fields = ['--allocations', '--noheader', '--parsable2', '--format=account,qos,exitcode']
  const recorded = async (which: string | null) =>
    (await slurm.run('sacct', ...fields, `--jobs=${which}`)).stdout
  await until(async () => (await recorded(batchId)) === 'other|high|7:0')
  await until(async () => (await recorded(largeId)) === 'lab|normal|15:0')

  // The queue has forgotten the job, and its folder does not know the exit code.
  rmSync(join(folder, 'exit-code'))
  const second = await jobsOn(t, slurm, { squeue: 'exit 0' }, { scratchPath })
  await until(() => isFinalStatus(find(second).status))
  t.match(find(second), { status: 'Finished', exitCode: 7 })
  await until(() => isFinalStatus(find(second, large.id).status))
  t.match(find(second, large.id), { status: 'Finished', exitCode: 143 }, 'although sacct says 15')
})
