import t from 'tap'
import { signIn, type SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { withBuiltInDatabase } from '../../fixtures/postgres/built-in-database.ts'
import { runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { sharedAtelier } from '../../fixtures/shared-atelier.ts'

t.test('sessions from the command line', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const cli = new TestCli(atelier)
  let id = ''

  await t.test('a session is started, listed and opened', async (t) => {
    const start = ['session', 'start', 'jupyterlab', '--name', 'my thesis', '--wait']
    const session = await cli.json<SessionResponse>(...start)
    t.match(session, { name: 'my thesis', ide: 'jupyterlab', state: 'Active' })
    id = session.id
    const { stdout } = await cli.run('session', 'list')
    t.match(stdout, /^ID .*STATE/)
    t.match(stdout, new RegExp(`\n${id}  my thesis  jupyterlab  Active  20`))

    const opened = await cli.run('session', 'open', 'my thesis')
    const link = new URL(opened.stdout.trim())
    t.equal(link.searchParams.get('next'), `/s/${id}/`)
    const other = await signIn(link.href)
    t.equal((await other.fetch(`/s/${id}/lab`)).status, 200)
  })

  await t.test('the command is named atelier in a terminal of the session', async (t) => {
    const session = await user.session(id)
    const output = await runInSession(user, session, 'atelier session open nobody 2>&1')
    t.match(output, /To see your sessions, run: atelier session list\n$/)
  })

  await t.test('an error is one sentence, or a code with --json, and exits with 1', async (t) => {
    const unknown = await cli.run('session', 'stop', 'nobody')
    t.match(unknown, { code: 1, stdout: '', stderr: /^atelier: There is no session nobody\..*\n$/ })
    const asJson = await cli.run('session', 'open', 'nobody', '--json')
    t.match(JSON.parse(asJson.stderr), { error: { code: 'SESSION_NOT_FOUND' } })
    const bad = await cli.run('session', 'start', 'vscode', '--name', 'x'.repeat(101), '--json')
    t.match(JSON.parse(bad.stderr), { error: { code: 'BAD_REQUEST' } }, "the API's error code")
    const above = await cli.run('token', 'revoke', '..')
    t.match(
      above,
      { code: 1, stderr: /Nothing has the id or name/ },
      'an id cannot change the request path',
    )
    const elsewhere = new TestCli({ directory: `${atelier.directory}/none` })
    t.match(await elsewhere.run('session', 'list'), {
      code: 1,
      stderr: /Start it with: npm start\n$/,
    })
  })

  await t.test('a session is stopped, started again, and removed', async (t) => {
    const stopping = await cli.run('session', 'stop', id)
    t.match(stopping, { code: 0, stdout: `${id}  Stopping\n` })
    await user.untilState(id, 'Stopped')
    const again = await cli.json<SessionResponse>('session', 'restart', id)
    t.match(again, { id, name: 'my thesis', ide: 'jupyterlab', state: 'Starting' })
    t.match(await cli.run('session', 'restart', id), { code: 1, stderr: /has not ended/ })
    t.match(await cli.run('session', 'remove', id), { code: 1, stderr: /has not ended/ })
    t.match(await cli.run('session', 'stop', id, '--force'), { code: 0 })
    await user.untilState(id, 'Stopped')
    t.match(await cli.run('session', 'stop', id), { code: 0, stdout: `${id}  Stopped\n` })
    t.match(await cli.run('session', 'remove', id), { code: 0, stdout: `${id}  removed\n` })
    t.equal((await user.request('GET', `/api/v1/sessions/${id}`)).status, 404)
  })
})

t.test('ide list works while Atelier is not running', async (t) => {
  const directory = await dataDirectory(t)
  const cli = new TestCli({ directory })
  const { code, stdout } = await cli.run('ide', 'list')
  t.equal(code, 0)
  t.match(stdout, /^IDE .*STATE.*\njupyterlab .*\njupyter-notebook .*\nvscode .*\nrstudio /)
})

t.test('usage from the command line', async (t) => {
  const { atelier, user } = await sharedAtelier()
  const cli = new TestCli(atelier)
  await withBuiltInDatabase(atelier.directory, (client) =>
    client.query(`insert into atelier.session_history
        (id, session, epoch, user_name, ide, node, created_at, active_at, ended_at, state, cpu_seconds, gpus)
      select 'u' || name, 'u' || name, 1, name, 'vscode', 'n', now(), '2024-05-01T00:00Z', '2024-05-01T02:00Z', 'Stopped', 1800, 3
      from unnest(array['=gone', 'nobody']) as name`),
  )
  const usage = (...args: string[]) => cli.run('usage', '--to', '2024-05', ...args)
  t.match((await usage()).stdout, /\nnobody +1 +2\.0 +0\.0 +0\.5 +0\.0 +6\.0\n\(total\) +2 +4\.0/)
  t.match((await usage('--by', 'group')).stdout, /\nnogroup +1 .*\n\(no group\) +1 /)
  t.match((await usage('--by', 'month', '--of-group', 'nogroup')).stdout, /\n2024-05 +1 /)
  const { stdout: csv } = await usage('--of-user', '=gone', '--csv')
  t.equal(csv.split('\r\n')[1], `"'=gone",1,2,0,0.5,0,6`)
  const [exported] = await auditEntries(user, { action: 'admin.exported', user: '=gone' })
  t.equal(exported?.details['report'], 'usage')
  const file = await user.fetch('/api/v1/usage?to=2024-05&user==gone&format=csv')
  t.equal(Buffer.from(await file.arrayBuffer()).toString(), csv)
  t.match(await usage('--from', '2024-06'), { code: 1, stderr: /must not be later than 2024-05/ })
  t.match(await usage('--from', 'May'), { code: 2, stderr: /a month such as 2026-11/ })
})
