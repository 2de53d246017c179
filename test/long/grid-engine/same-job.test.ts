import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runsTheSameJobs } from '../../fixtures/jobs/same-job.ts'
import type { Cases } from '../../fixtures/jobs/same-job-workbench.ts'
import { until } from '../../fixtures/until.ts'
import { type GridEngine, startGridEngine } from './fixtures/grid-engine.ts'

const casesOn = (grid: GridEngine): Cases => ({
  async 'choices become options of qsub, and other users see no secret'(t, bench) {
    const options = { queue: 'short.q', cpus: 2, memoryMib: 100, gpus: 1, timeLimitSeconds: 600 }
    const environment = { SECRET: 'hidden-word' }
    const job = await bench.submit('1 a:b.sh', 'echo up; sleep 1000', { options, environment })
    await until(async () => (await bench.output(job)) === 'up\n')
    const details = await grid.run('qstat', '-j', 'atelier-1_a_b.sh')
    for (const wanted of [/gpu=1/, /h_rt=600/, /mem_free=50M/, /smp range: 2/, /short\.q/]) {
      t.match(details, wanted)
    }
    t.notMatch(details, 'hidden-word')
    t.match(details, /^script_file: +\/bin\/bash$/m, 'the spool has no script')
    const folders = join(bench.account.home, '.local/share/atelier/grid-engine')
    const files = readdirSync(folders, { recursive: true, encoding: 'utf8' })
    t.strictSame(
      files.filter((file) => file.includes('submission')),
      [],
    )
    await bench.user.request('POST', `/api/v1/jobs/${job.id}/stop`, { force: true })
    t.equal((await bench.result(job)).job.state, 'Killed')
  },

  async 'a refusal has the reason of Grid Engine'(t, bench) {
    const { job } = await bench.run('refused.sh', 'true', { options: { account: 'nope' } })
    t.match(job, { state: 'Failed', reason: /^Grid Engine refused: .*nope/ })
  },

  async 'exit code 99 does not run a job again'(t, bench) {
    const { job, output } = await bench.run('again.sh', 'echo ran; exit 99')
    t.strictSame([job.state, job.exitCode, output], ['Finished', 99, 'ran\n'])
    await until(async () => (await grid.run('qstat', '-u', '*')) === '')
  },

  async 'a job that reaches its time limit says so'(t, bench) {
    const { job } = await bench.run('late.sh', 'sleep 1000', { options: { timeLimitSeconds: 60 } })
    t.match(job, { state: 'Killed', reason: /time limit/ })
  },

  async 'a job in the error state fails with the reason, and leaves the queue'(t, bench) {
    await grid.run('qmod', '-d', '*')
    const job = await bench.submit('error.sh', 'echo ran')
    await until(async () => (await grid.run('qstat', '-u', '*')) !== '')
    await grid.run('qalter', '-wd', '/missing', 'atelier-error.sh')
    await grid.run('qmod', '-e', '*')
    t.match((await bench.result(job)).job, { state: 'Failed', reason: /chdir to \/missing/ })
    t.equal(await grid.run('qstat', '-u', '*'), '')
  },
})

t.test('jobs on Grid Engine run as everywhere', async (t) => {
  const grid = await startGridEngine(t)
  await runsTheSameJobs(t, {
    cluster: { type: 'grid-engine', config_file: grid.configFile },
    keepsOrder: false,
    addsGroup: true,
    cases: casesOn(grid),
    async makeJobsWait() {
      await grid.run('qmod', '-d', '*')
      return undefined
    },
  })
})
