import t from 'tap'
import {
  monthOf,
  USAGE_FIGURES,
  usageRows,
  usageTotal,
} from '../../../src/database/history/usage-report.ts'
import { PostgresHistoryStore } from '../../../src/database/stores/sessions/history-store.ts'
import { PostgresRunningWorkStore } from '../../../src/database/stores/sessions/running-work-store.ts'
import { PostgresUsageStore } from '../../../src/database/stores/monitoring/usage-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'

const GIB = 2 ** 30
const db = await sharedDatabase(t)
const store = new PostgresUsageStore({ database: db })
const unfinished = new PostgresRunningWorkStore({ database: db })

const usesOf = async (user: string, from: string, to: string) =>
  (await store.monthly(from, to)).filter((use) => use.user === user)
/** Returns month, session, job, processor, memory, GPU and busy GPU hours. */
const monthsOf = async (user: string, from: string, to: string) =>
  usageRows(await usesOf(user, from, to), 'month').map((row) => [
    row.name,
    ...USAGE_FIGURES.map((figure) => row[figure]),
  ])
const recentUse = async (user: string) =>
  usageTotal(await usesOf(user, monthOf(new Date(), -1), monthOf(new Date(), 1)))

t.test('a session that spans two months counts in each, by its time there in UTC', async (t) => {
  await db.query(`insert into atelier.sessions (id, user_name, ide, node, state, active_at, options)
    values ('long', 'ann', 'vscode', 'n1', 'Active', '2024-01-31T23:00Z', '{"gpus": 2}')`)
  await db.query(`insert into atelier.usage (kind, id, epoch, at, cpu_percent, memory_bytes, cpu_seconds, peak_memory_bytes, memory_byte_seconds, gpu_seconds)
    values ('session', 'long', 1, now() - interval '2 days', 0, 0, 7200, 0, ${8 * GIB * 3600}, 14400)`)
  await db.query(
    `update atelier.sessions set state = 'Stopped', state_at = '2024-02-01T03:00Z' where id = 'long'`,
  )
  await db.query(`delete from atelier.sessions where id = 'long'`)
  await new PostgresHistoryStore({ database: db }).prune(36_500)
  const [january, february] = [
    ['2024-01', 1, 0, 0.5, 2, 2, 1],
    ['2024-02', 3, 0, 1.5, 6, 6, 3],
  ]
  t.strictSame(await monthsOf('ann', '2023-12', '2024-03'), [january, february])
  t.strictSame(await monthsOf('ann', '2024-01', '2024-01'), [january])
  t.strictSame(await monthsOf('ann', '2024-02', '2024-02'), [february])
})

t.test(
  'a job counts from its start until it ends or is lost, and not while it waits',
  async (t) => {
    await db.query(`insert into atelier.jobs (id, user_name, name, kind, node, state, started_at, ended_at, state_at, cpu_seconds, options)
    values ('done', 'bob', 'j', 'r', 'n1', 'Finished', '2024-03-31T22:00Z', '2024-04-01T00:00Z', now(), 3600, '{"gpus": 4}'),
      ('lost', 'bob', 'j', 'r', 'n1', 'Lost', '2024-05-02T00:00Z', null, '2024-05-02T01:00Z', null, null),
      ('instant', 'bob', 'j', 'r', 'n1', 'Finished', '2024-06-02T00:00Z', '2024-06-02T00:00Z', now(), 36, null),
      ('waits', 'bob', 'j', 'r', 'n1', 'Pending', null, null, now(), null, '{"gpus": 4}')`)
    t.strictSame(await monthsOf('bob', '2024-01', monthOf(new Date())), [
      ['2024-03', 0, 2, 1, 0, 8, 0],
      ['2024-05', 0, 1, 0, 0, 0, 0],
      ['2024-06', 0, 0, 0.01, 0, 0, 0],
    ])
  },
)

