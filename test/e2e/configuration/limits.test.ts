import { readFile } from 'node:fs/promises'
import { getPriority } from 'node:os'
import t from 'tap'
import { groupsOf } from '../../../src/system/accounts/accounts.ts'
import type { SessionResponse } from '../../fixtures/api.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { runInSession, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

const MIB = 2 ** 20
const PROFILES = `
[profiles.large]
title = "Large"
cpus = 8
[profiles.small]
cpus = 0.5
`

t.test('limits apply to users and their sessions and change with SIGHUP', async (t) => {
  const { user, configure } = await configurableAtelier()
  const me = (await user.request<{ user: string }>('GET', '/api/v1/me')).body.user
  const [group = ''] = await groupsOf(me)
  const limits = async () =>
    (await user.request<{ sessions: object }>('GET', '/api/v1/limits')).body
  await configure(PROFILES)

  t.match(await limits(), {
    sessions: { used: 0, most: null },
    memoryBytes: null,
    ides: null,
    stopIdleAfterSeconds: 345_600,
  })

  await t.test('the limits of all users, a group and a single user are combined', async (t) => {
    await configure(
      [
        PROFILES,
        '[limits."*"]\nsessions = 1\ncpus = 1\nmemory_mib = 300\nopen_files = 999\nides = ["vscode"]',
        `[limits."@${group}"]\nides = ["jupyterlab", "rstudio"]\nprocesses = 60\nsessions = 9`,
        `[limits.${me}]\nprofiles = ["small", "large"]\nsessions = 2\nnice = 3`,
      ].join('\n'),
    )
    t.match(
      await limits(),
      strictly({
        sessions: { used: 0, most: 2 },
        cpus: 1,
        memoryBytes: 300 * MIB,
        processes: 60,
        openFiles: 999,
        nice: 3,
        ides: ['jupyterlab', 'rstudio'],
      }),
    )
    const { body } = await user.request<{ items: object[] }>('GET', '/api/v1/profiles')
    t.match(
      body.items,
      strictly([
        { name: 'small', cpus: 0.5, memoryBytes: 300 * MIB },
        { name: 'large', title: 'Large', cpus: 1, memoryBytes: 300 * MIB },
      ]),
    )
    const refused = await user.request<ErrorResponse>('POST', '/api/v1/sessions', { ide: 'vscode' })
    t.match(refused, { status: 403, body: { error: { code: 'IDE_NOT_ALLOWED' } } })
    t.match(refused.body.error.message, /You can start: jupyterlab, rstudio/)
    const unknown = { ide: 'jupyterlab', profile: 'huge' }
    t.match(await user.request('POST', '/api/v1/sessions', unknown), {
      status: 409,
      body: { error: { code: 'PROFILE_UNKNOWN', message: /small, large/ } },
    })
  })

  const usual = await user.start('jupyterlab')
  t.match(usual, { profile: 'small' }, 'the first profile is the default')
  await endSession(user, usual)
  const session = await user.start('jupyterlab', 'Active', { profile: 'large' })

  await t.test('the limits of a session apply to its processes', async (t) => {
    t.match(session, { profile: 'large', limits: { cpus: 1, memoryBytes: 300 * MIB } })
    const { pid } = await ideState(user, session)
    const read = (file: string) => readFile(`/proc/${pid}/${file}`, 'utf8')
    t.match(await read('limits'), /Max open files +999 +999 /)
    t.equal(getPriority(Number(pid)), Math.min(getPriority() + 3, 19), 'adds to our own nice value')
    const measured = await until(async () => {
      const now = await user.session(session.id)
      return now.memoryBytes !== null && now
    })
    t.ok(Number(measured.memoryBytes) > MIB && Number(measured.memoryBytes) < 300 * MIB)
  })

  await t.test('a start over the session limit is refused with the reason', async (t) => {
    const start = () =>
      user.request<SessionResponse & ErrorResponse>('POST', '/api/v1/sessions', {
        ide: 'jupyterlab',
      })
    const answers = await Promise.all(Array.from({ length: 5 }, start))
    const started = answers.filter(({ status }) => status === 201)
    t.equal(started.length, 1)
    for (const { status, body } of answers.filter((each) => each.status !== 201)) {
      t.match([status, body.error.code], strictly([409, 'LIMIT_REACHED']))
      t.equal(body.error.message, 'You have 2 of 2 sessions; stop one first.')
    }
    t.match(await limits(), { sessions: { used: 2, most: 2 } })
    const id = started[0]?.body.id ?? ''
    await user.untilState(id, 'Active')
    await user.request('DELETE', `/api/v1/sessions/${id}`)
    await user.untilState(id, 'Stopped')
    t.match(await limits(), { sessions: { used: 1, most: 2 } })
    await user.request('DELETE', `/api/v1/sessions/${id}`)
  })
  await endSession(user, session)

  for (const [what, program, reason] of [
    ['memory', 'x = bytearray(400 << 20)', /reached its memory limit of 300 MiB/],
    [
      'processes',
      'import subprocess; all = [subprocess.Popen(["sleep", "1000"]) for each in range(80)]',
      /limit of 60 processes and threads/,
    ],
  ] as const) {
    await t.test(`a session at its ${what} limit reports it and keeps running`, async (t) => {
      const full = await user.start('jupyterlab', 'Active', { profile: 'large' })
      await runInSession(user, full, `/usr/bin/python3 -c '${program}' >/dev/null 2>&1 &`)
      const now = await until(async () => {
        const now = await user.session(full.id)
        return reason.test(now.reason ?? '') && now
      })
      t.match(now.state, /Active|Idle/)
      await endSession(user, full)
    })
  }

  await t.test('running sessions are stopped by the time limits of their user', async (t) => {
    await configure('[sessions]\nidle_after_seconds = 1')
    const idle = await user.start('jupyterlab')
    await configure(
      `[limits."*"]\nstop_idle_after_seconds = 1\n[limits.${me}]\nstop_idle_after_seconds = 4\n`,
    )
    const { reason } = await user.untilState(idle.id, 'Stopped')
    t.equal(reason, 'Stopped after 4 seconds of inactivity.')
    await user.request('DELETE', `/api/v1/sessions/${idle.id}`)

    const ofGroup = (age: number) =>
      `[limits."@${group}"]\nstop_idle_after_seconds = 0\nmaximum_age_seconds = ${age}\n`
    await configure(ofGroup(2000))
    const last = await user.start('jupyterlab')
    t.equal((await user.session(last.id)).stopsFor, 'age')
    await configure(ofGroup(2))
    const old = await user.untilState(last.id, 'Stopped')
    t.equal(old.reason, 'Stopped because it reached the maximum age of 2 seconds.')
    await user.request('DELETE', `/api/v1/sessions/${last.id}`)
  })
})

t.test('the limits of the site and of its nodes refuse a session, and say why', async (t) => {
  const { user, configure } = await configurableAtelier()
  await configure('')
  const session = await user.start('jupyterlab')
  t.teardown(() => endSession(user, session))
  for (const [limit, message] of [
    ['site_limit = 1', /^All users together have reached the limit of 1 session\./],
    ['node_limit = 1', /^All available servers have reached their limit/],
  ] as const) {
    await configure(`[sessions]\n${limit}`)
    t.match(await user.request('POST', '/api/v1/sessions', { ide: 'jupyterlab' }), {
      status: 409,
      body: { error: { code: 'LIMIT_REACHED', message } },
    })
  }
  await configure('')
})
