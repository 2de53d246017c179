import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { Member } from '../../cluster/index.ts'
import { takesSessions } from '../../src/placement/placement-strategies.ts'
import { Placement } from '../../src/placement/placement.ts'
import { PlacementProgram } from '../../src/placement/placement-program.ts'
import { memberOf, META } from '../cluster/cluster-of.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

const NEVER_MS = 3_600_000
const members = [
  memberOf('a', { url: 'http://node-a.example:8787' }),
  memberOf('b', { url: 'https://node-b.example' }),
  memberOf('c', { url: 'http://[fd00::3]:80/' }),
  memberOf('drained', { meta: { ...META, draining: true } }),
]
const candidates = members.filter(takesSessions)

/** Creates a placement program with this text. DIRECTORY in the text stands for the folder of the program. */
function program(t: Test, text: string, { mode = 0o755 } = {}) {
  const directory = t.testdir()
  const file = join(directory, 'choose')
  writeFileSync(file, text.replaceAll('DIRECTORY', directory))
  chmodSync(file, mode)
  const choose = (user = 'ada') =>
    new PlacementProgram({ program: file, timeout: NEVER_MS }).choose(user, candidates)
  const read = (name: string) => readFileSync(join(directory, name), 'utf8')
  /** Like `choose`, but the time limit expires as soon as the program has written a line into this file. */
  const chooseUntil = async (name: string) => {
    const timers = t.capture(globalThis, 'setTimeout', setTimeout)
    const choice = choose()
    await until(() => existsSync(join(directory, name)) && read(name).endsWith('\n'))
    timers.restore()
    for (const { args } of timers()) if (args[1] === NEVER_MS) args[0]()
    return choice
  }
  return { file, choose, chooseUntil, read }
}

const sh = (script: string) => `#!/bin/sh\n${script}\n`

/** Returns true if the process has ended, even if its parent has not reaped it. */
function isGone(pid: string): boolean {
  try {
    return readFileSync(`/proc/${pid.trim()}/stat`, 'utf8').includes(') Z ')
  } catch {
    return true
  }
}

t.test('the program chooses a node by printing its name, or its host and port', async (t) => {
  const cases: [printed: string, node: string][] = [
    ['b', 'b'],
    ['node-a.example:8787', 'a'],
    ['node-b.example:443', 'b'],
    ['[fd00::3]:80', 'c'],
    ['  c  ', 'c'],
  ]
  for (const [printed, node] of cases) {
    await t.test(printed, async (t) => {
      t.equal(await program(t, sh(`echo '${printed}'`)).choose(), node)
    })
  }
  t.equal(await program(t, sh('printf a')).choose(), 'a', 'without a newline')
  const python = program(
    t,
    '#!/usr/bin/env python3\nimport os\nprint(os.environ["RSTUDIO_NODES"].split(",")[1])\n',
  )
  t.equal(await python.choose(), 'b', 'a program written for Posit Workbench works too')
})

t.test(
  'the program gets the user and the candidate nodes in its environment, and nothing else',
  async (t) => {
    const told = {
      ATELIER_NODES: 'a,b,c',
      ATELIER_USER: 'ada $(id) "x"',
      PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      RSTUDIO_NODES: 'node-a.example:8787,node-b.example:443,[fd00::3]:80',
      RSTUDIO_USERNAME: 'ada $(id) "x"',
    }
    const { choose, read } = program(
      t,
      sh('cat /proc/$$/environ > DIRECTORY/environment; cat > DIRECTORY/input; echo "$#"'),
    )
    await t.rejects(choose('ada $(id) "x"'), /printed "0"/, 'the program gets no arguments')
    const variables = read('environment')
      .split('\0')
      .filter((each) => each !== '')
    // Ignore the variables that tap sets for every process.
    const ours = variables.filter((each) => !/^(_TAPJS_|NODE_OPTIONS=)/.test(each))
    t.strictSame(
      ours.toSorted(),
      Object.entries(told).map(([name, value]) => `${name}=${value}`),
    )
    t.equal(read('input'), '')
  },
)

