import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { getPriority, userInfo } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import t, { type Test } from 'tap'
import {
  ownCgroupPaths,
  type CgroupPaths,
} from '../../../../src/launcher/plugins/local/cgroup-paths.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { jobCommand, PLAIN_LOGIN } from '../../../../src/launcher/plugins/local/job-command.ts'
import { JobDirectory } from '../../../../src/launcher/plugins/local/job-directory.ts'
import type { JobRecord } from '../../../../src/launcher/plugins/kit/job-record.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import { LocalJobs } from '../../../../src/launcher/plugins/local/jobs.ts'
import { needs } from '../../../fixtures/needs.ts'
import { plainJobs } from './fixtures/plain-jobs.ts'
import { bootId, readStat } from '../../../../src/launcher/plugins/kit/processes.ts'
import { TrackingCgroups } from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import {
  ACCOUNT,
  isRunning,
  shortDirectory,
  SILENT,
  until,
} from '../../service/fixtures/launcher-fixture.ts'

const DAY = 86_400_000
const ID = 'abcdefghijkl'

async function startJobs(
  t: Test,
  scratchPath: string,
  expiryMs = DAY,
  places?: CgroupPaths,
): Promise<LocalJobs> {
  const cgroups = new JobCgroups({ places })
  const tracking = new TrackingCgroups({ place: undefined, scratchPath, log: SILENT })
  const parts = { ...plainJobs(SILENT), cgroups, tracking, log: SILENT }
  const jobs = new LocalJobs({ scratchPath, expiryMs, ...parts })
  t.teardown(() => jobs.stop())
  await jobs.start()
  return jobs
}

function record(change: Partial<JobRecord> = {}): JobRecord {
  const time = new Date().toISOString()
  return {
    id: ID,
    name: 'n',
    user: ACCOUNT,
    uid: userInfo().uid,
    tags: [],
    resourceProfile: '',
    resourceLimits: [],
    details: {},
    pid: null,
    status: 'Running',
    statusMessage: '',
    exitCode: null,
    killRequested: false,
    submissionTime: time,
    lastUpdateTime: time,
    ...change,
  }
}

/** A process that is not a job. */
function bystander(t: Test): { pid: number; startTime: number } {
  const child = spawn('sleep', ['1000'], { detached: true })
  t.teardown(() => child.kill('SIGKILL'))
  const pid = child.pid ?? 0
  return { pid, startTime: readStat(pid)?.startTime ?? 0 }
}

function shell(script: string, more: object = {}) {
  const place = { user: ACCOUNT, workingDirectory: '/tmp' }
  return submittedJob.parse({ ...place, exe: '/bin/sh', args: ['-c', script], ...more })
}

t.test('a process that reuses the PID of a job is neither adopted nor killed', async (t) => {
  const scratch = shortDirectory(t)
  const { pid, startTime } = bystander(t)
  const { path } = JobDirectory.create(scratch, record({ pid }), null)
  writeFileSync(join(path, 'started'), `${pid} ${startTime - 1} ${bootId()}\n`)
  const jobs = await startJobs(t, scratch)
  t.match(jobs.get(ID).record, { status: 'Failed', statusMessage: /exit code is unknown/ })
  t.ok(isRunning(pid))
})

t.test('a job that is older than the first process has ended with its container', async (t) => {
  const scratch = shortDirectory(t)
  const { pid } = bystander(t)
  const { path } = JobDirectory.create(scratch, record({ pid }), null)
  writeFileSync(join(path, 'started'), `${pid} 0 ${bootId()}\n`)
  const jobs = await startJobs(t, scratch)
  t.match(jobs.get(ID).record, {
    status: 'Failed',
    statusCode: 'ServerFailed',
    statusMessage: /server restarted/,
  })
})

t.test('after a reboot, a process with the PID of a job is not adopted', async (t) => {
  const scratch = shortDirectory(t)
  const { pid, startTime } = bystander(t)
  const { path } = JobDirectory.create(scratch, record({ pid }), null)
  writeFileSync(join(path, 'started'), `${pid} ${startTime} another-boot\n`)
  const jobs = await startJobs(t, scratch)
  t.match(jobs.get(ID).record, {
    status: 'Failed',
    statusCode: 'ServerFailed',
    statusMessage: /server restarted/,
  })
  t.ok(isRunning(pid))
})

