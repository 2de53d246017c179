import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import type { SubmittedJob } from '../../../src/jobs/jobs.ts'
import type { ScheduleStore } from '../../../src/jobs/schedules/schedule-store.ts'
import type { Schedule } from '../../../src/jobs/schedules/schedule.ts'
import { Schedules } from '../../../src/jobs/schedules/schedules.ts'
import type { UserLimits } from '../../../src/placement/limits.ts'
import { fakeTimers } from '../../fixtures/fake-timers.ts'
import { request, storedSchedule } from './fixtures/schedules.ts'

const at = (time: string) => new Date(`2026-01-01T${time}Z`)
const REQUEST = {
  name: '',
  cron: '@hourly',
  timeZone: 'UTC',
  missed: 'skip',
  overlap: 'skip',
  enabled: true,
  request: { script: '/home/ann/report.sh' },
} as const
const ONCE = { key: 'k', fingerprint: 'f' }
const NOT_FOUND = { code: 'SCHEDULE_NOT_FOUND' }

/** Returns a site at 12:10, at which ann's hourly schedule s1 has been due since 10:00. Tests change its fields. */
function newSite() {
  const first = storedSchedule({
    request: request({ environment: { A: '1' }, keptEnvironment: '/old' }),
  })
  const site = {
    first,
    rows: new Map([['s1', first]]),
    limits: {} as Partial<UserLimits>,
    /** The error with which the check of a job fails. */
    refusal: undefined as Error | undefined,
    /** How many further updates lose against another change. */
    conflicts: 0,
    mostOfInserts: [] as (number | null)[],
    submitted: [] as unknown[][],
  }
  const { rows } = site
  const put = (row: Schedule) => (rows.set(row.id, row), row)
  const store: Partial<ScheduleStore> = {
    now: async () => at('12:10:00'),
    list: async (user) => [...rows.values()].filter((row) => (user ?? row.user) === row.user),
    get: async (id) => rows.get(id),
    insert: async (row, most) => (site.mostOfInserts.push(most), put(storedSchedule(row))),
    update: async (id, version, changes) =>
      site.conflicts-- > 0 || rows.get(id)?.version !== version
        ? undefined
        : put(storedSchedule({ ...rows.get(id), ...changes, version: version + 1 })),
    remove: async (id) => rows.delete(id),
    ran: async (id, lastJob) => void put(storedSchedule({ ...rows.get(id), lastJob })),
  }
  const schedules = new Schedules({
    store: store as ScheduleStore,
    jobs: {
      requireRunnable: async () => {},
      prepare: async () => (site.refusal ? Promise.reject(site.refusal) : ({ job: {} } as never)),
      async submitJob(...args) {
        const count = site.submitted.push(args)
        return { job: { id: `j${count}` }, replayed: count > 1 } as SubmittedJob
      },
    },
    limits: { of: async () => site.limits as UserLimits },
    keepEnvironment: async (user, asked) => ({ ...asked, keptEnvironment: `/new/${user}` }),
    minInterval: () => 600,
    requireGroups: () => {},
  })
  const change = (edit: Parameters<Schedules['changeSchedule']>[2]) =>
    schedules.changeSchedule('ann', 's1', edit)
  return Object.assign(site, { schedules, change })
}

t.test('a new schedule has plain fields, its environment, and its next run', async (t) => {
  const { schedules, rows } = newSite()
  const made = await schedules.createSchedule('bob', REQUEST)
  t.match(made.id, /^[a-z0-9]{12}$/)
  t.strictSame(
    rows.get(made.id),
    storedSchedule({
      id: made.id,
      user: 'bob',
      name: 'report.sh',
      overlap: 'skip',
      request: request({ name: 'report.sh', keptEnvironment: '/new/bob' }),
      nextAt: at('13:00:00'),
    }),
  )
  const paused = await schedules.createSchedule('bob', { ...REQUEST, name: 'Own', enabled: false })
  t.strictSame([paused.name, paused.nextAt, rows.size], ['Own', null, 3])
})

t.test('users have 100 schedules, unless their limits differ', async (t) => {
  const site = newSite()
  for (const [limits, most] of [
    [{}, 100],
    [{ schedules: 0 }, 0],
    [{ schedules: 3 }, 3],
  ] as const) {
    site.limits = limits
    await site.schedules.createSchedule('ann', REQUEST)
    t.equal(site.mostOfInserts.at(-1), most)
    t.strictSame(await site.schedules.scheduleLimits('ann'), { most, shortest: 600 })
  }
})

t.test('a repeated request finds its schedule, and no other request does', async (t) => {
  const site = newSite()
  const create = (user: string, once = ONCE) => site.schedules.createSchedule(user, REQUEST, once)
  const made = await create('ann')
  t.match(made.id, /^[a-z0-9]{12}$/)
  await create('bob')
  await create('ann', { ...ONCE, key: 'other' })
  await create('ann', { ...ONCE, fingerprint: 'other' })
  site.refusal = new AtelierError('LIMIT_REACHED')
  t.strictSame([await create('ann'), site.rows.size], [made, 5])
})

t.test('stores no schedule whose time or job is refused', async (t) => {
  const site = newSite()
  const often = { cron: '*/5 * * * *', enabled: false }
  const tooOften = { code: 'BAD_REQUEST', message: /at least 600 seconds apart/ }
  await t.rejects(site.schedules.createSchedule('ann', { ...REQUEST, ...often }), tooOften)
  await t.rejects(site.change(often), tooOften)
  site.refusal = new AtelierError('PROFILE_UNKNOWN')
  await t.rejects(site.schedules.createSchedule('ann', REQUEST), site.refusal)
  await t.rejects(site.change({ request: { profile: 'huge' } }), site.refusal)
  t.strictSame([...site.rows.values()], [site.first])
})

