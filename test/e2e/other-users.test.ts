import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import type { Job } from '../../src/launcher/service/job.ts'
import { makeAccount, runAs, type TestAccount } from '../fixtures/identity/accounts.ts'
import { jobCgroups } from '../fixtures/hosts/cgroups.ts'
import { until } from '../fixtures/until.ts'
import {
  isRunning,
  keyPath,
  shortDirectory,
  socketPath,
  spawnLauncher,
  type Fixture,
} from '../launcher/service/fixtures/launcher-fixture.ts'

const SECRET = 'only-for-the-eyes-of-alice-8473'
/** A fake IDE that listens on its socket and prints its process id. */
const IDE = `
const { createServer } = require('node:http')
const answer = (_, response) => response.end('for alice')
createServer(answer).listen(process.env.ATELIER_SOCKET, () => console.log('up ' + process.pid))
`
/** Calls ptrace(PTRACE_ATTACH). The kernel detaches when the program exits. */
const DEBUG = `perl -e 'exit(syscall(101, 16, PID, 0, 0) == -1 ? 1 : 0)'`
/** Actions that only the owner of a process may take. `PID` stands for the process. */
const WITH_PROCESS: readonly (readonly [what: string, script: string])[] = [
  ['signal it', 'kill -KILL PID'],
  ['stop it', 'kill -STOP PID'],
  ['check whether it may be signaled', 'kill -0 PID'],
  ['read its environment', 'cat /proc/PID/environ'],
  ['see its working directory', 'readlink /proc/PID/cwd'],
  ['enter its working directory', 'cd /proc/PID/cwd'],
  ['list its open files', 'ls /proc/PID/fd'],
  ['list its root directory', 'ls /proc/PID/root/'],
  ['read its memory', 'head -c 1 /proc/PID/mem'],
  ['read its memory map', 'head -c 1 /proc/PID/maps'],
  ['read its current system call', 'cat /proc/PID/syscall'],
  ['attach a debugger', DEBUG],
  ['change its OOM score', 'echo 1000 > /proc/PID/oom_score_adj'],
  ['lower its priority', 'renice -n 19 -p PID'],
  ['set its CPU affinity', 'taskset -p 1 PID'],
]

t.test('bob cannot access a session of alice', async (t) => {
  const [alice, bob] = [await makeAccount(t), await makeAccount(t)]
  const directory = shortDirectory(t)
  const launcher = await spawnLauncher(t, directory)
  const { job, seen } = await startWatched(launcher, alice)
  const { client, scratch } = launcher
  const pid = Number(/up (\d+)/.exec(await until(() => client.tail(job.id, 1000)))?.[1])
  const { socket } = await client.network(job.id)
  const own = dirname(socket ?? '')

  await t.test('no command line shows the secret while the session starts', async (t) => {
    t.ok(seen.size > 0)
    t.ok(
      [...seen].some((line) => line.includes('start-job.sh')),
      'the test saw the start of the session',
    )
    t.same(
      [...seen].filter((line) => line.includes(SECRET)),
      [],
    )
    t.match(environ(pid), SECRET, 'the IDE has the secret')
  })

  await t.test('bob cannot access the processes of the session', async (t) => {
    for (const [whose, each] of [
      ['her IDE', pid],
      ['the leader', job.pid],
    ] as const) {
      for (const [what, script] of WITH_PROCESS) {
        const { exitCode, output } = await shAs(bob, script.replaceAll('PID', String(each)))
        t.not(exitCode, 0, `bob cannot ${what} (${whose}): ${output}`)
      }
    }
    const control = await shAs(
      alice,
      `kill -0 ${pid} && cat /proc/${pid}/environ && ls /proc/${pid}/fd`,
    )
    t.equal(control.exitCode, 0, 'alice can access her IDE')
    const root = { uid: 0, gid: 0 }
    t.equal(
      (await shAs(root, DEBUG.replace('PID', String(pid)))).exitCode,
      0,
      'root can attach a debugger',
    )
    for (const [what, script] of WITH_PROCESS) {
      const { exitCode } = await shAs(alice, script.replaceAll('PID', String(job.pid)))
      t.not(exitCode, 0, `alice cannot ${what} (the leader, which records the exit code)`)
    }
    t.equal((await client.get(job.id))?.status, 'Running')
  })

  await t.test('bob cannot connect to the socket of the IDE', async (t) => {
    const paths = [socket, `/proc/${pid}/root${socket}`, `/proc/self/root${socket}`]
    for (const path of paths) t.match(await connectAs(bob, path ?? ''), /EACCES/, path ?? '')
    t.match(await connectAs(bob, `/proc/${pid}/cwd/../../${socket}`), /EACCES|ENOENT/)
    t.match(await connectAs(alice, socket ?? ''), /connected/, 'alice can connect')
  })

  await t.test('neither user can access the files of the Launcher', async (t) => {
    const files = ['job.json', 'stdout', 'stderr', 'started', 'ending', 'exit', 'tracking-cgroup']
    const kept = join(scratch, job.id)
    for (const whose of [bob, alice]) {
      for (const folder of [directory, scratch, join(scratch, 'run'), kept]) {
        t.not((await shAs(whose, `ls '${folder}'`)).exitCode, 0, `cannot list ${folder}`)
        t.not(
          (await shAs(whose, `echo > '${folder}/new'`)).exitCode,
          0,
          `cannot write to ${folder}`,
        )
      }
      for (const file of files) {
        t.not((await shAs(whose, `cat '${kept}/${file}'`)).exitCode, 0, `cannot read ${file}`)
        t.not((await shAs(whose, `echo >> '${kept}/${file}'`)).exitCode, 0, `cannot change ${file}`)
      }
      t.match(await connectAs(whose, socketPath(directory)), /EACCES/, 'the Launcher')
      t.not((await shAs(whose, `cat '${keyPath(directory)}'`)).exitCode, 0, 'its key')
    }
    t.not((await shAs(bob, `ls '${own}'`)).exitCode, 0, 'bob cannot list her private directory')
    t.not((await shAs(bob, `echo > '${own}/new'`)).exitCode, 0, 'bob cannot write to it')
    t.not((await shAs(bob, `mv '${own}' '${own}2'`)).exitCode, 0, 'bob cannot move it')
    t.not((await shAs(alice, `mv '${own}' '${own}2'`)).exitCode, 0, 'alice cannot move it')
  })

  await t.test('neither user can change the cgroups of the session', async (t) => {
    const folders = jobCgroups(scratch)
    t.not(folders.length, 0)
    for (const folder of folders) {
      for (const whose of [bob, alice]) {
        t.not(
          (await shAs(whose, `echo $$ > '${folder}/cgroup.procs'`)).exitCode,
          0,
          'cannot join it',
        )
        t.not(
          (await shAs(whose, `mkdir '${folder}/sub'`)).exitCode,
          0,
          'cannot create a child cgroup',
        )
      }
      const out = `echo ${pid} > '${dirname(folder)}/cgroup.procs'`
      t.not((await shAs(alice, out)).exitCode, 0, 'cannot leave it')
    }
  })

  await t.test("bob's process cannot pose as a process of the session", async (t) => {
    const fake = spawn('/bin/sleep', ['1000'], {
      uid: bob.uid,
      gid: bob.gid,
      env: { ATELIER_JOB_ID: job.id, ATELIER_DIRECTORY: own },
    })
    t.teardown(() => fake.kill('SIGKILL'))
    await once(fake, 'spawn')
    await client.control(job.id, 'kill')
    t.match(await launcher.ended(job.id), { status: 'Killed' })
    t.ok(isRunning(fake.pid ?? 0), 'the process of bob still runs')
    t.same(readdirSync(join(scratch, 'run')), [], 'her private directory was removed')
  })
})

