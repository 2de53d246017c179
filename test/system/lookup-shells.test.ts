import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { lookupShells, runDirectly } from '../../src/system/accounts/lookup-shells.ts'
import { until } from '../fixtures/until.ts'

const PATIENT_MS = 120_000
const PARENT = ['sh', '-c', 'echo $PPID']

t.test('a shell gives the same results as a program that starts directly', async (t) => {
  const run = lookupShells()
  for (const words of [
    ['getent', 'passwd', '--', 'root'],
    ['getent', 'passwd', '--', 'no-such-account'],
    ['id', '--groups', '--name', '--zero', '--', 'root', 'root'],
    ['printf', '[%s]', ' a b ', '$(id)', '*', '\\n', "'", 'ä', '-n'],
    ['printf', '[%s]', 'two\n\nlines', ''],
    ['no-such-program'],
    ['sh', '-c', 'kill -9 $$'],
  ]) {
    const { stdout, exitCode } = await runDirectly(words, PATIENT_MS)
    const found = await run(words, PATIENT_MS)
    t.strictSame([found.stdout, found.exitCode], [stdout, exitCode], words.join(' '))
  }
})

t.test('lookups in a row share a shell, and a killed shell is replaced', async (t) => {
  const run = lookupShells()
  const { stdout: first } = await run(PARENT, PATIENT_MS)
  t.not(Number(first), process.pid)
  t.equal((await run(PARENT, PATIENT_MS)).stdout, first)
  process.kill(Number(first), 'SIGKILL')
  await until(() => !existsSync(`/proc/${first}`))
  t.match(await run(PARENT, PATIENT_MS), { exitCode: 0 })
})

t.test('a lookup that hangs delays no other one, and is killed after its time', async (t) => {
  const run = lookupShells()
  const file = join(t.testdir(), 'pid')
  const hanging = run(['sh', '-c', 'echo $$ >"$0"; exec sleep 600', file], 3000)
  t.match(await run(['echo', 'other'], PATIENT_MS), { stdout: 'other', exitCode: 0 })
  t.strictSame(await hanging, { stdout: '' })
  // On a busy machine, the time may end before the program has started.
  const pid = existsSync(file) ? readFileSync(file, 'utf8').trim() : 'none'
  const isRunning = () => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('sleep')
  await until(() => !existsSync(`/proc/${pid}`) || !isRunning())
  t.equal((await run(['echo', 'next'], PATIENT_MS)).stdout, 'next')
})
