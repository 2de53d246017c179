import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import t from 'tap'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { job, jobsOn, ownerOfJobs } from '../../launcher/plugins/slurm/fixtures/slurm-jobs.ts'
import { shortDirectory } from '../../launcher/service/fixtures/launcher-fixture.ts'
import { startSlurmNodes } from './slurm-nodes.ts'
import { kill, manyJobs, untilSaved } from './many-jobs.ts'
import { until } from '../../fixtures/until.ts'

t.test(
  '200 jobs on Slurm run once each while its controller is away for two minutes',
  async (t) => {
    const nodes = await startSlurmNodes(t, { api: { requests_per_minute: 1_000_000 } })
    await manyJobs(t, nodes, { count: 200, awayMs: 120_000 })
  },
)

t.test('two polls after a killed controller is back, every job has the right state', async (t) => {
  const slurm = await startSlurm(t)
  const owner = await ownerOfJobs(t)
  const directory = shortDirectory(t)
  const file = (name: string) => join(directory, name)
  const polls = [file('poll-1'), file('poll-2')]
  // Without the file `open`, each poll takes one of the files for polls, or gets no answer.
  const taken = polls.map((each) => `rm ${each} 2>/dev/null`).join(' || ')
  const squeue = `[ -e ${file('open')} ] || ${taken} || exit 1; exec /usr/bin/squeue "$@"`
  writeFileSync(file('open'), '')
  const jobs = await jobsOn(t, slurm, { squeue })

  const go = join(owner.home, 'go')
  const running = { status: 'Running', exitCode: null }
  const pending = { status: 'Pending', exitCode: null }
  const gpus = (value: string) => ({ resourceLimits: [{ type: 'nvidiaGpuCount', value }] })
  const submit = async (
    script: string,
    before: object,
    after: object,
    more: object = {},
  ): Promise<{ id: string; folder: string; before: object; after: object }> => {
    const { id, folder } = await jobs.submit(job(owner, script, { name: 'away', ...more }))
    return { id, folder, before, after }
  }
  const lasting = await submit('exec sleep 1000', running, running, gpus('2'))
  const ending = await Promise.all(
    Array.from({ length: 24 }, (_, index) =>
      submit(`until [ -e ${go} ]; do sleep 0.1; done; exit ${index % 3}`, running, {
        status: 'Finished',
        exitCode: index % 3,
      }),
    ),
  )
  const all = [...ending, lasting]
  const are = (when: 'before' | 'after') => () =>
    all.every((each) => {
      const { status, exitCode } = jobs.find({ jobId: each.id, username: '*' })
      return isDeepStrictEqual({ status, exitCode }, each[when])
    })
  await until(are('before'))
  // The lasting job has all GPUs.
  all.push(await submit('true', pending, pending, gpus('1')))
  await untilSaved(slurm, 'away', all.length)
  await untilSaved(slurm, 'away', all.length - 1, 'RUNNING')
  rmSync(file('open'))
  await kill(slurm, 'slurmctld')
  writeFileSync(go, '')
  await until(() => ending.every(({ folder }) => existsSync(join(folder, 'exit-code'))))
  t.ok(are('before')(), 'without an answer, no state changes')

  await slurm.startController()
  const answers = () => slurm.run('squeue').catch(() => undefined)
  await until(answers)
  for (const each of polls) writeFileSync(each, '')
  await until(are('after'))
})
