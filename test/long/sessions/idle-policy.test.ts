import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

/** Tests start sessions with a long `stop`, because a busy machine could stop them before the test sees them. */
const limits = (stop: number, age = 0) =>
  `[sessions]\nidle_after_seconds = 1\nstop_idle_after_seconds = ${stop}\nmaximum_age_seconds = ${age}\nkeep_at_most_seconds = 3700\n`

t.test('idle sessions are stopped unless their owner keeps them', async (t) => {
  const { atelier, user, configure } = await configurableAtelier()
  const remove = ({ id }: SessionResponse) => user.request('DELETE', `/api/v1/sessions/${id}`)
  await configure(limits(2000))

  await t.test('a polling tab does not keep a session active', async (t) => {
    const polled = await user.start('jupyterlab', 'Active')
    const polling = setInterval(() => {
      for (const path of ['api/kernels', 'api/terminals', 'api/contents?content=1']) {
        void user.fetch(polled.url + path).catch(() => undefined)
      }
    }, 500)
    t.teardown(() => clearInterval(polling))
    await user.untilState(polled.id, 'Idle')
    t.match(await user.session(polled.id), { stopsFor: 'idle', keepUntil: null })
    await configure(limits(3))
    const stopped = await user.untilState(polled.id, 'Stopped')
    clearInterval(polling)
    t.equal(stopped.reason, 'Stopped after 3 seconds of inactivity.')
    const log = await readFile(join(atelier.directory, 'log', 'node.log'), 'utf8')
    t.match(log, 'a session reached a limit')
    await remove(stopped)
  })

  await t.test('an idle session becomes active when a user opens it', async () => {
    await configure(limits(2000))
    const session = await user.start('jupyterlab', 'Idle')
    // A second later it is idle again.
    await until(async () => {
      await user.fetch(`${session.url}lab`)
      return (await user.session(session.id)).state === 'Active'
    })
    await configure(limits(1))
    await remove(await user.untilState(session.id, 'Stopped'))
  })

  await t.test('a session is not stopped for inactivity while its owner keeps it', async (t) => {
    await configure(limits(2000))
    const [kept, other] = await Promise.all([user.start('jupyterlab'), user.start('jupyterlab')])
    const keep = (until: unknown) =>
      user.request<SessionResponse & ErrorResponse>('PUT', `/api/v1/sessions/${kept.id}/keep`, {
        until,
      })
    const inAnHour = new Date(Date.now() + 3_600_000).toISOString()
    t.match(await keep(inAnHour), { status: 200, body: { keepUntil: inAnHour } })
    for (const [wrong, message] of [
      ['tomorrow', /until: must be a time such as/],
      ['2020-01-01T00:00:00Z', /until: must be in the future/],
      ['2999-01-01T00:00:00Z', /until: must not be later than \d/],
      [new Date(Date.now() + 3_900_000).toISOString(), /must not be later than/],
      [undefined, /until/],
    ] as const) {
      const { status, body } = await keep(wrong)
      t.match([status, body.error.message], strictly([400, message]))
    }
    await configure(limits(2))
    await remove(await user.untilState(other.id, 'Stopped'))
    t.match(await user.session(kept.id), { state: 'Idle', stopsAt: inAnHour })
    t.match(await keep(null), { status: 200, body: { keepUntil: null } })
    await user.untilState(kept.id, 'Stopped')
    t.match(await keep(inAnHour), { status: 410, body: { error: { code: 'SESSION_ENDED' } } })
    const nobodys = await user.request('PUT', '/api/v1/sessions/abc/keep', { until: null })
    t.equal(nobodys.status, 404)
    await remove(kept)
  })

  await t.test('a node restart keeps the idle time, and SIGHUP applies new limits', async (t) => {
    await configure(limits(2000))
    const session = await user.start('jupyterlab', 'Idle')
    // The first measurement of each node counts the CPU time of the session's start as activity.
    const before = await until(async () => {
      const now = await user.session(session.id)
      return now.cpuPercent !== null && now.cpuPercent < 5 && now.stopsAt
    })
    await atelier.kill('node')
    const after = await until(async () => {
      const now = await user.session(session.id).catch(() => undefined)
      return now?.stopsAt
    })
    // Activity of the last 30 seconds may not be stored yet.
    const change = Date.parse(after) - Date.parse(before)
    t.ok(change <= 0 && change > -31_000, `${change} ms`)
    await user.untilState(session.id, 'Idle')
    await configure(limits(4))
    const stopped = await user.untilState(session.id, 'Stopped')
    t.equal(stopped.reason, 'Stopped after 4 seconds of inactivity.')
    await remove(stopped)
  })
})