for (const [file, status] of [
  ['exit', 'Killed'],
  ['stdout', 'Failed'],
] as const) {
  t.test(`after a long outage, a job is ${status} since its last sign of life`, async (t) => {
    const scratch = shortDirectory(t)
    const [began, ended] = [new Date('2020-01-01'), new Date('2020-01-02')]
    const { path } = JobDirectory.create(
      scratch,
      record({ lastUpdateTime: began.toISOString() }),
      null,
    )
    writeFileSync(join(path, 'started'), `${bystander(t).pid} 1 another-boot\n`)
    writeFileSync(join(path, file), '0 TERM\n')
    for (const name of readdirSync(path))
      utimesSync(join(path, name), began, name === file ? ended : began)
    t.hasStrict((await startJobs(t, scratch)).get(ID).record, {
      status,
      statusMessage: 'The server restarted while the job was running.',
      exitCode: null,
      lastUpdateTime: ended.toISOString(),
    })
  })
}

t.test('a job that was recorded but not started is removed and cannot start later', async (t) => {
  const scratch = shortDirectory(t)
  const { path } = JobDirectory.create(scratch, record({ status: 'Pending' }), null)
  mkdirSync(join(scratch, 'run', ID), { recursive: true })
  const jobs = await startJobs(t, scratch)
  t.same(jobs.list(), [])
  t.same([readdirSync(scratch).sort(), readdirSync(join(scratch, 'run'))], [['run'], []])
  await runLeader(path, `touch ${join(scratch, 'ran')}`)
  t.notOk(existsSync(join(scratch, 'ran')))
})

t.test('a job whose start was blocked is removed when the plugin starts', async (t) => {
  const scratch = shortDirectory(t)
  const directory = JobDirectory.create(scratch, record({ status: 'Pending' }), null)
  t.ok(directory.forbidBeginning())
  await runLeader(directory.path, `touch ${join(scratch, 'ran')}`)
  t.same((await startJobs(t, scratch)).list(), [])
  t.same(readdirSync(scratch).sort(), ['run'], 'the job did not run')
})

t.test('a removed job never runs, even if its leader starts late', async (t) => {
  const scratch = shortDirectory(t)
  const begun: number[] = []
  for (let round = 0; round < 10; round++) {
    const id = `${round}`.padStart(12, '0')
    const directory = JobDirectory.create(scratch, record({ id, status: 'Pending' }), null)
    const out = join(scratch, `${round}.out`)
    const leader = runLeader(directory.path, `echo ran >> ${out}`)
    await delay(round)
    const isForbidden = directory.forbidBeginning()
    if (isForbidden) directory.withdraw()
    else begun.push(round)
    await leader
    t.equal(existsSync(out), !isForbidden)
    t.equal(existsSync(directory.path), !isForbidden)
  }
  t.comment(`of 10 jobs, these started in time: ${begun.join(' ')}`)
})

t.test(
  'a leader that has already entered the directory of a removed job does not run it',
  async (t) => {
    const scratch = shortDirectory(t)
    const directory = JobDirectory.create(scratch, record({ status: 'Pending' }), null)
    const { path } = directory
    // The script of the leader, paused after it has entered the directory.
    const script = readFileSync('src/launcher/plugins/local/start-job.sh', 'utf8')
    const held = script.replace(/(cd "\$1".*\n)/, '$1  echo in; read -r go\n')
    const stdio = ['pipe', 'pipe', 'ignore'] as const
    const leader = spawn('/bin/sh', ['-c', held, 'sh', path, 'touch', `${scratch}/ran`], {
      stdio: [...stdio],
    })
    const exited = once(leader, 'exit')
    await once(leader.stdout, 'data')
    t.ok(directory.forbidBeginning())
    directory.withdraw()
    leader.stdin.end('go\n')
    t.same(await exited, [1, null])
    t.same(readdirSync(scratch), [])
  },
)

t.test('a stop that meets the recording of the exit code does not lose it', async (t) => {
  const scratch = shortDirectory(t)
  const directory = JobDirectory.create(scratch, record({ status: 'Pending' }), null)
  writeFileSync(join(scratch, 'mv'), '#!/bin/sh\nkill -TERM $$\nexec /bin/mv "$@"', { mode: 0o755 })
  const args = ['src/launcher/plugins/local/start-job.sh', directory.path, 'sh', '-c', 'exit 9']
  const env = { PATH: `${scratch}:${process.env['PATH']}` }
  await once(spawn('/bin/sh', args, { env, stdio: 'ignore' }), 'exit')
  t.equal(directory.readExitCode(), 9)
})

