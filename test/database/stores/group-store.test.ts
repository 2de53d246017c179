import t from 'tap'
import { PostgresGroupStore } from '../../../src/database/stores/jobs/group-store.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { mailedEnds } from '../../../src/database/stores/jobs/mailed-ends.ts'
import type { NewJob } from '../../../src/jobs/job-store.ts'
import { mailEnds } from '../../../src/jobs/mail/mail-ends.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newJob } from '../../fixtures/jobs/job.ts'

const database = await sharedDatabase(t)
const groups = new PostgresGroupStore({ database })
const jobs = new PostgresJobStore({ database })

function sweepOf(sweep: string, more: Partial<NewJob> = {}): [NewJob, NewJob] {
  const row = (index: number) =>
    newJob({
      id: `${sweep}-${index}`,
      user: sweep,
      sweep,
      sweepRow: { index, size: 2, values: [['n', `"${index}"`]] },
      ...more,
    })
  return [row(0), row(1)]
}

const end = (id: string, exitCode: number) =>
  jobs.update(id, 1, { state: 'Finished', exitCode, endedAt: new Date() })

t.test('inserts all jobs of a sweep, or none', async (t) => {
  await t.rejects(groups.insertAll(sweepOf('a'), 1), {
    code: 'LIMIT_REACHED',
    message: /each of these 2 rows/,
  })
  const once = { key: 'k', fingerprint: 'f' }
  const inserted = await groups.insertAll(sweepOf('a'), 2, once)
  t.strictSame(
    inserted?.map(({ sweepRow }) => sweepRow),
    sweepOf('a').map(({ sweepRow }) => sweepRow),
  )
  t.equal(await groups.insertAll(sweepOf('b', { user: 'a' }), null, once), undefined)
  t.strictSame(await groups.sweeps(['b']), [])
})

t.test('a sweep sends one mail at each end, and only its newest jobs count', async (t) => {
  const subjects: string[] = []
  const sendMails = () =>
    mailEnds(mailedEnds(database), { add: async ({ subject }) => void subjects.push(subject) })
  const listed = async (query: object) =>
    (await jobs.list({ user: 'm', onePerSweep: true, limit: 9, ...query })).length
  const rows = sweepOf('m', { notify: { mail: true } })
  await groups.insertAll(rows, null)
  await end('m-0', 0)
  await sendMails()
  await end('m-1', 1)
  await sendMails()
  await sendMails()
  t.strictSame([await listed({}), await listed({ failed: true })], [1, 1])
  await groups.insertAll([{ ...rows[1], id: 'm-again', firstJob: 'm-1' }], null)
  await end('m-again', 0)
  await sendMails()
  t.strictSame(subjects, ['Sweep “fit.sh” did not succeed', 'Sweep “fit.sh” succeeded'])
  t.strictSame([await listed({}), await listed({ failed: true })], [1, 0])
  t.strictSame(
    (await groups.currentJobs('m')).map(({ id }) => id),
    ['m-0', 'm-again'],
  )
})
