import { existsSync, readFileSync } from 'node:fs'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { until } from '../../fixtures/until.ts'

const isRunning = (pid: string) =>
  existsSync(`/proc/${pid}`) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ')

t.test('SSH into a session', async (t) => {
  const { atelier, user, configure } = await configurableAtelier()
  const folder = await dataDirectory(t)
  await configure('[limits."*"]\nopen_files = 999')
  t.teardown(() => configure(''))
  const { id } = await user.start('jupyterlab', 'Active', { name: 'Thesis', folder })
  const { run, output, start, tokenId } = await signedInLaptop(t, user)
  const openShell = async () => {
    const shell = start(`ssh thesis.atelier 'echo ready; cat'`)
    await shell.until(/ready/)
    return shell
  }

  await t.test("runs with the session's folder and limits, and is in the audit log", async (t) => {
    const ran = await run(`atelier ssh Thesis -- 'pwd; ulimit -n; exit 3'`)
    t.match(ran, { exitCode: 3, stdout: `${folder}\n999` })
    const [entry] = await auditEntries(user, { action: 'session.ssh-connected' })
    t.match(entry?.details, { session: id, byToken: tokenId, resumed: false })
  })

  await t.test('needs no login on the server itself, and leaves no token', async (t) => {
    const cli = new TestCli({ directory: atelier.directory })
    t.match(await cli.run('ssh', id, '--', 'echo', 'inside'), { code: 0, stdout: /^inside/ })
    t.notMatch(JSON.stringify((await user.request('GET', '/api/v1/tokens')).body), /atelier ssh/)
  })

  await t.test('ssh refuses a host key that the server has not sent', async (t) => {
    const ran = await run('ssh -o UserKnownHostsFile=/dev/null thesis.atelier true')
    t.match(ran, { exitCode: 255, stderr: /Host key verification failed/ })
  })

  await t.test('administrators switch off forwarding, or all of it', async (t) => {
    const forwarding = await openShell()
    await configure('[limits."*"]\nssh_forwarding = false')
    t.match(await forwarding.ended, { exitCode: 255, stderr: /switched off forwarding/ })
    t.match((await run('ssh -W 127.0.0.1:1 thesis.atelier')).stderr, /administratively prohibited/)
    t.equal(await output(`ssh-agent ssh -A thesis.atelier 'echo $SSH_AUTH_SOCK'`), '')
    const shell = await openShell()
    await configure('[limits."*"]\nssh = false')
    t.match(await shell.ended, { exitCode: 255, stderr: /does not allow you to use SSH/ })
    t.equal((await user.request('POST', '/api/v1/sessions', { ide: 'ssh' })).status, 403)
    await configure('')
  })

  await t.test(
    'a stop ends all that SSH started, and a connection starts the session again',
    async (t) => {
      const pid = await output(
        `ssh thesis.atelier 'setsid nohup sleep 1000 >/dev/null 2>&1 & echo $!'`,
      )
      t.ok(isRunning(pid))
      const shell = await openShell()
      await user.request('DELETE', `/api/v1/sessions/${id}`)
      await user.untilState(id, 'Stopped')
      t.equal((await shell.ended).exitCode, 255)
      await until(() => !isRunning(pid))
      const again = await run('ssh thesis.atelier echo inside')
      t.match(again, { stdout: 'inside', stderr: /Starting session thesis again/ })
    },
  )

  await t.test('a revoked token closes its connections', async (t) => {
    const shell = await openShell()
    await user.request('DELETE', `/api/v1/tokens/${tokenId}`)
    t.match(await shell.ended, { exitCode: 255, stderr: /Run: atelier login/ })
  })

  await user.request('DELETE', `/api/v1/sessions/${id}?force=true`)
  await user.untilState(id, 'Stopped')
  await user.request('DELETE', `/api/v1/sessions/${id}`)
})
