import t from 'tap'
import { JobReader } from '../../src/jobs/job-reader.ts'
import { RunningJobs } from '../../src/jobs/running-jobs.ts'
import type { WorkbenchJob } from '../../src/jobs/workbench-job.ts'
import { workbenchJob } from '../fixtures/jobs/job.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

const job = (version: number, changes: Partial<WorkbenchJob> = {}) =>
  workbenchJob({ version, ...changes })

t.test('reports each change once, and ignores late updates', async (t) => {
  const unfinished = new RunningJobs()
  const told: string[] = []
  unfinished.on('changed', ({ state, version }, before) => {
    told.push(`${before?.version ?? '-'} ${version} ${state}`)
  })
  unfinished.apply([job(1), job(3, { state: 'Running' }), job(2), job(3)])
  unfinished.apply([job(5, { state: 'Finished' })])
  unfinished.apply([job(4, { state: 'Running' }), job(5, { state: 'Finished' })])
  t.same(told, ['- 1 Pending', '1 3 Running', '3 5 Finished'])
  t.same(unfinished.all(), [])
  unfinished.apply([job(6, { state: 'Finished', outputBytes: 1 })])
  t.equal(told.at(-1), '- 6 Finished', 'reports changes of an ended job too')
})

t.test('counts jobs of a user as running once they are handed over', async (t) => {
  const unfinished = new RunningJobs()
  const submittedAt = new Date()
  unfinished.apply([
    job(1, { id: 'a' }),
    job(1, { id: 'b', submittedAt }),
    job(1, { id: 'c', submittedAt, state: 'Lost' }),
    job(1, { id: 'd', submittedAt, user: 'bob' }),
  ])
  t.same(
    [unfinished.running('ann'), unfinished.waiting('ann'), unfinished.waiting('bob')],
    [2, 1, 0],
  )
  unfinished.remove('b')
  t.equal(unfinished.running('ann'), 1)
})

t.test('reads the final state of a job even if its hint was lost', async (t) => {
  const table = new Map<string, WorkbenchJob>([
    ['a', job(1, { id: 'a' })],
    ['b', job(1, { id: 'b' })],
  ])
  const store = {
    fails: 0,
    async unfinished() {
      if (this.fails-- > 0) throw new Error('the database is unavailable')
      return [...table.values()].filter(({ state }) => state !== 'Finished')
    },
    async some(ids: readonly string[]) {
      return ids.flatMap((id) => table.get(id) ?? [])
    },
  }
  const unfinished = new RunningJobs()
  const reader = new JobReader({ store, unfinished, log: silent })
  await reader.readAll()
  t.equal(unfinished.all().length, 2)
  const ended: string[] = []
  unfinished.on('changed', ({ id, state }) => ended.push(`${id} ${state}`))
  table.set('a', job(2, { id: 'a', state: 'Finished' }))
  table.delete('b')
  table.set('c', job(1, { id: 'c' }))
  store.fails = 1
  reader.resync()
  reader.changed('c')
  await until(() => unfinished.get('c'))
  await until(() => unfinished.all().length === 1)
  t.same([...new Set(ended)].sort(), ['a Finished', 'c Pending'])
  await reader.stop()
})