t.test('links in a session directory cannot make the Launcher delete other files', async (t) => {
  const [alice, bob] = [await makeAccount(t), await makeAccount(t)]
  const directory = shortDirectory(t)
  const launcher = await spawnLauncher(t, directory)
  const theirs = join(bob.home, 'precious')
  writeFileSync(theirs, 'of bob')
  const script = `cd "$ATELIER_DIRECTORY" && ln -s / root && ln -s ${bob.home} home &&
    mkdir -p a/b/c && chmod 0 a && ln -s ${theirs} ide.sock && echo done; exec sleep 1000`
  const job = await submit(launcher, alice, script)
  await until(async () => (await launcher.client.tail(job.id, 100)).includes('done'))
  await launcher.client.control(job.id, 'kill')
  await launcher.ended(job.id)
  t.same(readdirSync(join(launcher.scratch, 'run')), [], 'the session directory was removed')
  t.equal(readFileSync(theirs, 'utf8'), 'of bob', 'the file of bob still exists')
})

t.test('files of VS Code in a readable home stay private', async (t) => {
  const [alice, bob] = [await makeAccount(t), await makeAccount(t)]
  chmodSync(alice.home, 0o755)
  const launcher = await spawnLauncher(t, shortDirectory(t))
  const { vscodeScript } = await import('../../src/ides/vscode/vscode-script.ts')
  const context = { sessionId: 'a', prefix: '/s/a', home: alice.home, secret: SECRET }
  const script = vscodeScript(['/bin/true'], { ...context, versions: {} })
  const { id } = await submit(launcher, alice, script)
  t.match(await launcher.ended(id), { exitCode: 0 })
  const written = join(alice.home, '.local/share/atelier/vscode')
  t.same(readdirSync(written).sort(), ['User', 'extensions', 'opened'])
  for (const path of [written, join(written, 'User')]) {
    t.not((await shAs(bob, `ls '${path}'`)).exitCode, 0, path)
  }
})

/** Starts a session and collects all command lines of the system until it has started. */
async function startWatched(
  launcher: Fixture,
  user: TestAccount,
): Promise<{ job: Job; seen: ReadonlySet<string> }> {
  const seen = new Set<string>()
  let job: Job | undefined
  const starting = submit(launcher, user, `exec '${process.execPath}' -e "$IDE"`).then(
    (started) => {
      job = started
    },
  )
  while (job === undefined) {
    for (const line of commandLines()) seen.add(line)
    await setImmediate()
  }
  await starting
  return { job, seen }
}

function submit(launcher: Fixture, user: TestAccount, script: string): Promise<Job> {
  const place = { workingDirectory: user.home, environment: { SECRET, IDE } }
  const job = { user: user.name, name: 'ide', exe: '/bin/sh', args: ['-c', script], tags: [] }
  return launcher.client.submit({ ...job, ...place }, crypto.randomUUID())
}

function commandLines(): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'latin1')
      } catch {
        return ''
      }
    })
}

function shAs(account: Pick<TestAccount, 'uid' | 'gid'>, script: string) {
  return runAs(account, ['sh', '-c', script])
}

async function connectAs(account: TestAccount, path: string): Promise<string> {
  const script = `require('node:net').connect(process.argv[1])
    .on('connect', () => { console.log('connected'); process.exit() })
    .on('error', ({ code }) => console.log(code))`
  return (await runAs(account, [process.execPath, '-e', script, path])).output
}

function environ(pid: number): string {
  return readFileSync(`/proc/${pid}/environ`, 'utf8')
}
