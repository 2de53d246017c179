import { existsSync } from 'node:fs'
import { chmod } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import type { SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { leavesNothing } from '../../fixtures/hosts/leaves-nothing.ts'
import { changeIde } from '../../fixtures/sessions/misbehaving-ide.ts'
import { usePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

interface ErrorResponse {
  readonly error: { readonly code: string; readonly message: string }
}

t.test('a broken IDE gives a clear error and leaves nothing behind', async (t) => {
  const { atelier, user, configure, ides } = await configurableAtelier()
  const quickStop = '[sessions]\nstop_timeout_seconds = 1\n'
  await configure(quickStop)
  t.teardown(() => usePlainIde(ides))

  const cases: [name: string, script: string, reason: RegExp, logTail: RegExp][] = [
    ['dies at once', 'echo no licence >&2; exit 3', /exit code 3/, /^no licence$/],
    ['cannot be run', 'exec /does/not/exist', /could not run/, /does\/not\/exist/],
    ['leaves a process behind', 'setsid sleep 1000 & exit 1', /exit code 1/, /^$/],
    [
      'prints megabytes',
      'yes "a line of an IDE" | head -c 20000000; exit 5',
      /exit code 5/,
      /a line of an IDE/,
    ],
  ]
  for (const [name, script, reason, logTail] of cases) {
    await t.test(name, async (t) => {
      await changeIde(ides, script)
      const failed = await user.start('jupyterlab', 'Failed')
      t.match(failed, { reason, logTail })
      t.ok((failed.logTail ?? '').length < 30_000, 'the stored log is short')
      await leavesNothing(t, atelier.directory, user, failed)
    })
  }

  for (const [name, begin] of [
    ['never gets ready', ''],
    ['ignores SIGTERM', 'trap "" TERM;'],
  ] as const) {
    await t.test(name, async (t) => {
      const marks = await dataDirectory(t)
      await chmod(marks, 0o777)
      const running = join(marks, 'running')
      await changeIde(ides, `${begin} echo waiting; : >'${running}'; exec sleep 1000`)
      const { id } = await user.start('jupyterlab', 'Starting')
      // The limit begins now, because a busy machine could reach it before the IDE runs.
      await until(() => existsSync(running))
      await configure(`${quickStop}start_timeout_seconds = 2\n`)
      const failed = await user.untilState(id, 'Failed')
      t.match(failed, { reason: /did not answer within 2 seconds/, logTail: /^waiting$/ })
      await leavesNothing(t, atelier.directory, user, failed)
      await configure(quickStop)
    })
  }

  await t.test('a starting session can be killed', async (t) => {
    await changeIde(ides, 'trap "" TERM; while :; do sleep 1; done')
    const { body } = await user.request<SessionResponse>('POST', '/api/v1/sessions', {
      ide: 'jupyterlab',
    })
    t.equal((await user.request('DELETE', `/api/v1/sessions/${body.id}?force=true`)).status, 202)
    await leavesNothing(t, atelier.directory, user, await user.untilState(body.id, 'Stopped'))
  })

  await t.test(
    'the error for a missing IDE contains the command that installs the IDE',
    async (t) => {
      const { status, body } = await user.request<ErrorResponse>('POST', '/api/v1/sessions', {
        ide: 'vscode',
      })
      t.match({ status, body }, { status: 409, body: { error: { message: /ide install vscode/ } } })
      const { body: left } = await user.request<object>('GET', '/api/v1/sessions')
      t.strictSame(left, { items: [], next: null })
    },
  )
})
