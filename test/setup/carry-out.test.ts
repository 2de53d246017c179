import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { carryOut } from '../../src/setup/carry-out.ts'
import { hash, parseRecord } from '../../src/setup/record.ts'
import { type Action, run, write } from '../../src/setup/step.ts'
import { ANSWERS } from './fixtures/planning.ts'

function workplace(t: Test) {
  const folder = t.testdir()
  const recordFile = join(folder, 'record')
  const printed: string[] = []
  const deps = {
    server: { group: () => undefined },
    recordFile,
    environment: process.env,
    print: (line: string) => void printed.push(line),
  }
  const start = { answers: ANSWERS, origin: 'new', steps: {}, files: {} } as const
  return {
    path: (name: string) => join(folder, name),
    printed,
    record: (file = recordFile) => parseRecord(readFileSync(file)),
    carryOut: (...steps: (readonly Action[])[]) =>
      carryOut(
        steps.map((actions, index) => ({ name: `s${index}`, title: 'T', inputs: 'i', actions })),
        start,
        deps,
      ),
  }
}

t.test('writes files with their permissions, and records them without content', async (t) => {
  const { path, printed, record, carryOut } = workplace(t)
  await carryOut([
    write(path('etc/key'), 'secret', 'root'),
    write(path('etc/made'), { outputOf: ['echo', 'text'] }),
    { ...write(path('etc/edited'), () => 'mine'), isEdited: true },
    { ...run('sh', '-c', `cat > '${path('input')}'`), input: 'secret' },
  ])
  t.strictSame(readdirSync(path('etc')).toSorted(), ['edited', 'key', 'made'])
  const modes = ['etc/key', 'etc/made', 'record'].map((name) => statSync(path(name)).mode & 0o777)
  t.strictSame(modes, [0o600, 0o644, 0o600])
  t.equal(readFileSync(path('input'), 'utf8'), 'secret')
  t.strictSame(Object.values(record()?.files ?? {}), [[hash('secret')], [hash('text\n')], []])
  t.notMatch(printed.join() + readFileSync(path('record'), 'utf8'), 'secret')
})

t.test('the record has each step as begun before it acts, and later ones as open', async (t) => {
  const { path, record, carryOut } = workplace(t)
  await carryOut([run('true')], [run('cp', path('record'), path('during'))], [run('true')])
  t.strictSame(record(path('during'))?.steps, {
    s0: { inputs: 'i', isBegun: true, isDone: true },
    s1: { inputs: 'i', isBegun: true, isDone: false },
    s2: { inputs: 'i', isBegun: false, isDone: false },
  })
})

t.test('a failed command is undone, named, and ends the run', async (t) => {
  const { path, record, carryOut } = workplace(t)
  const failing = { ...run('false'), undo: ['rm', path('half')], advice: 'Do this.' }
  await t.rejects(
    carryOut(
      [{ ...run('false'), mayFail: true }, write(path('half'), ''), failing],
      [write(path('later'), '')],
    ),
    { message: 'false has failed (exit code 1). Do this.' },
  )
  t.strictSame(readdirSync(path('')), ['record'])
  t.equal(record()?.steps['s0']?.isDone, false)
})

t.test('waits while another program holds the lock of a command', async (t) => {
  const { path, printed, carryOut } = workplace(t)
  const onceLocked =
    'test -e "$0" || { touch "$0"; echo "Could not get lock /lists/lock" >&2; exit 100; }'
  await carryOut([{ ...run('sh', '-c', onceLocked, path('tried')), waitsFor: '/lists/lock' }])
  t.match(printed.at(-1), 'Another program holds /lists/lock')
  await t.rejects(carryOut([{ ...run('false'), waitsFor: '/lists/lock' }]), /has failed/)
})