t.test('a job runs once, even if several leaders start it at the same time', async (t) => {
  const scratch = shortDirectory(t)
  for (let round = 0; round < 5; round++) {
    const id = `${round}`.padStart(12, '0')
    const directory = JobDirectory.create(scratch, record({ id }), null)
    const out = join(scratch, `${round}.out`)
    await Promise.all([1, 2, 3].map(() => runLeader(directory.path, `echo ran >> ${out}; exit 9`)))
    t.equal(readFileSync(out, 'utf8'), 'ran\n')
    t.equal(directory.readExitCode(), 9)
  }
})

t.test(
  'the leader records the exit code of the job, even if the leader also gets a signal',
  async (t) => {
    const scratch = shortDirectory(t)
    const jobs = await startJobs(t, scratch)
    const job = await jobs.submit(shell('trap "" USR1; echo ready; sleep 0.5; exit 4'))
    await until(
      () => readFileSync(join(scratch, job.record.id, 'stdout'), 'utf8') !== '' || undefined,
    )
    process.kill(-(job.record.pid ?? 0), 'SIGUSR1')
    await until(() => job.hasEnded || undefined)
    t.match(job.record, { status: 'Finished', exitCode: 4 })
  },
)

t.test('a job has the default umask and a private directory', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const job = await jobs.submit(shell('umask; stat -c %a "$ATELIER_DIRECTORY"'))
  await until(() => job.hasEnded || undefined)
  t.equal(readFileSync(job.stdout.path, 'utf8'), '0022\n700\n')
})

t.test('a job inherits a strict umask, as PAM sets it', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const before = process.umask(0o027)
  const job = await jobs.submit(shell('umask'))
  await until(() => job.hasEnded || undefined).finally(() => process.umask(before))
  t.equal(readFileSync(job.stdout.path, 'utf8'), '0027\n')
})

t.test('if the leader is killed, the processes of its job are killed too', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const job = await jobs.submit(shell('echo $$; exec sleep 1000'))
  const pid = Number(await until(() => readFileSync(job.stdout.path, 'utf8') || undefined))
  process.kill(job.record.pid ?? 0, 'SIGKILL')
  await until(() => job.hasEnded || undefined)
  t.match(job.record, { status: 'Failed', exitCode: null })
  t.notOk(isRunning(pid))
})

t.test('removes the files of an interrupted submission, but keeps an unreadable job', async (t) => {
  const scratch = shortDirectory(t)
  const broken = JobDirectory.create(scratch, record(), null).path
  writeFileSync(join(broken, 'job.json'), '')
  mkdirSync(join(scratch, '.0123456789ab'))
  mkdirSync(join(scratch, 'run', '0123456789ab'), { recursive: true })
  mkdirSync(join(scratch, 'run', ID))
  await startJobs(t, scratch)
  t.same(readdirSync(scratch).sort(), [ID, 'run'])
  t.same(readdirSync(join(scratch, 'run')), [ID])
})

t.test('ended jobs are removed after the expiry time', async (t) => {
  const scratch = shortDirectory(t)
  const old = new Date(Date.now() - 2 * DAY).toISOString()
  const ended = { status: 'Finished', exitCode: 0 } as const
  JobDirectory.create(scratch, record({ ...ended, lastUpdateTime: old }), null)
  JobDirectory.create(scratch, record({ ...ended, id: 'recently0000' }), null)
  const jobs = await startJobs(t, scratch)
  t.same(
    jobs.list().map((job) => job.record.id),
    ['recently0000'],
  )
  t.same(readdirSync(scratch).sort(), ['recently0000', 'run'])
})

t.test('a second plugin waits until the first has released the lock on the jobs', async (t) => {
  const scratch = shortDirectory(t)
  const first = await startJobs(t, scratch)
  let started = false
  const second = startJobs(t, scratch).then(() => (started = true))
  await first.submit(shell('exit 0'))
  t.notOk(started)
  first.stop()
  await second
})

t.test(
  'a job is refused with the reason if its directory path is too long for a socket',
  async (t) => {
    const scratch = join(shortDirectory(t), 'x'.repeat(70))
    const jobs = await startJobs(t, scratch)
    await t.rejects(jobs.submit(shell('exit 0')), {
      errorCode: 2,
      message: /data\.directory to a shorter path/,
    })
    t.same(readdirSync(scratch).sort(), ['run'])
  },
)

