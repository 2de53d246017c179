import t from 'tap'
import { findUnmailedJobs } from '../../../src/database/stores/jobs/unmailed-jobs.ts'
import { PostgresScheduleStore } from '../../../src/database/stores/jobs/schedule-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { newSchedule } from '../../jobs/schedules/fixtures/schedules.ts'

t.test('a job needs its results until the mails to its readers have left the queue', async (t) => {
  const database = await sharedDatabase(t)
  await new PostgresScheduleStore({ database }).insert(newSchedule({ id: 's' }), null)
  await database.query(`
    insert into atelier.jobs (id, user_name, name, kind, node, schedule, notify, is_mailed, ended_at)
    select id, 'ann', 'a', 'r', 'n1', 's', notify::jsonb, is_mailed, ended_at from (values
      ('running', '{"documentTo": ["a@b.c"]}', null, null),
      ('just-ended', '{"documentTo": ["a@b.c"]}', null, now()),
      ('waiting', '{"documentTo": ["a@b.c"]}', true, now()),
      ('sent', '{"documentTo": ["a@b.c"]}', true, now()),
      ('no-readers', '{"mail": true}', null, now())) as given (id, notify, is_mailed, ended_at);
    insert into atelier.mail_deliveries (id, user_name, kind, subject, body, job, state) values
      ('a', 'ann', 'documents', '', '', 'waiting', 'waiting'), ('b', 'ann', 'documents', '', '', 'sent', 'delivered')`)
  t.strictSame(await findUnmailedJobs(database, 's'), ['just-ended', 'running', 'waiting'])
})