t.test('only the owner can read, change, run or remove a schedule', async (t) => {
  const { schedules, first, submitted } = newSite()
  await t.rejects(schedules.getSchedule('bob', 's1'), NOT_FOUND)
  await t.rejects(schedules.changeSchedule('bob', 's1', { name: 'Mine' }), NOT_FOUND)
  await t.rejects(schedules.runSchedule('bob', 's1'), NOT_FOUND)
  await t.rejects(schedules.removeSchedule('bob', 's1'), NOT_FOUND)
  t.strictSame([await schedules.listSchedules('bob'), submitted], [[], []])
  t.strictSame(
    [await schedules.listSchedules(), await schedules.findSchedule('s1')],
    [[first], first],
  )
})

t.test('of two removals of a schedule, one succeeds', async (t) => {
  const { schedules } = newSite()
  const remove = () => schedules.removeSchedule('ann', 's1')
  await Promise.all([t.resolves(remove()), t.rejects(remove(), NOT_FOUND)])
  await t.rejects(schedules.findSchedule('s1'), NOT_FOUND)
})

t.test('a manual run is the last job of its schedule, unless it is a repetition', async (t) => {
  const { schedules, rows, first, submitted } = newSite()
  const origin = { actor: 'ann', means: 'token' } as const
  t.equal((await schedules.runSchedule('ann', 's1', ONCE, origin)).job.id, 'j1')
  t.strictSame(submitted, [['ann', first.request, ONCE, { schedule: 's1', origin }]])
  await schedules.runSchedule('ann', 's1', ONCE)
  t.equal(rows.get('s1')?.lastJob, 'j1')
})

t.test('only a new time, a pause or a resume moves the next run', async (t) => {
  const { change, first } = newSite()
  const same = { name: 'New', cron: '@hourly', timeZone: undefined, enabled: true }
  t.strictSame(await change(same), { ...first, name: 'New', version: 2 })
  for (const [edit, nextAt] of [
    [{ enabled: false }, null],
    [{ cron: '20 * * * *' }, null],
    [{ enabled: true }, at('12:20:00')],
    [{ cron: '40 * * * *', request: {} }, at('12:40:00')],
    [{ timeZone: 'Asia/Kolkata' }, at('13:10:00')],
  ] as const)
    t.strictSame((await change(edit)).nextAt, nextAt, JSON.stringify(edit))
})

t.test('an edit of the job keeps omitted fields and variables, and null removes one', async (t) => {
  const { change, first } = newSite()
  const edited = await change({ name: 'New', request: { args: ['x'], environment: { B: '2' } } })
  t.equal(edited.name, 'New')
  t.strictSame(edited.request, { ...first.request, args: ['x'], environment: { A: '1', B: '2' } })
  const { request } = await change({ request: { environment: { A: null } } })
  t.strictSame(request.environment, { B: '2' })
})

t.test('another script or command brings its own name and kind', async (t) => {
  const { change } = newSite()
  for (const [edit, expected] of [
    [{ script: '/home/ann/b.sh' }, ['/home/ann/b.sh', null, 'b.sh', 'shell', '/old']],
    [{ script: '/a.py' }, ['/a.py', null, 'a.py', 'python', '/new/ann']],
    [{ command: 'date' }, [null, 'date', 'date', 'command', '/new/ann']],
    [{ script: '/run', kind: 'r', name: 'Own' }, ['/run', null, 'Own', 'r', '/new/ann']],
    [{ args: ['x'] }, ['/run', null, 'Own', 'r', '/new/ann']],
    [{ script: '/run', command: null, kind: 'r' }, ['/run', null, 'Own', 'r', '/new/ann']],
    [{ name: '' }, ['/run', null, 'run', 'r', '/new/ann']],
  ] as const) {
    const { script, command, name, kind, keptEnvironment } = (await change({ request: edit }))
      .request
    t.strictSame([script, command, name, kind, keptEnvironment], expected)
  }
})

t.test('an edit that loses against other changes has 30 attempts', async (t) => {
  const { pass } = fakeTimers(t)
  const site = newSite()
  site.conflicts = 29
  await Promise.all([t.resolveMatch(site.change({ name: 'Won' }), { name: 'Won' }), pass(5000)])
  site.conflicts = 30
  const conflict = { code: 'VERSION_CONFLICT', message: /keeps changing/ }
  await Promise.all([t.rejects(site.change({ name: 'Lost' }), conflict), pass(5000)])
})

t.test('readers of a notebook get HTML without code, unless the schedule has chosen', async (t) => {
  const { schedules, rows, change } = newSite()
  const notebook = { script: '/a.ipynb', notify: { documentTo: ['bob@example.org'] } }
  const created = async (more: object) =>
    (await schedules.createSchedule('ann', { ...REQUEST, request: { ...notebook, ...more } }))
      .request.results?.html
  t.equal(await created({}), 'without-code')
  t.equal(await created({ results: { html: null } }), 'without-code')
  t.equal(await created({ results: { html: 'with-code' } }), 'with-code')
  t.equal(await created({ results: { html: 'none' } }), undefined)
  t.equal(await created({ notify: {} }), undefined)

  const edited = async (edit: object) => (await change({ request: edit })).request.results?.html
  t.equal(await edited({ script: notebook.script }), undefined)
  t.equal(await edited({ notify: notebook.notify }), 'without-code', 'with its first readers')
  t.equal(await edited({ script: '/a.qmd' }), undefined)
  t.equal(await edited({ script: '/b.ipynb' }), 'without-code')
  rows.set('s1', storedSchedule({ request: request({ ...notebook, kind: 'notebook' }) }))
  t.equal(await edited({ notify: { documentTo: ['eva@example.org'] } }), undefined, 'stored choice')
})