t.test('a command that is too long for the system is refused and leaves no files', async (t) => {
  const scratch = shortDirectory(t)
  const jobs = await startJobs(t, scratch)
  await t.rejects(jobs.submit(shell('x'.repeat(200_000))), { errorCode: 0, message: /E2BIG/ })
  t.same([readdirSync(scratch).sort(), readdirSync(join(scratch, 'run'))], [['run'], []])
})

t.test(
  'on a full disk, no job starts, but the exit code of a running job is recorded',
  needs('mounts'),
  async (t) => {
    const scratch = shortDirectory(t)
    mountSmall(t, scratch)
    const jobs = await startJobs(t, scratch)
    const go = join(t.testdir(), 'go')
    const ending = await jobs.submit(shell(`until [ -e '${go}' ]; do sleep 0.1; done; exit 6`))
    await until(() => ending.record.status === 'Running' || undefined)
    const before = readdirSync(scratch).sort()
    // The job that has just started may still free some disk space.
    await until(() => fill(join(scratch, 'ballast')) === 0)
    await t.rejects(jobs.submit(shell('exit 0')), { errorCode: 0, message: /ENOSPC/ })
    t.same(readdirSync(scratch).sort(), [...before, 'ballast'].sort(), 'nothing is left behind')
    writeFileSync(go, '')
    await until(() => ending.hasEnded || undefined)
    const statusMessage = "The server's disk was full."
    t.match(ending.record, { status: 'Finished', exitCode: 6, statusMessage })
    t.notOk(existsSync(join(scratch, ending.record.id, 'job.json.new')), 'no draft stays')
  },
)

t.test(
  'a failed job names the full disk, also if others have just freed a little space',
  needs('mounts'),
  async (t) => {
    const scratch = shortDirectory(t)
    mountSmall(t, scratch, '4m')
    const jobs = await startJobs(t, scratch)
    const fail = async () => {
      const job = await jobs.submit(shell('exit 1'))
      await until(() => job.hasEnded || undefined)
      return job.record.statusMessage
    }
    t.equal(await fail(), '')
    const ballast = join(scratch, 'ballast')
    truncateSync(ballast, fill(ballast) - 200_000)
    t.equal(await fail(), "The server's disk was full.")
  },
)

t.test('a full disk is remembered for a plugin that returns later', needs('mounts'), async (t) => {
  const scratch = shortDirectory(t)
  mountSmall(t, scratch, '4m')
  const directory = JobDirectory.create(scratch, record(), null)
  const ballast = join(scratch, 'ballast')
  truncateSync(ballast, fill(ballast) - 200_000)
  await runLeader(directory.path, 'exit 1')
  rmSync(ballast)
  t.strictSame([directory.readExitCode(), directory.isDiskFull()], [1, true])
})

t.test('a disk that fills while a job starts adds nothing to its output', async (t) => {
  const { path } = JobDirectory.create(shortDirectory(t), record(), null)
  rmSync(join(path, 'trouble'))
  symlinkSync('/dev/full', join(path, 'trouble'))
  t.equal(await runLeader(path, 'echo own >&2', shortDirectory(t)), 'own\n')
})

/** Runs a job's leader as the plugin does, and returns its standard error. With a `home`, the job works there. */
async function runLeader(directory: string, script: string, home?: string): Promise<string> {
  const command = {
    exe: '/bin/sh',
    args: ['-c', script],
    environment: { ATELIER_DIRECTORY: directory },
  }
  const { exe, args, environment } = jobCommand({
    directory,
    account: { name: ACCOUNT, uid: 0, gid: 0, home: home ?? '/nowhere', shell: '/bin/sh' },
    become: false,
    login: PLAIN_LOGIN,
    workingDirectory: home ?? '/',
    command,
  })
  return text(spawn(exe, args, { env: environment, stdio: ['ignore', 'ignore', 'pipe'] }).stderr)
}

