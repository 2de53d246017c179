import t, { type Test } from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { JobScripts, jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { untilOwnResponses } from '../../fixtures/releases/own-answers.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { openKernel, startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { HPC, startSlurmForNodes } from '../slurm/slurm-nodes.ts'

const { version, program } = LAST_RELEASE

t.test(`sessions and jobs that release ${version} has started on Slurm keep running`, (t) =>
  upgradeUnderWork(t, program),
)

/** Starts work at the only node of a release, upgrades this node, and then replaces it with another one. */
async function upgradeUnderWork(t: Test, program: string): Promise<void> {
  const { slurm, settings } = await startSlurmForNodes(t)
  const cluster = await startTestCluster(t, { nodes: 1, inheriting: true, program, settings })
  const [one] = cluster.nodes as [TestNode]
  const user = await cluster.signIn(one)
  const scripts = await JobScripts.in(await dataDirectory(t))
  const session = await user.start('jupyterlab', 'Active', { cluster: HPC })
  const start = async (name: string, state: 'Running' | 'Pending') => {
    const script = await scripts.held(name, 3)
    const { id } = await submit(user, { script, cluster: HPC })
    await untilJob(user, id, { state })
    return { id, script }
  }
  const early = await start('early.sh', 'Running')
  const late = await start('late.sh', 'Running')
  await slurm.run('scontrol', 'update', 'PartitionName=short', 'State=DOWN')
  const waiting = await start('waiting.sh', 'Pending')
  await until(async () => /partition/i.test((await jobNow(user, waiting.id)).reason ?? ''))
  const queue = async () =>
    (await slurm.run('squeue', '--noheader', '--states=all', '--sort=i', '--format=%i')).stdout
  const before = await queue()
  const kernel = await startKernel(user, session.url)
  await kernel.run('kept = 42')

  await one.change(BUILT_PROGRAM)
  // The second node has no records of the jobs.
  const two = await cluster.add('node-2')
  await two.revive()
  const there = user.at(two.address)
  await untilOwnResponses(there)
  await untilAllSeeAll(there, { ...cluster, nodes: [one, two] })
  const finishes = async ({ id, script }: typeof early) => {
    await scripts.release(script)
    const { exitCode } = await untilJob(there, id, { state: 'Finished' })
    return { exitCode, runs: await scripts.runs(script) }
  }

  await t.test('their upgraded node manages them', async (t) => {
    t.strictSame(await finishes(early), { exitCode: 3, runs: 1 })
    t.match(await kernel.run('print(kept)'), /^42$/m)
    t.match(await (await startKernel(user, session.url)).run('print(6 * 7)'), /^42$/m)
  })

  await t.test('another node takes them over', async (t) => {
    await one.kill()
    await until(async () => (await there.session(session.id)).node === 'node-2')
    await untilJob(there, waiting.id, { node: 'node-2', state: 'Pending' })
    t.strictSame(await finishes(late), { exitCode: 3, runs: 1 })
    await slurm.run('scontrol', 'update', 'PartitionName=short', 'State=UP')
    t.strictSame(await finishes(waiting), { exitCode: 3, runs: 1 })
    t.match(await openKernel(there, session.url, kernel.id).run('print(kept)'), /^42$/m)
    t.match(await there.session(session.id), { state: /^(Active|Idle)$/, reachable: true })
  })

  await t.test('the session stops, and nothing was submitted again', async (t) => {
    await there.request('DELETE', `/api/v1/sessions/${session.id}`)
    await there.untilState(session.id, 'Stopped')
    const active = ['--noheader', '--states=PENDING,RUNNING', '--format=%j']
    t.equal((await slurm.run('squeue', ...active)).stdout, '')
    t.equal(await queue(), before)
  })
}
