import t from 'tap'
import { findDoomedSchedules } from '../../../src/database/stores/jobs/doomed-schedules.ts'
import { PostgresScheduleStore } from '../../../src/database/stores/jobs/schedule-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newSchedule } from '../../jobs/schedules/fixtures/schedules.ts'

const BROKEN = 'The environment /a/.venv is not used, because it has no Python here.'
const ARRAY = { directives: [{ line: 2, text: '--array=1-9', effect: 'ignored', reason: null }] }

t.test('finds the schedules whose last run with 0.5.0 had what is refused now', async (t) => {
  const database = await sharedDatabase(t)
  const runs = {
    array: { batch: ARRAY },
    broken: { warnings: [BROKEN] },
    clean: {},
    harmless: { warnings: ['The report lacks its pictures and styles.'] },
    keeping: { warnings: [BROKEN], kept: '/b/.venv' },
    later: { warnings: [BROKEN], at: '2999-01-01' },
    renv: { warnings: ['/a/renv.lock names R 3.5, which this server does not have.'] },
  }
  for (const [id, run] of Object.entries<Record<string, unknown>>(runs)) {
    await new PostgresScheduleStore({ database }).insert(newSchedule({ id }), null)
    const { warnings, batch, kept = '', at = '2020-01-01' } = run
    await database.query(
      `insert into atelier.jobs (id, user_name, name, kind, node, schedule, warnings, batch, kept_environment, created_at)
       values ($1, 'ann', 'a', 'shell', 'n1', $1, $2, $3, $4, $5)`,
      [id, JSON.stringify(warnings), JSON.stringify(batch), kept, at],
    )
  }
  const ids = (await findDoomedSchedules(database)).map(({ id }) => id)
  t.strictSame(ids, ['array', 'broken', 'renv'])
})