t.test('describes each failure of a program in printable ASCII', async (t) => {
  const cases: [what: string, script: string, problem: RegExp][] = [
    ['an unknown node', 'echo z', /^printed "z", which is not an available node$/],
    [
      'a node that is being drained',
      'echo drained',
      /printed "drained", which is not an available node/,
    ],
    ['several lines', 'echo a; echo b', /printed several lines: "a\?b"$/],
    ['nothing', 'true', /printed nothing$/],
    ['only empty lines', 'echo; echo', /printed nothing$/],
    [
      'unprintable bytes',
      'printf "\\033[31m\\000\\377\\r\\342\\200\\256"',
      /printed "[ -~]+", which/,
    ],
    ['a long line', 'printf "%0200d" 7', /printed "0{80}\.\.\.", which/],
    ['an exit code', 'echo a; exit 3', /ended with 3$/],
    [
      'an exit code and an error message',
      'echo one >&2; echo "no \\007 database" >&2; exit 1',
      /ended with 1: one \| no \? database$/,
    ],
    ['a signal', 'echo a; kill -SEGV $$', /ended with SIGSEGV$/],
    ['100 MB', 'head -c 100000000 /dev/zero', /wrote more than 64 KiB$/],
    ['100 MB on stderr', 'echo a; head -c 100000000 /dev/zero >&2', /wrote more than 64 KiB$/],
    [
      'endless output',
      'trap "" TERM PIPE; while :; do echo a 2>/dev/null; done',
      /wrote more than 64 KiB$/,
    ],
  ]
  for (const [what, script, problem] of cases) {
    await t.test(what, async (t) => {
      const { choose } = program(t, sh(script))
      const { message } = await choose().then(
        (node) => new Error(`it chose ${node}`),
        (error: Error) => error,
      )
      t.match(message, problem)
      t.match(message, /^[\x20-\x7e]+$/)
    })
  }
})

t.test('reports a program that cannot run', async (t) => {
  await t.rejects(program(t, sh('echo a'), { mode: 0o644 }).choose(), /cannot run \(EACCES\)$/)
  await t.rejects(program(t, '#!/nowhere/sh\n').choose(), /cannot run \(ENOENT\)$/)
  const missing = new PlacementProgram({ program: '/nowhere/choose', timeout: NEVER_MS })
  await t.rejects(missing.choose('ada', candidates), /^cannot run \(ENOENT\)$/)
  await t.rejects(program(t, sh('echo a')).choose('a\0b'), /cannot run/)
})

t.test('kills a program that exceeds the time limit, and its child processes', async (t) => {
  const hangs = sh('trap "" TERM; sleep 1000 & echo $! $$ > DIRECTORY/pids; echo a; wait; wait')
  const { chooseUntil, read } = program(t, hangs)
  await t.rejects(chooseUntil('pids'), /took longer than 3600 s$/)
  const pids = read('pids').trim().split(' ')
  t.equal(pids.length, 2)
  await until(() => pids.every(isGone))
})

t.test('kills child processes that outlive the program, without waiting for them', async (t) => {
  const { choose, read } = program(t, sh('sleep 1000 & echo $! > DIRECTORY/pid; echo b'))
  t.equal(await choose(), 'b')
  await until(() => isGone(read('pid')))
})

t.test('waits at most the time limit for a child process outside the process group', async (t) => {
  const leaves = sh(`setsid sh -c 'echo $$ > DIRECTORY/pid; exec sleep 1000' &
    until [ -s DIRECTORY/pid ]; do sleep 0.05; done; echo b; echo > DIRECTORY/ended`)
  const { chooseUntil, read } = program(t, leaves)
  await t.rejects(chooseUntil('ended'), /took longer than 3600 s$/)
  process.kill(Number(read('pid')), 'SIGKILL')
})

t.test('if the program fails, logs a warning and uses the placement strategy', async (t) => {
  const warned: unknown[] = []
  const placement = (file: string) =>
    new Placement({
      members: () => members as readonly Member[],
      sessions: () => [],
      strategy: 'sessions',
      program: new PlacementProgram({ program: file, timeout: NEVER_MS }),
      log: { ...silent, warn: (what: unknown) => void warned.push(what) },
    }).place({ user: 'ada', seed: 's' }, async (node) => node)
  t.equal(await placement('/nowhere/choose'), 'a')
  t.match(warned, strictly([{ problem: 'cannot run (ENOENT)' }]))
  t.equal(await placement(program(t, sh('echo drained')).file), 'a')
  t.equal(warned.length, 2)
  t.equal(await placement(program(t, sh('echo c')).file), 'c')
  t.equal(warned.length, 2)
})
