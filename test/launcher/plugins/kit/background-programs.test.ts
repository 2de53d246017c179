import { execFileSync, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import t from 'tap'
import { BackgroundPrograms } from '../../../../src/launcher/plugins/kit/background-programs.ts'
import { listProcesses } from '../../../../src/launcher/plugins/kit/processes.ts'
import { measureTerminals } from '../../../../src/launcher/plugins/kit/terminal-programs.ts'
import { sendSignal } from '../../../../src/system/send-signal.ts'
import { until } from '../../../fixtures/until.ts'

const OUTSIDE = 1
/** The name that this version of Node gives its processes. */
const OWN_NAME = readFileSync('/proc/self/comm', 'utf8').trim()
const program = (pid: number, command: string, parent: number, session: number) => ({
  pid,
  command,
  parent,
  session,
  group: session,
  startTime: pid,
  state: 'S',
  terminal: 0,
  foreground: -1,
})
const IDE = [program(10, 'sh', OUTSIDE, 10), program(11, OWN_NAME, 10, 10)]

/** Returns the working programs after each reading. `rates` are bytes a second, for each interval. */
function observe(more: ReturnType<typeof program>[], rates: number[], output = 'nohup.out') {
  const processes = [...IDE, ...more]
  const state = { now: 0, bytes: 0 }
  const background = new BackgroundPrograms({
    now: () => state.now,
    transferredBytes: () => state.bytes,
    outputTarget: () => output,
  })
  return [0, ...rates].map((rate) => {
    state.now += 15_000
    state.bytes += rate * 15
    return measureTerminals(processes, background.find(processes)).workingPrograms?.join()
  })
}

t.test('a command that was left running keeps its session while it only waits', async (t) => {
  t.strictSame(observe([program(21, 'psql', OUTSIDE, 20)], [0]), ['psql', 'psql'], 'nohup')
  t.strictSame(observe([program(21, 'psql', OUTSIDE, 20)], [], '/dev/null'), ['psql'])
  const script = [program(20, 'sh', OUTSIDE, 20), program(21, 'sleep', 20, 20)]
  t.strictSame(observe(script, []), ['sleep'], 'setsid')
})

t.test('other programs keep it only while they keep moving data', async (t) => {
  for (const [process, output] of [
    [program(20, 'ssh-agent', OUTSIDE, 20), '/dev/null'],
    [program(20, 'python3', 11, 20), 'pipe'],
    [program(20, 'gopls', 11, 10), 'pipe'],
    [program(20, 'sh', OUTSIDE, 10), 'pipe'],
  ] as const) {
    const { command } = process
    t.strictSame(observe([process], [9000, 9000, 100], output), ['', '', command, ''], command)
    t.strictSame(observe([process], [1e6, 0, 1e6], output), ['', '', '', ''], 'bursts do not count')
  }
})

t.test('the IDE, the drain and a suspended program keep nothing', async (t) => {
  const drain = program(20, 'atelier: output', OUTSIDE, 19)
  const suspended = { ...program(31, 'wget', OUTSIDE, 30), state: 'T' }
  t.strictSame(observe([drain, suspended], [1e6, 1e6]), ['', '', ''])
})

t.test('real programs are told apart', async (t) => {
  const id = randomUUID()
  const env = { ...process.env, ATELIER_JOB_ID: id }
  const own = () => listProcesses().filter(({ jobId }) => jobId === id)
  t.teardown(() => own().forEach(({ pid }) => sendSignal(pid, 'SIGKILL')))
  spawn('sleep', ['1d'], { env, detached: true, stdio: 'ignore' })
  const run = (script: string) => execFileSync('sh', ['-c', script], { env, stdio: 'ignore' })
  run(`setsid -w sh -c 'nohup tail -f /dev/null &'`)
  run('setsid -f timeout 1d sleep 1d')
  run(`setsid -f perl -e '$| = 1; print "x" x 1e6 until select undef, undef, undef, 0.002'`)
  let now = 0
  const background = new BackgroundPrograms({ now: () => (now += 15_000) })
  const names = () => {
    const processes = own()
    return measureTerminals(processes, background.find(processes)).workingPrograms ?? []
  }
  let working: readonly string[] = []
  await until(() => (working = names()).includes('perl'))
  t.strictSame(working, ['tail', 'perl'])
})

t.test('a download into memory counts as work', async (t) => {
  const server = createServer((socket) => {
    const timer = setInterval(() => socket.write(Buffer.alloc(200_000, 1)), 5)
    socket.on('error', () => {}).on('close', () => clearInterval(timer))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const script = `import socket; s, parts = socket.create_connection(("127.0.0.1", ${port})), []
while True: parts.append(s.recv(65536))`
  const connected = once(server, 'connection')
  const download = spawn('python3', ['-c', script], { stdio: 'ignore' })
  t.teardown(() => (download.kill(), server.close()))
  await connected
  let now = 0
  const background = new BackgroundPrograms({ now: () => (now += 15_000) })
  const processes = [program(download.pid ?? 0, 'python3', OUTSIDE, 10)]
  await until(() => background.find(processes).transferring.length > 0)
  t.equal(download.exitCode, null)
})