function mountSmall(t: Test, path: string, size = '256k'): void {
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size},mode=711`, 'none', path])
  t.teardown(() => execFileSync('umount', ['-l', path]))
}

/** Fills the disk and returns the number of bytes that were free. */
function fill(file: string): number {
  let filled = 0
  for (const size of [65_536, 4096, 512, 1]) {
    try {
      for (;;) {
        appendFileSync(file, Buffer.alloc(size))
        filled += size
      }
    } catch {
      // The disk has no room for another write of this size.
    }
  }
  return filled
}

const HOG = `exec python3 -c "b = bytearray(300 << 20)
print(len(b))"`
const limited = (type: string, value: string) => ({ resourceLimits: [{ type, value }] })

t.test(
  'a job that exceeds its memory limit is killed, and its status gives the reason',
  needs('cgroups'),
  async (t) => {
    const places = ownCgroupPaths()
    const jobs = await startJobs(t, shortDirectory(t), DAY, places)
    const job = await jobs.submit(shell(HOG, limited('memory', '100')))
    await until(() => job.hasEnded)
    t.match(job.record, { exitCode: 137, statusMessage: /reached its memory limit of 100 MiB/ })
    t.notOk(
      existsSync(join(places?.memory ?? '', 'atelier-jobs', job.record.id)),
      'no cgroup is left',
    )
  },
)

t.test("a job that ends at once has the kernel's peak memory", needs('cgroups'), async (t) => {
  const jobs = await startJobs(t, shortDirectory(t), DAY, ownCgroupPaths())
  const job = await jobs.submit(
    shell(`exec /usr/bin/python3 -c "b'1' * (300 << 20)"`, limited('memory', '600')),
  )
  await until(() => job.hasEnded)
  const mib = Number(job.record.peakMemoryBytes) / 2 ** 20
  t.ok(mib >= 300 && mib < 350, `${mib} MiB`)
})

t.test(
  'a job keeps running if only a child process exceeds the memory limit, and reports it',
  needs('cgroups'),
  async (t) => {
    const places = ownCgroupPaths()
    const jobs = await startJobs(t, shortDirectory(t), DAY, places)
    const job = await jobs.submit(shell(`(${HOG}); sleep 1000`, limited('memory', '100')))
    await until(() => job.record.statusMessage !== '')
    t.match(job.record, { status: 'Running', statusMessage: /reached its memory limit of 100 MiB/ })
    t.strictSame(job.memoryKills, { count: 1, cause: 'limit' })
    await job.control('kill')
    // On a busy machine, the leader takes a moment to record the end.
    await until(() => job.hasEnded)
    t.match(job.record, { status: 'Killed' })
  },
)

t.test('without cgroups, the memory limit applies to each process of a job', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const job = await jobs.submit(shell(HOG, limited('memory', '100')))
  await until(() => job.hasEnded)
  t.match(job.record, { exitCode: 1 })
  t.match(readFileSync(job.stderr.path, 'utf8'), /MemoryError/)
})

t.test(
  'a job cannot exceed its process limit, and its status reports the limit',
  needs('cgroups'),
  async (t) => {
    const places = ownCgroupPaths()
    const jobs = await startJobs(t, shortDirectory(t), DAY, places)
    // The login shell counts towards the limit too, and must stay well below it.
    const script = 'for each in $(seq 60); do sleep 1000 & done; wait'
    const job = await jobs.submit(
      shell(`sh -c '${script}'; exec sleep 1000`, limited('processes', '50')),
    )
    await until(() => job.record.statusMessage !== '')
    t.match(job.record, { status: 'Running', statusMessage: /limit of 50 processes and threads/ })
    // dash writes its message in several pieces.
    const error = await until(() => /^.*\n/.exec(readFileSync(job.stderr.path, 'utf8'))?.[0])
    t.match(error, /^sh: .*fork/, 'the script has reached the limit, not the login')
    t.ok(job.processes().length <= 50)
    await job.control('kill')
    t.notOk(
      existsSync(join(places?.pids ?? '', 'atelier-jobs', job.record.id)),
      'no cgroup is left',
    )
  },
)

t.test('limits that no cgroup enforces apply to each process of a job', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const resourceLimits = [
    { type: 'openFiles', value: '321' },
    { type: 'processes', value: '4321' },
    { type: 'nice', value: '7' },
  ]
  const script = 'grep -E "open files|processes" /proc/self/limits; nice'
  const job = await jobs.submit(shell(script, { resourceLimits }))
  await until(() => job.hasEnded)
  t.match(job.record, { exitCode: 0 })
  const said = readFileSync(job.stdout.path, 'utf8')
  t.match(said, /open files +321 +321 /)
  t.match(said, /processes +4321 +4321 /)
  t.match(
    said,
    new RegExp(`^${Math.min(getPriority() + 7, 19)}$`, 'm'),
    'adds to our own nice value',
  )
})

