import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { JobRuns, NO_LOOK } from '../../../src/jobs/reconcile/job-runs.ts'
import type { Job, JobQuery, JobSpec } from '../../../src/launcher/service/job.ts'
import { plainCopies } from '../../fixtures/row-copies.ts'
import { launcherJob, workbenchJob } from '../../fixtures/jobs/job.ts'
import { strictly } from '../../fixtures/strictly.ts'

/** A fake Launcher with two clusters: Local, the default, and Slurm. */
function launcherOf(jobs: Job[], away: readonly string[] = []) {
  const asked: string[] = []
  const submitted: { spec: JobSpec; key: string }[] = []
  return {
    asked,
    submitted,
    async find({ cluster = 'Local', tags = [], statuses = [], fields }: JobQuery) {
      asked.push(`find ${cluster} ${tags.join(' ')}`)
      if (away.includes(cluster)) throw new AtelierError('LAUNCHER_UNAVAILABLE')
      const found = jobs.filter(
        (job) =>
          (cluster === '*' || job.cluster === cluster) &&
          !away.includes(job.cluster) &&
          tags.every((tag) => job.tags.includes(tag)) &&
          (statuses.length === 0 || statuses.includes(job.status)),
      )
      const brief = (job: Job) =>
        Object.fromEntries(
          Object.entries(job).filter(([name]) => ['id', ...(fields ?? [name])].includes(name)),
        ) as Job
      return { jobs: fields ? found.map(brief) : found, unavailable: away }
    },
    async get(id: string) {
      asked.push(`get ${id}`)
      return jobs.find((job) => job.id === id)
    },
    async status() {
      const clusters = [
        { name: 'Slurm', isDefault: false },
        { name: 'Local', isDefault: true },
      ]
      return { status: 'green', uptimeSeconds: 1, clusters } as never
    },
    async control() {},
    async submit(spec: JobSpec, key: string) {
      submitted.push({ spec, key })
      return launcherJob()
    },
  }
}

function runsOf(launcher: ReturnType<typeof launcherOf>): JobRuns {
  const commandOf = async () => ({
    exe: '/bin/sh',
    args: ['fit.sh'],
    environment: { A: '1' },
    workingDirectory: '/home/ann',
  })
  return new JobRuns({
    launcher,
    commandOf,
    copies: plainCopies(),
    cluster: 'c1',
    keptOutput: () => 1000,
  })
}

const tags = (id: string, cluster = 'c1') => [`atelier-job:${cluster}`, `workbench-job:${id}`]
const handed = { submittedAt: new Date() }

t.test('finds jobs in every Launcher cluster', async (t) => {
  const local = launcherJob({ id: '1', tags: tags('a') })
  const remote = launcherJob({ id: 'Slurm:1', cluster: 'Slurm', tags: tags('b') })
  const foreign = launcherJob({ id: '2', tags: tags('c', 'another') })
  const unnamed = launcherJob({ id: '3', tags: ['atelier-job:c1'] })
  const launcher = launcherOf([local, remote, foreign, unnamed])
  const runs = runsOf(launcher)
  const look = await runs.look()
  t.same(
    look.active.map(({ id }) => id),
    ['a', 'b'],
  )
  t.equal(await runs.see(workbenchJob({ id: 'a', ...handed }), look), local)
  t.equal(await runs.see(workbenchJob({ id: 'b', cluster: 'Slurm', ...handed }), look), remote)
  t.same(launcher.asked, ['find * atelier-job:c1'], 'one request for all running jobs')
})

t.test('finds an ended job by its ID or by its tags', async (t) => {
  const ended = { status: 'Finished', exitCode: 0 } as const
  const launcher = launcherOf([
    launcherJob({ id: '1', tags: tags('a'), ...ended }),
    launcherJob({ id: 'Slurm:2', cluster: 'Slurm', tags: tags('b'), ...ended }),
  ])
  const runs = runsOf(launcher)
  const look = await runs.look()
  t.match(await runs.see(workbenchJob({ id: 'a', jobId: '1', ...handed }), look), { id: '1' })
  t.match(await runs.see(workbenchJob({ id: 'a', ...handed }), look), { id: '1' })
  const unknown = workbenchJob({ id: 'b', cluster: 'Slurm', ...handed })
  t.match(await runs.see(unknown, look), { id: 'Slurm:2' })
  t.equal(await runs.see(workbenchJob({ id: 'x', ...handed }), look), 'none')
  t.equal(await runs.see(workbenchJob({ id: 'x', jobId: '9', ...handed }), look), 'none')
})

