import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { countsEndedWorkers, startEndingSite } from '../../fixtures/jobs/ending-site.ts'
import {
  checkEndings,
  commonWays,
  EATS_MEMORY,
  runScript,
  type Ways,
} from '../../fixtures/jobs/endings.ts'
import { until } from '../../fixtures/until.ts'
import {
  type SlurmCluster,
  startSlurm,
} from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { slurmTarget } from './slurm-target.ts'

/** With cgroup v2, Slurm would need the systemd of this machine. */
const HAS_CGROUPS = /^\d+:cpuacct:/m.test(readFileSync('/proc/self/cgroup', 'utf8'))
const CGROUPS = `ProctrackType=proctrack/cgroup
TaskPlugin=task/cgroup
JobAcctGatherType=jobacct_gather/cgroup`
const PREEMPTION = `PreemptType=preempt/partition_prio
PreemptMode=CANCEL
PartitionName=urgent Nodes=n2 PriorityTier=9
`

/** Starts a Slurm that preempts jobs on n2, enforces memory limits, and forgets a job soon after its end. */
async function startStrictSlurm(t: Test): Promise<SlurmCluster> {
  const name = `slurm-test-${process.pid}`
  const cgroups = ['/sys/fs/cgroup', '-type', 'd', '-path', `*/${name}-*`, '-delete']
  t.teardown(() => execa('find', cgroups, { reject: false }))
  const slurm = await startSlurm(t)
  await slurm.stopController()
  const text = readFileSync(slurm.conf, 'utf8')
    .replace('DefMemPerCPU=10', 'DefMemPerCPU=300')
    .replace('KillWait=1', 'KillWait=30')
    .replace('MinJobAge=3600', 'MinJobAge=10')
  writeFileSync(
    slurm.conf,
    (HAS_CGROUPS ? text.replace(/^Proctrack.*\n.*/m, CGROUPS) : text) + PREEMPTION,
  )
  writeFileSync(
    join(dirname(slurm.conf), 'cgroup.conf'),
    'CgroupPlugin=cgroup/v1\nConstrainRAMSpace=yes\nConstrainSwapSpace=yes\n',
  )
  const script = join(import.meta.dirname, 'own-cgroups.sh')
  await slurm.restartNodes((node) => (HAS_CGROUPS ? ['sh', script, `${name}-${node}`] : []))
  await slurm.startController()
  return slurm
}

t.test('a job on Slurm that was ended is no success', async (t) => {
  const slurm = await startStrictSlurm(t)
  const site = await startEndingSite(t, (await slurmTarget(t, slurm)).cluster)
  const update = (...words: string[]) => slurm.run('scontrol', 'update', ...words)
  const head = '#SBATCH --nodelist=n1'
  const ways: Ways = {
    cancel: {
      head: `${head} -o %j.out`,
      end: (job) => slurm.run('scancel', `${job.clusterJobId}`),
    },
    'cancel of one task': {
      head: `${head} --array=1-3\n[ $SLURM_ARRAY_TASK_ID = 2 ] || exit 0`,
      end: (job) => slurm.run('scancel', `${job.clusterJobId}_2`),
    },
    ...(HAS_CGROUPS && { memory: { head, work: EATS_MEMORY } }),
    preemption: {
      head: '#SBATCH --nodelist=n2',
      end: () => slurm.run('sbatch', '-purgent', '-c16', '--mem=100', '-o/dev/null', '--wrap=true'),
    },
    shutdown: { head, end: (job) => site.signalAll(`SLURM_JOB_ID=${job.clusterJobId}`, 'SIGTERM') },
    'power cut': {
      head: '#SBATCH --nodelist=n3',
      end: () => update('NodeName=n3', 'State=DOWN', 'Reason=test'),
    },
    time: { head, end: (job) => update(`JobId=${job.clusterJobId}`, 'EndTime=now+2') },
  }
  const common = Object.entries(commonWays(site)).map(([name, way]) => [name, { ...way, head }])
  await checkEndings(t, site, { ...Object.fromEntries(common), ...ways })
  // Slurm refuses if the node has already returned to service.
  await update('NodeName=n3', 'State=RESUME').catch(() => undefined)
  const isForgotten = async () => (await slurm.run('squeue', '-h', '-tall')).stdout === ''
  await checkEndings(t, site, ways, site.outage(isForgotten))
  if (HAS_CGROUPS) {
    await countsEndedWorkers(t, site)
    const job = await runScript(site, 'peak.sh', `/usr/bin/python3 -c "b'1' * (200 << 20)"`)
    t.match(job, { isPeakExact: true })
    t.ok(Number(job.peakMemoryBytes) >= 200 * 2 ** 20, 'a short peak counts')
  }

  await t.test('a killed job leaves no credentials in the home', async (t) => {
    // A job on several nodes keeps them in this folder.
    const script = `mkdir "$ATELIER_CREDENTIAL_LINK" && echo "$ATELIER_CREDENTIAL_LINK" >~/folder
      scancel --full --signal=KILL $SLURM_JOB_ID; sleep 1000`
    const { script: path, state } = await runScript(site, 'killed.sh', script)
    t.equal(state, 'Killed')
    const folder = readFileSync(join(dirname(path ?? ''), 'folder'), 'utf8').trim()
    await until(() => !existsSync(folder))
  })

  await t.test('the reason of a requeued job names the error of its last round', async (t) => {
    const script = `#SBATCH --requeue -o rounds.out
      [ -n "$SLURM_RESTART_COUNT" ] || { scontrol requeue $SLURM_JOB_ID; sleep 1000; }
      echo 'no such column' >&2; exit 3`
    let reason: string | null | undefined
    const ended = runScript(site, 'rounds.sh', script).then((job) => (reason = job.reason))
    // Slurm would keep the job waiting for two minutes.
    await until(async () => {
      await update('JobName=rounds.sh', 'StartTime=now').catch(() => undefined)
      return reason !== undefined
    })
    t.match(await ended, /exit code 3.*: no such column$/)
  })
})