t.test(
  'a running session counts until now, and its memory only while it is measured',
  async (t) => {
    await db.query(`insert into atelier.sessions (id, user_name, ide, node, state, active_at)
    values ('runs', 'cyd', 'vscode', 'n1', 'Active', now() - interval '10 hours')`)
    const measureAfter = async (gap: string) => {
      await db.query(`update atelier.usage set at = now() - $1::interval where id = 'runs'`, [gap])
      const use = { cpuPercent: 0, memoryBytes: 12 * GIB, cpuSeconds: 0, gpuPercent: 150 }
      await unfinished.note([{ kind: 'session', id: 'runs', epoch: 1, ...use }])
      return (await recentUse('cyd')).memoryGibHours
    }
    t.equal(await measureAfter('0'), 0)
    t.equal(await measureAfter('1 hour'), 1, 'five minutes of 12 GiB')
    t.equal(await measureAfter('2 hours'), 2)
    t.equal((await recentUse('cyd')).busyGpuHours, 0.25, 'ten minutes of one and a half GPUs')
    t.equal(Math.floor((await recentUse('cyd')).sessionHours), 10)
  },
)

t.test('a user counts in each group, and once in the total', async (t) => {
  await store.bill('ann', ['all', 'lab'])
  const uses = await store.monthly('2024-01', '2024-12')
  const rows = usageRows(uses, 'group')
  t.strictSame(
    rows.map(({ name, users, gpuHours }) => [name, users, gpuHours]),
    [
      ['all', 1, 8],
      ['lab', 1, 8],
      [null, 1, 8],
    ],
  )
  t.match(usageTotal(uses), { users: 2, gpuHours: 16 })
})

t.test('the last activity is that of the user, not of a schedule', async (t) => {
  const lastActive = async () => (await store.activity(['dan'])).get('dan')?.lastActive
  t.equal(await lastActive(), null)
  await db.query(`insert into atelier.jobs (id, user_name, name, kind, node, created_at, schedule)
    values ('own', 'dan', 'j', 'r', 'n1', '2024-01-01T00:00Z', null), ('tick', 'dan', 'j', 'r', 'n1', now(), 's')`)
  t.strictSame(await lastActive(), new Date('2024-01-01T00:00Z'))
  await db.query(`insert into atelier.sessions (id, user_name, ide, node, last_used_at)
    values ('used', 'dan', 'vscode', 'n1', '2024-02-01T00:00Z')`)
  t.strictSame(await lastActive(), new Date('2024-02-01T00:00Z'))
})

t.test('one query returns the activity of many users, also of unknown ones', async (t) => {
  const activity = await store.activity(['nobody', 'dan'])
  t.strictSame(activity.get('nobody'), { lastActive: null, tokens: 0, schedules: 0 })
  t.equal(activity.size, 2)
})

t.test('the capacity is that of online nodes, against the work on their own servers', async (t) => {
  await db.query(`insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, processors, memory_bytes)
    values ('up', 'i', 'b', 'u', 'v', now() + interval '1 hour', 4, 64), ('down', 'i', 'b', 'u', 'v', now(), 4, 64)`)
  await db.query(`insert into atelier.sessions (id, user_name, ide, node, cluster)
    values ('here', 'eve', 'vscode', 'up', null), ('there', 'fay', 'vscode', 'up', 'Slurm')`)
  const use = { kind: 'session', epoch: 1, cpuSeconds: 0 } as const
  await unfinished.note([
    { ...use, id: 'here', cpuPercent: 50, memoryBytes: 16 },
    { ...use, id: 'there', cpuPercent: 1, memoryBytes: 99 * GIB },
  ])
  t.strictSame(await unfinished.capacity(['Slurm']), [
    { node: 'up', processors: 4, memoryBytes: 64, usedCpuPercent: 50, usedMemoryBytes: 16 },
  ])
  t.equal((await unfinished.users(1, 'memoryBytes'))[0]?.user, 'fay')
})