t.test('a stricter limit of the system stays in effect', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const asked = [
    { type: 'openFiles', value: '1000000000' },
    { type: 'processes', value: '4194304' },
  ]
  const script = `echo $(ulimit -Hn) $(prlimit --nproc --output=HARD --noheadings --raw)`
  const here = execFileSync('/bin/sh', ['-c', script], { encoding: 'utf8' })
  const job = await jobs.submit(shell(script, { resourceLimits: asked }))
  await until(() => job.hasEnded)
  t.match(job.record, { exitCode: 0 })
  t.equal(readFileSync(job.stdout.path, 'utf8'), here)
})

t.test('a detached process in the cgroup of a job is killed with the job', async (t) => {
  // An ordinary directory replaces the cgroup. The test writes the files that the kernel would write.
  const places = { version: 1, cpu: shortDirectory(t) } as const
  const jobs = await startJobs(t, shortDirectory(t), DAY, places)
  const hidden = `(env -i setsid sh -c 'echo $$; exec sleep 1000' &); exec sleep 1000`
  const job = await jobs.submit(shell(hidden, limited('cpuCount', '1')))
  const pid = Number(await until(() => readFileSync(job.stdout.path, 'utf8') || undefined))
  t.teardown(() => isRunning(pid) && process.kill(pid, 'SIGKILL'))
  writeFileSync(join(places.cpu, 'atelier-jobs', job.record.id, 'cgroup.procs'), `0\n${pid}\n`)
  await job.control('kill')
  await until(() => job.hasEnded)
  t.match(job.record, { status: 'Killed' })
  t.notOk(isRunning(pid))
})

t.test('when the plugin starts, it removes old cgroups without a running job', async (t) => {
  const [scratch, cpu, memory] = [shortDirectory(t), shortDirectory(t), shortDirectory(t)]
  const { pid, startTime } = bystander(t)
  const { path } = JobDirectory.create(scratch, record({ pid }), null)
  writeFileSync(join(path, 'started'), `${pid} ${startTime} ${bootId()}\n`)
  JobDirectory.create(scratch, record({ id: 'ended0000000', status: 'Finished' }), null)
  const folders = [cpu, memory].map((place) => join(place, 'atelier-jobs'))
  const make = (name: string, seconds: number) => {
    for (const folder of folders) {
      mkdirSync(join(folder, name), { recursive: true })
      utimesSync(join(folder, name), seconds, seconds)
    }
  }
  for (const name of [ID, 'ended0000000', 'interrupted0']) make(name, 1)
  make('anothers0000', Date.now() / 1000)
  writeFileSync(join(cpu, 'atelier-jobs', 'cgroup.procs'), '')
  await startJobs(t, scratch, DAY, { version: 1, cpu, memory })
  const left = folders.map((folder) => readdirSync(folder).sort())
  t.same(left, [
    [ID, 'anothers0000', 'cgroup.procs'],
    [ID, 'anothers0000'],
  ])
})

t.test('a job cannot exceed its CPU limit', needs('cgroups'), async (t) => {
  const places = ownCgroupPaths()
  const jobs = await startJobs(t, shortDirectory(t), DAY, places)
  // The limit is so low that the job reaches it even on a busy machine.
  const job = await jobs.submit(shell('while :; do :; done', limited('cpuCount', '0.02')))
  const stat = join(places?.cpu ?? '', 'atelier-jobs', job.record.id, 'cpu.stat')
  await until(() => Number(/nr_throttled (\d+)/.exec(readFileSync(stat, 'utf8'))?.[1]) > 0)
  await job.control('kill')
})

t.test('a job with an invalid limit is refused and leaves no files', async (t) => {
  const scratch = shortDirectory(t)
  const jobs = await startJobs(t, scratch)
  for (const [type, value] of [
    ['memory', '-1'],
    ['memory', 'much'],
    ['cpuCount', '0'],
    ['gpu', '1'],
  ] as const) {
    await t.rejects(jobs.submit(shell('true', limited(type, value))), { message: /resource limit/ })
  }
  t.same(readdirSync(scratch).sort(), ['run'])
})
