import t from 'tap'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

const CONFIG = `[sessions]\nidle_after_seconds = 2
[profiles.small]\nmemory_mib = 300\n[profiles.large]\nmemory_mib = 600\n`

t.test('a session says what keeps it active, and a prompt does not', async (t) => {
  const { atelier, user, configure } = await configurableAtelier()
  await configure(CONFIG)
  const cli = new TestCli(atelier)
  const show = async (id: string) => (await cli.run('session', 'show', id)).stdout
  const session = await user.start('jupyterlab', 'Active', { profile: 'small' })
  const { id } = session
  // The pipe keeps the terminal's input open.
  const command = 'sleep 9h & echo $! >"$ATELIER_DIRECTORY/pid"; wait; exec /usr/bin/python3'
  await runInSession(
    user,
    session,
    `(sleep 1d | SHELL=/bin/sh script -qec '${command}' /dev/null) >/dev/null 2>&1 &`,
  )
  await until(async () => /Active +kept active by sleep since 20/.test(await show(id)))
  const { body } = await user.request<{ items: { keptActive?: object }[] }>(
    'GET',
    '/api/v1/dashboard/work',
  )
  t.match(body.items[0]?.keptActive, { sign: 'terminal', programs: { 0: 'sleep' } })

  await runInSession(user, session, 'kill $(cat "$ATELIER_DIRECTORY/pid")')
  await user.untilState(id, 'Idle')
  t.notMatch(await show(id), 'kept active')
  t.match((await user.request('GET', `/api/v1/sessions/${id}/running`)).body, {
    terminalPrograms: 1,
  })

  await t.test(
    'restart --profile stops a running session only for a profile of its user',
    async (t) => {
      const refused = await cli.run('session', 'restart', id, '--profile', 'lagre')
      t.match(refused, { code: 1, stderr: 'Available: small, large.' })
      t.match(await user.session(id), { desired: 'running' })
      t.match(await cli.run('session', 'restart', id, '--profile', 'large', '--wait'), { code: 0 })
      t.match(await user.session(id), { profile: 'large', limits: { memoryBytes: 600 * 2 ** 20 } })
    },
  )
})
