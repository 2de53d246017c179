import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { BUILT_PROGRAM } from '../../fixtures/cluster.ts'
import { JobScripts, jobNow, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { untilOwnAnswers } from '../../fixtures/releases/own-answers.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { HPC, startSlurmNodes } from '../slurm/slurm-nodes.ts'

const program = programOf('b05062c4')

t.test('sessions and jobs that release b05062c4 has started on Slurm keep running', async (t) => {
  const { slurm, cluster, one, two, user } = await startSlurmNodes(t, {}, program)
  const scripts = await JobScripts.in(await dataDirectory(t))
  // The second node gets no records of the jobs, because it already runs this version.
  await two.change(BUILT_PROGRAM)
  await untilAllSeeAll(user, cluster)
  const there = user.at(two.address)
  await untilOwnAnswers(there)
  await there.ask('POST', '/api/v1/nodes/node-2/drain')
  const session = await user.start('jupyterlab', 'Active', { cluster: HPC, node: 'node-1' })
  const start = async (name: string, state: 'Running' | 'Pending') => {
    const script = await scripts.held(name, 3)
    const { id } = await submit(user, { script, cluster: HPC })
    await untilJob(user, id, { state, node: 'node-1' })
    return { id, script }
  }
  const early = await start('early.sh', 'Running')
  const late = await start('late.sh', 'Running')
  await slurm.run('scontrol', 'update', 'PartitionName=short', 'State=DOWN')
  const waiting = await start('waiting.sh', 'Pending')
  await until(async () => /partition/i.test((await jobNow(user, waiting.id)).reason ?? ''))
  await there.ask('POST', '/api/v1/nodes/node-2/undrain')
  const queue = async () =>
    (await slurm.run('squeue', '--noheader', '--states=all', '--sort=i', '--format=%i')).stdout
  const before = await queue()
  const kernel = await startKernel(there, session.url)
  await kernel.run('kept = 42')
  const finishes = async ({ id, script }: typeof early) => {
    await scripts.release(script)
    const { exitCode } = await untilJob(there, id, { state: 'Finished' })
    return { exitCode, runs: await scripts.runs(script) }
  }

  await t.test('their upgraded node manages them', async (t) => {
    await one.change(BUILT_PROGRAM)
    t.strictSame(await finishes(early), { exitCode: 3, runs: 1 })
    t.match(await kernel.run('print(kept)'), /^42$/m)
  })

  await t.test('another node takes them over', async (t) => {
    await one.kill()
    await until(async () => (await there.session(session.id)).node === 'node-2')
    await untilJob(there, waiting.id, { node: 'node-2', state: 'Pending' })
    t.strictSame(await finishes(late), { exitCode: 3, runs: 1 })
    await slurm.run('scontrol', 'update', 'PartitionName=short', 'State=UP')
    t.strictSame(await finishes(waiting), { exitCode: 3, runs: 1 })
    t.match(await kernel.run('print(kept)'), /^42$/m)
    t.match(await there.session(session.id), { state: /^(Active|Idle)$/, reachable: true })
  })

  await t.test('the session stops, and nothing was submitted again', async (t) => {
    await there.ask('DELETE', `/api/v1/sessions/${session.id}`)
    await there.untilState(session.id, 'Stopped')
    const active = ['--noheader', '--states=PENDING,RUNNING', '--format=%j']
    t.equal((await slurm.run('squeue', ...active)).stdout, '')
    t.equal(await queue(), before)
  })
})
