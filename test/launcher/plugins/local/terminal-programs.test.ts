import { spawn } from 'node:child_process'
import t from 'tap'
import { listProcesses } from '../../../../src/launcher/plugins/kit/processes.ts'
import { measureTerminals } from '../../../../src/launcher/plugins/kit/terminal-programs.ts'
import { parseStat } from '../../../../src/system/proc-stat.ts'
import { until } from '../../../fixtures/until.ts'

const countTerminalPrograms = (processes: Parameters<typeof measureTerminals>[0]) =>
  measureTerminals(processes).terminalPrograms ?? 0

const process = (command: string, group: number, foreground: number, more: object = {}) => ({
  pid: group,
  parent: 1,
  session: 10,
  command,
  group,
  foreground,
  terminal: 34_816,
  state: 'S',
  ...more,
})
const overSsh = (command: string, pid: number, parent: number) =>
  process(command, pid, -1, { terminal: 0, parent })
const SSHD = process('sshd', 5, -1, { terminal: 0, session: 2 })

for (const [what, processes, count] of [
  ['nothing', [], 0],
  ['an idle shell', [process('bash', 10, 10)], 0],
  ['a program in the foreground', [process('bash', 10, 11), process('sleep', 11, 11)], 1],
  ['a program in the background', [process('bash', 10, 10), process('sleep', 11, 10)], 1],
  [
    'a program that has started the shell',
    [process('pixi', 10, 11), process('bash', 11, 11, { parent: 10 })],
    0,
  ],
  ['a stopped program', [process('bash', 10, 11), process('sleep', 11, 11, { state: 'T' })], 0],
  ['a program in a shell script', [process('bash', 11, 11), process('python3', 11, 11)], 1],
  ['an editor', [process('bash', 10, 11), process('vim', 11, 11)], 0],
  ['a task without a shell', [process('make', 10, 10)], 1],
  ['a pipeline counts once', [process('cat', 11, 11), process('sort', 11, 11)], 1],
  ['two terminals', [process('sleep', 11, 11), process('sleep', 21, 21, { terminal: 34_817 })], 2],
  ['a server without a terminal', [process('node', 10, -1, { terminal: 0 })], 0],
  ['a command over SSH', [SSHD, overSsh('bash', 10, 5), overSsh('sleep', 11, 10)], 1],
  ['what a command over SSH has left behind', [SSHD, overSsh('sleep', 11, 1)], 0],
  ['a mounted sshfs', [SSHD, overSsh('sftp-server', 10, 5)], 0],
] as const) {
  t.equal(countTerminalPrograms(processes), count, what)
}

t.test('finds a program in a real terminal', async (t) => {
  const script = spawn('script', ['-qec', 'sleep 3141 | cat', '/dev/null'], { stdio: 'pipe' })
  t.teardown(() => script.kill('SIGKILL'))
  const ours = () => listProcesses().filter(({ parent }) => parent === script.pid)
  await until(() => ours().some(({ terminal }) => terminal !== 0))
  const [leader] = ours()
  const all = () => listProcesses().filter(({ session }) => session === leader?.session)
  await until(() => countTerminalPrograms(all()) > 0)
  t.equal(countTerminalPrograms(all()), 1, 'a pipeline of two programs counts once')
})

t.test('reads the fields of /proc/PID/stat', async (t) => {
  const text =
    '4711 (tmux: client (1)) S 4000 4711 4710 34816 4712 4194304 1 2 3 4 10 20 30 40 20 0 1 0 99 1 1'
  t.match(parseStat(text), {
    pid: 4711,
    command: 'tmux: client (1)',
    parent: 4000,
    group: 4711,
    session: 4710,
    terminal: 34_816,
    foreground: 4712,
    cpuTicks: 100,
    startTime: 99,
  })
})
