import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runInHelper } from '../../../src/api/files/run-in-helper.ts'
import { until } from '../../fixtures/until.ts'
import { testFiles } from './fixtures.ts'

t.test('a file server runs scripts in the home, and returns only standard output', async (t) => {
  const { servers, home, started } = await testFiles(t)
  const run = runInHelper(servers, { name: 'test' })
  const printed = await Promise.all([
    run('ada', 'pwd; echo hidden >&2; exit 3'),
    run('ada', 'sleep 1000 & echo "$WORD"', { WORD: 'größer' }),
  ])
  t.strictSame(printed, [`${home}\n`, 'größer\n'])
  t.equal(started(), 1)
})

t.test('a file server that lacks an operation is reported as outdated', async (t) => {
  const { request } = await testFiles(t)
  await t.rejects(request('of-a-later-release', {}), { message: /programs of an older Atelier/ })
})

t.test('a script that prints without end is killed with its processes', async (t) => {
  const { servers, home } = await testFiles(t)
  await runInHelper(servers, { name: 'test' })('ada', 'yes & echo $! >pid; wait')
  const status = `/proc/${readFileSync(join(home, 'pid'), 'utf8').trim()}/status`
  await until(() => !existsSync(status) || /^State:\tZ/m.test(readFileSync(status, 'utf8')))
})

t.test('a script that reaches its time limit fails, unless a part is enough', async (t) => {
  const { servers } = await testFiles(t)
  const kind = { name: 'test', limit: 1 }
  await t.rejects(runInHelper(servers, kind)('ada', 'sleep 1000'), { code: 'LAUNCHER_UNAVAILABLE' })
  t.equal(await runInHelper(servers, { ...kind, partial: true })('ada', 'sleep 1000'), '')
})
