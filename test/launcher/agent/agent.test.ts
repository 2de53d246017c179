import { execa } from 'execa'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { runAgent } from '../../../src/launcher/agent/agent.ts'
import { createPrivateFolder } from '../../../src/launcher/agent/private-folder.ts'
import { needs } from '../../fixtures/needs.ts'
import { until } from '../../fixtures/until.ts'
import { AGENT, type RunningAgent, startAgent } from './fixtures/running-agent.ts'

/** Starts an agent whose session is this shell script, and waits until the script has written `ready`. */
async function startScript(t: Test, script: string): Promise<RunningAgent> {
  const agent = startAgent(t, ['/bin/sh', '-c', script])
  await until(() => agent.output().includes('ready'))
  return agent
}

/** The value that a script has written as `name=value`. */
function written(agent: RunningAgent, name: string): string {
  return new RegExp(`^${name}=(.*)$`, 'm').exec(agent.output())?.[1] ?? ''
}

function isRunning(pid: string): boolean {
  return existsSync(`/proc/${pid}`)
}

t.test('the agent passes signals on and exits like its command', async (t) => {
  const script = `
    trap 'echo got USR1' USR1
    trap 'echo stopping; exit 7' TERM
    echo ready
    while :; do sleep 0.05; done`
  const agent = await startScript(t, script)
  agent.process.kill('SIGUSR1')
  await until(() => agent.output().includes('got USR1'))
  agent.process.kill('SIGTERM')
  t.equal(await agent.ended, 7)
  t.match(agent.output(), /stopping/)
})

t.test('a signal that arrives while the agent starts reaches the command', async (t) => {
  const receive: ((name: NodeJS.Signals) => void)[] = []
  const ended = runAgent({
    args: ['--', 'sleep', '1000'],
    environment: { PATH: process.env['PATH'], ATELIER_AGENT_KEY: randomBytes(32).toString('hex') },
    uid: process.getuid?.() ?? 0,
    onSignal: (listener) => receive.push(listener),
  })
  t.equal(receive.length, 1)
  receive[0]?.('SIGTERM')
  t.equal(await ended, 128 + 15)
})

t.test('a later SIGTERM kills a session that ignores the first', async (t) => {
  const agent = await startScript(t, `trap '' TERM; echo ready; while :; do sleep 0.05; done`)
  await agent.kill()
  t.equal(await agent.ended, 128 + 9)
})

t.test('the exit code says why a command did not run', async (t) => {
  const missing = startAgent(t, ['/nonexistent/ide'])
  t.equal(await missing.ended, 127)
  t.match(missing.output(), 'Cannot run /nonexistent/ide: ENOENT')
  const forbidden = startAgent(t, ['/etc/passwd'])
  t.equal(await forbidden.ended, 126)
})

const WITH_DETACHED_PROGRAM = `
  setsid sleep 1000 &
  echo "folder=$ATELIER_DIRECTORY"
  echo "left=$!"
  echo ready
  wait`

t.test('no process or file of a session remains after the agent was killed', async (t) => {
  const agent = await startScript(t, WITH_DETACHED_PROGRAM)
  const folder = written(agent, 'folder')
  const left = written(agent, 'left')
  t.ok(existsSync(folder))
  t.ok(isRunning(left))
  agent.process.kill('SIGKILL')
  t.equal(await agent.ended, 'SIGKILL')
  await until(() => !isRunning(left) && !existsSync(folder))
})

t.test(
  'as process 1 of a container, the agent ends although dead processes remain',
  needs('mounts'),
  async (t) => {
    // The subshell ends first, so process 1 becomes the parent of sleep(1).
    const script = '(sleep 0.1 &); sleep 0.5; ps -A -o stat=,ppid=; exit 5'
    const container = ['--pid', '--fork', '--kill-child', '--mount-proc']
    const command = [process.execPath, AGENT, '--', '/bin/sh', '-c', script]
    const { exitCode, stdout } = await execa('unshare', [...container, ...command], {
      env: { ATELIER_AGENT_KEY: '0'.repeat(64) },
      reject: false,
    })
    t.match(stdout, /^Z\S* +1$/m, 'a dead process that nobody collects')
    t.equal(exitCode, 5)
  },
)

t.test('the private folder is in the first place that suits an IDE', async (t) => {
  const base = realpathSync(mkdtempSync(join(tmpdir(), 'a-')))
  t.teardown(() => rmSync(base, { recursive: true }))
  const good = join(base, 'good')
  const long = join(base, 'x'.repeat(45))
  const open = join(base, 'open')
  for (const folder of [good, long, open]) await mkdir(folder)
  await execa('chmod', ['0777', open])
  const missing = join(base, 'missing')
  const unusable = [missing, long, open]
  t.match(createPrivateFolder([...unusable, good]), `${good}/atelier-`)
  t.throws(() => createPrivateFolder(unusable), {
    message: /missing: ENOENT.*\n.*x: the path is too long.*\n.*open: other users can rename files/,
  })
})

t.test('a session does not start in a full or noexec folder', needs('mounts'), async (t) => {
  for (const options of ['size=100k', 'noexec']) {
    const folder = mkdtempSync(join(tmpdir(), 'a-'))
    await execa('mount', ['-t', 'tmpfs', '-o', `${options},mode=1777`, 'tmpfs', folder])
    t.teardown(async () => {
      await execa('umount', [folder])
      rmSync(folder, { recursive: true })
    })
    t.throws(() => createPrivateFolder([folder]), { message: /ENOSPC|EACCES/ }, options)
  }
})
