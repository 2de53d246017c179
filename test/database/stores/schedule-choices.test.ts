import t from 'tap'
import { listScheduleChoices } from '../../../src/database/stores/images/schedule-choices.ts'
import { schedulesUsing } from '../../../src/jobs/schedules/image-schedules.ts'
import { database as newDatabase, migrated } from '../../fixtures/database.ts'

t.test(
  'a schedule uses an image by its option, its profile, or that of its last run',
  async (t) => {
    const database = await migrated(t, await newDatabase(t))
    await database.query(`insert into atelier.jobs (id, user_name, name, kind, script, node, profile)
    values ('job000000001', 'ada', 'a', 'shell', '/a.sh', 'one', 'course')`)
    const requests = {
      option: { options: { image: 'tools' } },
      local: { options: { image: 'tools' }, cluster: 'Local' },
      profile: { profile: 'course' },
      usual: { profile: null },
      other: { options: { image: 'other' } },
      slurm: { options: { image: 'tools' }, cluster: 'Slurm' },
      remote: { profile: 'remote' },
      plain: {},
    }
    for (const [id, request] of Object.entries(requests)) {
      await database.query(
        `insert into atelier.schedules (id, user_name, name, cron, time_zone, missed, overlap, enabled, request, last_job)
       values ($1, 'ada', $1, '* * * * *', 'UTC', 'skip', 'skip', true, $2, $3)`,
        [id, JSON.stringify(request), id === 'usual' ? 'job000000001' : null],
      )
    }
    const profiles = { course: { image: 'tools' }, remote: { image: 'tools', cluster: 'Slurm' } }
    const schedules = await listScheduleChoices(database)
    t.strictSame(
      schedulesUsing('tools', schedules, { profiles, clusters: [null] }).map(({ id }) => id),
      ['local', 'option', 'profile', 'usual'],
    )
  },
)
