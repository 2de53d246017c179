import { spawn } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { importSource } from './compile.js'

const { nextToStart, usesMachineNetwork } = await importSource('test/runner/side-by-side.ts')
const { needsOf } = await importSource('test/runner/file-needs.ts')

/**
 * Runs the processes, `atOnce` of them at the same time. Calls `onEnd` with the result of each. Ends a process after
 * `secondsAtMost`, because a test may hang. Once `mayStart` returns false, it only waits for the running ones. At
 * `endsAt`, in ms since the start of this process, it ends those too, and their results have `isOutOfTime`.
 */
export async function runProcesses(processes, { atOnce, onEnd, mayStart = () => true, ...how }) {
  const waiting = new Map(processes.map((each) => [each.name, each]))
  const running = new Map()
  while (waiting.size + running.size > 0) {
    if (!mayStart()) waiting.clear()
    const name = running.size < atOnce && nextToStart([...waiting.keys()], [...running.keys()])
    if (name) {
      running.set(name, run(waiting.get(name), how))
      waiting.delete(name)
    } else if (running.size > 0) {
      const result = await Promise.race(running.values())
      running.delete(result.name)
      onEnd(result)
    }
  }
}

/**
 * As root, each process gets its own loopback interface and no other network, because tests that create networks would disturb
 * the browsers of others. `usesMachineNetwork` names the exceptions.
 * Without a network, the machine's extra certificates would only add 0.1 s to each start of Node.
 */
const ALONE = `ip link set lo up && unset NODE_EXTRA_CA_CERTS && exec "$@"`
const isolated = (name, command) =>
  process.getuid() !== 0 || usesMachineNetwork(name) || !name.startsWith('test/')
    ? command
    : ['unshare', '--net', 'sh', '-c', ALONE, 'sh', ...command]

const TERMINALS = 'mount -t devpts -o gid=5,mode=620,ptmxmode=666 devpts /dev/pts && exec "$@"'
const withTerminals = (name, command) =>
  needsOf(name).some((need) => need === 'terminals' || need === 'kerberos')
    ? ['unshare', '--mount', 'sh', '-c', TERMINALS, 'sh', ...command]
    : command

/** Ends a program with its parent. Ctrl-C does not reach timeout(1), which has its own process group. */
const WITH_PARENT = '--pdeathsig=TERM'

/** Reports the processor time with `times`, the shell's command for the time of its children and of all their awaited children. */
const MEASURED = `setpriv ${WITH_PARENT} timeout -k 20 "$@"; code=$?; times >&3; exit $code`

async function run({ name, command }, { project, secondsAtMost, endsAt = Infinity, environment }) {
  const output = join(project, '.tap', 'results', `${name.replaceAll('/', '-')}.tap`)
  mkdirSync(dirname(output), { recursive: true })
  const file = openSync(output, 'w')
  const began = performance.now()
  const seconds = Math.min(secondsAtMost, secondsUntil(endsAt))
  const test = isolated(name, withTerminals(name, command))
  const child = spawn(
    'setpriv',
    [WITH_PARENT, 'sh', '-c', MEASURED, 'sh', String(seconds), ...test],
    {
      cwd: project,
      env: { ...process.env, ...environment, TAP_TIMEOUT: String(secondsAtMost - 10) },
      stdio: ['ignore', file, file, 'pipe'],
    },
  )
  let times = ''
  child.stdio[3].setEncoding('utf8').on('data', (text) => (times += text))
  const code = await new Promise((resolve) => child.on('close', resolve))
  closeSync(file)
  const text = readFileSync(output, 'utf8')
  return {
    name,
    output,
    text,
    passed: code === 0,
    isOutOfTime: code !== 0 && performance.now() >= endsAt,
    seconds: (performance.now() - began) / 1000,
    processorSeconds: processorSeconds(times),
    failures: code === 0 ? '' : failuresIn(text),
  }
}

/** Returns the whole seconds until a time of `performance.now()`. At least one, because timeout(1) takes 0 for no limit. */
export function secondsUntil(time) {
  return Math.max(1, Math.ceil((time - performance.now()) / 1000))
}

function processorSeconds(times) {
  const all = [...times.matchAll(/(\d+)m([\d.]+)s/g)]
  return all.reduce((sum, [, minutes, seconds]) => sum + 60 * minutes + Number(seconds), 0)
}

/** Returns the failed checks in the output of a test process, with their differences. */
function failuresIn(text) {
  const lines = text.split('\n')
  const starts = lines.flatMap((line, at) => (/^\s*not ok /.test(line) ? [at] : []))
  const blocks = starts.flatMap((at) => {
    const end = lines.findIndex((line, of) => of > at && /^\s*(?:\.\.\.|(?:not )?ok )/.test(line))
    return lines.slice(at, Math.min(end < 0 ? lines.length : end, at + 24))
  })
  return (blocks.length > 0 ? blocks.slice(0, 72) : lines.slice(-40)).join('\n')
}
