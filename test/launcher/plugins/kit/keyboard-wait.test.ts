import { spawn } from 'node:child_process'
import t, { type Test } from 'tap'
import { readSystemCalls } from '../../../../src/launcher/plugins/kit/process-files.ts'
import { listProcesses, type Process } from '../../../../src/launcher/plugins/kit/processes.ts'
import { measureTerminals } from '../../../../src/launcher/plugins/kit/terminal-programs.ts'
import { sendSignal } from '../../../../src/system/send-signal.ts'
import { until } from '../../../fixtures/until.ts'

/** Runs a command in a real terminal until it has printed `ready` and all its threads sleep. Returns the working programs. */
async function workingIn(t: Test, command: string) {
  const env = { PATH: process.env['PATH'], SHELL: '/bin/sh' }
  const script = spawn('script', ['-qec', command, '/dev/null'], { env })
  let output = ''
  script.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  const below = (pid: number | undefined, all: readonly Process[]): Process[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...below(child.pid, all)])
  const processes = () => below(script.pid, listProcesses())
  t.teardown(() => {
    for (const { pid } of processes()) sendSignal(pid, 'SIGKILL')
    script.kill('SIGKILL')
  })
  await until(() => output.includes('ready'))
  let before = ''
  return until(() => {
    const now = processes()
    const calls = JSON.stringify(now.map(({ pid }) => readSystemCalls(pid) ?? 'running'))
    const isSettled = calls === before && !calls.includes('running')
    before = calls
    return isSettled && measureTerminals(now).workingPrograms
  })
}

const python = (code: string) => `/usr/bin/python3 -ic 'print("ready"); ${code}'`
const thread = (target: string) =>
  python(`import threading as t, time, socket; t.Thread(target=lambda: ${target}).start()`)
const epoll = (code: string) =>
  python(`import select, socket; e = select.epoll(); e.register(0, 1); ${code}`)

for (const [what, command, working] of [
  ['the prompt of Python', python('pass'), []],
  ['a question of a script', python('input()'), []],
  ['a program of any name that reads the keyboard', 'echo ready; exec tr a b', []],
  ['a prompt beside a thread that waits for another', thread('t.Event().wait()'), []],
  [
    'a shell with a program in the background',
    `exec bash --norc -ic 'sleep 9h & echo ready; read'`,
    ['sleep'],
  ],
  ['a countdown of the shell', `exec bash -c 'echo ready; read -t 30000; ./train'`, ['bash']],
  ['a question of the shell', `exec bash -c 'echo ready; read; ./train'`, []],
  ['a delayed start', 'echo ready; sleep 9h; ./train', ['sleep']],
  ['a pipeline that begins at the keyboard', 'echo ready; cat | sleep 9h', ['cat', 'sleep']],
  ['a long query', python('import socket; a, b = socket.socketpair(); a.recv(1)'), ['python3']],
  [
    'a question with a timeout',
    python('import select; select.select([0], [], [], 9999)'),
    ['python3'],
  ],
  [
    'a prompt with a download in a thread',
    thread('[a.recv(1) for a, b in [socket.socketpair()]]'),
    ['python3'],
  ],
  ['a prompt with a sleeping thread', thread('time.sleep(9999)'), ['python3']],
  ['a prompt with a timer', thread('t.Event().wait(9999)'), ['python3']],
  [
    'a prompt that has started a program in the background',
    python('import subprocess; subprocess.Popen(["sleep", "9h"], start_new_session=True)'),
    ['python3'],
  ],
  ['an event loop that watches the keyboard', epoll('e.poll()'), []],
  ['an event loop with a timer', epoll('e.poll(9999)'), ['python3']],
  [
    'an event loop with a socket',
    epoll('a, b = socket.socketpair(); e.register(a, 1); e.poll()'),
    ['python3'],
  ],
] as const) {
  t.test(`${what} ${working.length === 0 ? 'only waits' : 'may be working'}`, async (t) => {
    t.strictSame((await workingIn(t, command)).toSorted(), working)
  })
}
