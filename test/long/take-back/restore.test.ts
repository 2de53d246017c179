import { join } from 'node:path'
import t from 'tap'
import { TestCli } from '../../fixtures/cli.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { plainIdesIn, untilIdeState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { restart, startTwoNodes, stop, takenBack, usedSession } from './two-nodes.ts'

t.test('nodes take back what a backup does not contain', async (t) => {
  const { cluster, one, two, user, place, scripts } = await startTwoNodes(t)
  const cli = new TestCli({ directory: join(place, 'administrator') })
  const on = [`database.url=${cluster.database.url}`, `cluster.key_file=${cluster.keyFile}`]
  const options = on.flatMap((setting) => ['--set', setting])
  const backup = join(place, 'backup.gz')

  const [stopped, restarted] = [await usedSession(user, one), await usedSession(user, two)]
  await stop(user, restarted)
  await cli.json('backup', backup, ...options)
  await stop(user, stopped)
  const newestRun = await restart(user, restarted)
  const later = await usedSession(user, two, { name: 'after the backup' })
  const held = await scripts.held('held.sh', 3)
  const running = await submit(user, { script: held })
  const short = await scripts.write('short.sh', 'echo done')
  const ended = await submit(user, { script: short })
  await untilJob(user, running.id, { state: 'Running' })
  await untilJob(user, ended.id, { state: 'Finished' })

  for (const node of [one, two]) await node.stop()
  await cli.json('restore', backup, '--replace', ...options)
  await Promise.all([one.start(), two.start()])

  await t.test('a later session continues at its address', async (t) => {
    t.match(await user.untilState(later.id, 'Active'), { name: later.name, node: two.name })
    t.strictSame(await untilIdeState(user, later), later.state)
  })

  await t.test('a restarted session keeps its newest run', async (t) => {
    await user.untilState(restarted.id, 'Active')
    t.strictSame(await untilIdeState(user, restarted), newestRun)
    t.strictSame(new Set(takenBack([one, two], 'session')), new Set([later.id, restarted.id]))
  })

  await t.test('a stopped session does not start again', async (t) => {
    await until(async () => /Stopped|Failed/.test((await user.session(stopped.id)).state))
    const ides = [...(await plainIdesIn(one.directory)), ...(await plainIdesIn(two.directory))]
    t.strictSame(new Set(ides), new Set([later.state.pid, newestRun.pid]))
  })

  await t.test('later jobs are listed with their results, and have run once', async (t) => {
    t.match(await untilJob(user, ended.id, { state: 'Finished' }), { outputBytes: 'done\n'.length })
    await untilJob(user, running.id, { state: 'Running' })
    await scripts.release(held)
    t.match(await untilJob(user, running.id, { state: 'Finished' }), { exitCode: 3 })
    t.strictSame([await scripts.runs(held), await scripts.runs(short)], [1, 1])
  })
})
