import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { auditEntries } from '../../fixtures/audit.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { CONFIGURED_HOST, configurableAtelier } from '../../fixtures/configurable-atelier.ts'
import { changeIde } from '../../fixtures/sessions/misbehaving-ide.ts'
import { usePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { endSession } from '../../fixtures/shared-atelier.ts'
import { until } from '../../fixtures/until.ts'

t.test('the command line finds Atelier on its configured address', async (t) => {
  const { atelier } = await configurableAtelier()
  t.equal(new URL(atelier.address).hostname, CONFIGURED_HOST)
  t.match(await new TestCli(atelier).run('session', 'list'), { code: 0, stderr: '' })
})

t.test('SIGHUP reloads the configuration without a restart', async (t) => {
  const shared = await configurableAtelier()
  const { atelier, user, configFile, ides } = shared
  await changeIde(ides, 'exec sleep 1000')
  t.teardown(() => usePlainIde(ides))
  const begin = '[sessions]\nstop_timeout_seconds = 1\n'
  await shared.configure(begin)
  const configure = (text: string) => writeFile(configFile, text)
  /** The length of the output that the test has already checked. */
  let seen = atelier.output().length
  const news = () => atelier.output().slice(seen)
  const fail = async () => {
    const failed = await user.start('jupyterlab', 'Failed')
    await endSession(user, failed)
    return failed
  }
  const log = (name: string) => readFile(join(atelier.directory, 'log', `${name}.log`), 'utf8')
  const node = await atelier.pid('node')
  const launcher = await atelier.pid('launcher')

  await t.test('new session limits apply at once in the node and the Launcher', async (t) => {
    const waiting = await user.start('jupyterlab', 'Starting')
    await shared.configure(`${begin}start_timeout_seconds = 1\n[node]\nname = "other"\n`)
    const failed = await user.untilState(waiting.id, 'Failed')
    t.equal(failed.reason, 'It did not answer within 1 seconds.')
    t.match(atelier.output(), /reloaded; changed keys: sessions\.start_timeout_seconds\n/)
    t.match(atelier.output(), /need a restart: node\.name\n/)
    t.match(await log('node'), /"about":\["sessions\.start_timeout_seconds"\]/)
    const entries = await auditEntries(user, { action: 'config.reloaded', search: 'start_timeout' })
    t.strictSame(entries.at(-1)?.details['changed'], ['sessions.start_timeout_seconds'])
    await endSession(user, failed)
  })

  await t.test('an invalid file is reported, and the previous one stays in effect', async (t) => {
    seen = atelier.output().length
    await configure('[sessions]\nstart_timeout_seconds = "long"\n')
    // The Launcher passes the signal on to `atelier start`.
    process.kill(launcher, 'SIGHUP')
    await until(() => news().includes('the previous one stays in force'))
    t.match(
      news(),
      `${configFile}, line 2: sessions.start_timeout_seconds: is "long"; it must be a number`,
    )
    await fail()
  })

  await t.test('a new log level applies at once', async (t) => {
    t.match(await log('node'), /the state of a session changed/)
    await configure(`${begin}start_timeout_seconds = 1\n[log]\nlevel = "error"\n`)
    process.kill(node, 'SIGHUP')
    await until(() => news().includes('log.level'))
    // The node has applied the new level once it has handled a later request.
    await fail()
    const before = await log('node')
    await fail()
    t.equal(await log('node'), before, 'informational messages are not logged')
  })

  await t.test('a process that starts later uses the new configuration', async (t) => {
    t.equal(await atelier.pid('node'), node, 'no restart until now')
    t.equal(await atelier.pid('launcher'), launcher)
    await atelier.kill('node')
    await until(async () => (await user.fetch('/ready').catch(() => undefined))?.ok)
    t.equal((await fail()).reason, 'It did not answer within 1 seconds.')
    await shared.configure('')
  })
})