t.test('the state of a job is unknown if its cluster does not respond', async (t) => {
  const remote = launcherJob({ id: 'Slurm:1', cluster: 'Slurm', tags: tags('b') })
  const runs = runsOf(launcherOf([remote], ['Slurm']))
  const look = await runs.look()
  const job = workbenchJob({ id: 'b', cluster: 'Slurm', jobId: 'Slurm:1', ...handed })
  t.equal(await runs.see(job, look), 'unknown')
  t.equal(look.hasResponseFor(workbenchJob()), true, 'the default cluster responds')
  t.equal(
    look.hasResponseFor(workbenchJob({ cluster: 'Gone' })),
    false,
    'a removed cluster does not respond',
  )
  t.equal(await runs.see(workbenchJob(handed), NO_LOOK), 'unknown')
})

t.test('a job counts as missing only if its cluster has answered the search', async (t) => {
  const away: string[] = []
  const runs = runsOf(launcherOf([], away))
  const look = await runs.look()
  away.push('Slurm')
  t.equal(await runs.see(workbenchJob(handed), look), 'unknown')
})

t.test('a job with the same tags but of another user or cluster is not the job', async (t) => {
  for (const status of ['Running', 'Finished'] as const) {
    const runs = runsOf(
      launcherOf([
        launcherJob({ id: '1', user: 'mallory', tags: tags('a'), status }),
        launcherJob({ id: '2', tags: tags('a', 'another'), status }),
      ]),
    )
    t.equal(await runs.see(workbenchJob({ id: 'a', ...handed }), await runs.look()), 'none', status)
  }
})

t.test('lists the jobs of each cluster, also ended ones, without their scripts', async (t) => {
  const ended = launcherJob({ id: '1', tags: tags('a'), status: 'Finished', exitCode: 0 })
  const foreign = launcherJob({ id: '2', tags: tags('b', 'another') })
  const clusters = await runsOf(launcherOf([{ ...ended, args: ['long'] }, foreign])).all()
  const lists = clusters.map(async ({ cluster, list }) => [cluster, await list()])
  t.strictSame(await Promise.all(lists), [
    ['Slurm', []],
    ['Local', [{ id: 'a', job: ended }]],
  ])
})

t.test('a job without choices gets the default cluster and no limits', async (t) => {
  const launcher = launcherOf([])
  await runsOf(launcher).submit(workbenchJob())
  const { cluster, resourceLimits, config } = launcher.submitted[0]?.spec ?? {}
  t.strictSame([cluster, resourceLimits, config], [undefined, undefined, undefined])
})

t.test('the state of a job is unknown if the request fails', async (t) => {
  const launcher = launcherOf([])
  const runs = runsOf(launcher)
  const look = await runs.look()
  launcher.get = async () => {
    throw new AtelierError('LAUNCHER_UNAVAILABLE')
  }
  t.equal(await runs.see(workbenchJob({ jobId: '1', ...handed }), look), 'unknown')
})

t.test('submits a job with its limits and a key that contains its epoch', async (t) => {
  const launcher = launcherOf([])
  await runsOf(launcher).submit(
    workbenchJob({
      id: 'a',
      epoch: 3,
      cluster: 'Slurm',
      profile: 'large',
      limits: { cpus: 2, memoryBytes: 2 ** 30, processes: null, openFiles: null, nice: null },
    }),
  )
  t.match(
    launcher.submitted,
    strictly([
      {
        key: 'job.a.3',
        spec: {
          user: 'ann',
          cluster: 'Slurm',
          exe: '/bin/sh',
          tags: ['atelier-job:c1', 'workbench-job:a', 'epoch:3', /^keep-output:/, 'exact-output'],
          resourceProfile: 'large',
          resourceLimits: [
            { type: 'cpuCount', value: '2' },
            { type: 'memory', value: '1024' },
          ],
        },
      },
    ]),
  )
})
