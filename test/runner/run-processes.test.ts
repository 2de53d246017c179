import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { until } from '../fixtures/until.ts'
import { PROJECT } from '../packages/tarball-contents.ts'

const IMPORT = `import { runTests } from ${JSON.stringify(join(PROJECT, 'test/runner/run-files.js'))}`

t.test('the end of a run ends a test that hangs, and does not count it', async (t) => {
  const script = `${IMPORT}
    const hanging = [{ name: 'hangs', command: ['sleep', '1d'] }]
    console.log(await runTests(hanging, { atOnce: 1, endsAt: performance.now() + 100 }))`
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script])
  t.match(stdout, /^The time of this run has ended hangs after \d+ s\.\n\[\]$/)
})

t.test('Ctrl-C ends the running tests too', async (t) => {
  const log = join(t.testdir(), 'log')
  const command = ['sh', '-c', 'trap "echo ended >$0" TERM; echo runs >$0; sleep 1d', log]
  const script = `${IMPORT}
    await runTests([{ name: 'interrupted', command: ${JSON.stringify(command)} }], { atOnce: 1 })`
  const args = ['--input-type=module', '-e', script]
  const runner = execa(process.execPath, args, { detached: true, reject: false })
  await until(() => existsSync(log))
  process.kill(-Number(runner.pid), 'SIGINT')
  await t.resolves(until(() => readFileSync(log, 'utf8') === 'ended\n'))
})
