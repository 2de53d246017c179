import { execFileSync } from 'node:child_process'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import type { ResponseWriter } from '../../../../src/launcher/plugins/kit/responses.ts'
import { readStat } from '../../../../src/launcher/plugins/kit/processes.ts'
import { JobDirectory } from '../../../../src/launcher/plugins/local/job-directory.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import { LocalJobs } from '../../../../src/launcher/plugins/local/jobs.ts'
import { drainWords } from '../../../../src/launcher/plugins/local/output-drain.ts'
import { jobOutput } from '../../../../src/launcher/plugins/local/job-output.ts'
import { TrackingCgroups } from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import { keepOutputTag, submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { needs } from '../../../fixtures/needs.ts'
import {
  ACCOUNT,
  isRunning,
  shortDirectory,
  SILENT,
  until,
} from '../../service/fixtures/launcher-fixture.ts'
import { plainJobs } from './fixtures/plain-jobs.ts'
import { OutputStreams } from '../../../../src/launcher/plugins/kit/output-response.ts'

async function startJobs(t: Test, scratchPath: string): Promise<LocalJobs> {
  const jobs = new LocalJobs({
    ...plainJobs(SILENT),
    scratchPath,
    expiryMs: 86_400_000,
    cgroups: new JobCgroups({ places: undefined }),
    tracking: new TrackingCgroups({ place: undefined, scratchPath, log: SILENT }),
    log: SILENT,
  })
  t.teardown(() => jobs.stop())
  await jobs.start()
  return jobs
}

/** Runs a shell script as a job and returns its id. */
async function run(jobs: LocalJobs, script: string): Promise<string> {
  const job = await jobs.submit(
    submittedJob.parse({
      user: ACCOUNT,
      workingDirectory: '/tmp',
      exe: '/bin/sh',
      args: ['-c', script],
      tags: [keepOutputTag(1e9)],
    }),
  )
  return job.record.id
}

/**
 * Returns the pieces of a job's output until its end, with neighbours of the same stream joined. Calls `onText` with
 * each new text.
 */
async function output(
  jobs: LocalJobs,
  jobId: string,
  onText: (text: string) => void = () => {},
): Promise<string[]> {
  const pieces: { readonly type: string; text: string }[] = []
  // Stands in for the pipe to the Launcher.
  const answers = {
    async send(_: number, { outputType, output: text }: { outputType: string; output: string }) {
      const last = pieces.at(-1)
      if (last?.type === outputType) last.text += text
      else if (text !== '') pieces.push({ type: outputType, text })
      onText(text)
    },
  } as unknown as ResponseWriter
  const stream = new OutputStreams(answers, jobOutput(jobs))
  const user = { username: '*', requestUsername: '*' }
  const request = { messageType: 6, requestId: 1, ...user, jobId, encodedJobId: '' } as const
  await stream.handle({ ...request, outputType: 2, cancel: false })
  return pieces.map(({ type, text }) => `${type}: ${text}`)
}

/** Returns a folder in which jobs can wait for a file, and a function that creates such a file. */
function gates(t: Test) {
  const folder = shortDirectory(t)
  return {
    wait: (name: string) => `until [ -e ${folder}/${name} ]; do sleep 0.02; done`,
    open: (name: string) => writeFileSync(join(folder, name), ''),
  }
}

const directoryOf = (jobs: LocalJobs, id: string) =>
  new JobDirectory(dirname(jobs.get(id).stdout.path))

// The order is exact as long as no pipe is full, which takes 256 writes. A stopped drain is the worst case of a busy machine.
t.test('a job that writes to both outputs in turn keeps their order', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const { wait, open } = gates(t)
  const turns = `for i in $(seq 120); do printf 'out '; echo $i; printf 'err %s\\nmore\\n' $i >&2; done`
  const id = await run(jobs, `${wait('go')}; ${turns}`)
  const { pid } = await until(() => directoryOf(jobs, id).readDrain())
  process.kill(pid, 'SIGSTOP')
  const following = output(jobs, id)
  open('go')
  await until(() => directoryOf(jobs, id).readExitCode())
  process.kill(pid, 'SIGCONT')
  const wanted = Array.from({ length: 120 }, (_, i) => [
    `stdout: out ${i + 1}\n`,
    `stderr: err ${i + 1}\nmore\n`,
  ])
  t.strictSame(await following, wanted.flat(), 'while it runs')
  t.strictSame(await output(jobs, id), wanted.flat(), 'after its end')
})

// While the drain starts, it is a descendant of the job for a moment, and gets the job's SIGSTOP.
t.test('the drain of a suspended job runs', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const { wait, open } = gates(t)
  const id = await run(jobs, `${wait('go')}; echo resumed`)
  const { pid } = await until(() => directoryOf(jobs, id).readDrain())
  await until(() => jobs.get(id).record.status === 'Running')
  process.kill(pid, 'SIGSTOP')
  await until(() => readStat(pid)?.state === 'T')
  await jobs.get(id).control('suspend')
  if (!t.not(readStat(pid)?.state, 'T')) process.kill(pid, 'SIGCONT')
  await jobs.get(id).control('resume')
  open('go')
  t.strictSame(await output(jobs, id), ['stdout: resumed\n'])
})

t.test('a line after a progress bar follows it', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const bar = `for i in 1 2 3; do printf '\\rstep %d/3' "$i" >&2; done`
  const id = await run(jobs, `${bar}; printf '\\n' >&2; echo 'accuracy 0.93'; echo done >&2`)
  t.strictSame(await output(jobs, id), [
    'stderr: \rstep 1/3\rstep 2/3\rstep 3/3\n',
    'stdout: accuracy 0.93\n',
    'stderr: done\n',
  ])
})

t.test('no text is lost if a job opens its outputs again, between long writes', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `long=$(printf %09000d 0)
    for i in $(seq 300); do echo $i > /dev/stderr; echo $i > /dev/stdout; echo $long; done`
  const pieces = await output(jobs, await run(jobs, script))
  const textOf = (type: string) =>
    pieces.flatMap((piece) => (piece.startsWith(type) ? piece.slice(type.length) : [])).join('')
  const lines = Array.from({ length: 300 }, (_, i) => `${i + 1}\n`)
  t.equal(textOf('stderr: '), lines.join(''))
  t.ok(textOf('stdout: ') === lines.map((line) => `${line}${'0'.repeat(9000)}\n`).join(''))
})

t.test('a program that does not wait for a full pipe loses nothing', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  // As Node.js does. The program continues when the drain has seen its first write.
  const script = `import os, time
os.set_blocking(1, False)
os.write(1, b"first")
while not os.get_blocking(1): time.sleep(0.01)
for i in range(2000): os.write(1, b".")`
  const id = await run(jobs, `exec python3 -c '${script}'`)
  t.strictSame(await output(jobs, id), [`stdout: first${'.'.repeat(2000)}`])
})

t.test('output and its order are stored while no plugin runs', async (t) => {
  const scratch = shortDirectory(t)
  const { wait, open } = gates(t)
  const first = await startJobs(t, scratch)
  const id = await run(first, `echo 1 >&2; ${wait('go')}; echo 2; echo 3 >&2; echo 4`)
  first.stop()
  open('go')
  await until(() => directoryOf(first, id).readExitCode())
  const wanted = ['stderr: 1\n', 'stdout: 2\n', 'stderr: 3\n', 'stdout: 4\n']
  t.strictSame(await output(await startJobs(t, scratch), id), wanted)
})

t.test('the drain stores the last words after a signal to the process group', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const id = await run(jobs, `trap 'echo last; exit' TERM; (echo up; exec sleep 1000) & wait`)
  const pieces = await output(jobs, id, (text) => {
    if (text === 'up\n') process.kill(-(jobs.get(id).record.pid ?? NaN), 'SIGTERM')
  })
  t.strictSame(pieces, ['stdout: up\nlast\n'])
})

t.test('a job and its drain end although another process has its pipe', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const { wait, open } = gates(t)
  const id = await run(jobs, `echo $$; ${wait('go')}; echo end`)
  const pid = await until(() => Number(readFileSync(jobs.get(id).stdout.path, 'utf8')) || undefined)
  const pipe = openSync(`/proc/${pid}/fd/1`, 'w')
  t.teardown(() => closeSync(pipe))
  open('go')
  t.strictSame(await output(jobs, id), [`stdout: ${pid}\nend\n`])
  t.equal(isRunning(directoryOf(jobs, id).readDrain()?.pid ?? process.pid), false)
})

t.test(
  'a job continues on a full disk, and its output follows later',
  needs('mounts'),
  async (t) => {
    const { wait, open } = gates(t)
    const scratch = join(shortDirectory(t), 's')
    mkdirSync(scratch)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', scratch])
    t.teardown(() => execFileSync('umount', ['--lazy', scratch]))
    const jobs = await startJobs(t, scratch)
    const script = `${wait('full')}; seq 200000; : >"$ATELIER_DIRECTORY/written"; ${wait('free')}`
    const id = await run(jobs, script)
    await until(() => directoryOf(jobs, id).readDrain())
    t.throws(() => writeFileSync(join(scratch, 'fill'), Buffer.alloc(2 ** 21)), { code: 'ENOSPC' })
    open('full')
    await until(() => existsSync(join(scratch, 'run', id, 'written')))
    rmSync(join(scratch, 'fill'))
    open('free')
    const lines = Array.from({ length: 200_000 }, (_, i) => `${i + 1}\n`)
    t.ok((await output(jobs, id)).join() === `stdout: ${lines.join('')}`)
  },
)

t.test('a job that ends on a full disk keeps its output', needs('mounts'), async (t) => {
  const { wait, open } = gates(t)
  const scratch = join(shortDirectory(t), 's')
  mkdirSync(scratch)
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', scratch])
  t.teardown(() => execFileSync('umount', ['--lazy', scratch]))
  const jobs = await startJobs(t, scratch)
  const script = `: >"$ATELIER_DIRECTORY/began"; ${wait('full')}; echo last words`
  const [kept, killed] = [await run(jobs, script), await run(jobs, script)]
  await until(() => [kept, killed].every((id) => existsSync(join(scratch, 'run', id, 'began'))))
  t.throws(() => writeFileSync(join(scratch, 'fill'), Buffer.alloc(2 ** 21)), { code: 'ENOSPC' })
  open('full')
  await until(() => [kept, killed].every((id) => directoryOf(jobs, id).readExitCode() === 0))
  await jobs.get(killed).control('kill')
  await until(() => jobs.get(killed).hasEnded)
  t.equal(jobs.get(kept).hasEnded, false, 'only a kill ends a job whose output waits')
  rmSync(join(scratch, 'fill'))
  t.strictSame(await output(jobs, kept), ['stdout: last words\n'])
})

t.test('without Perl, a job keeps its output too', async (t) => {
  const file = join(t.testdir(), 'out')
  const { asAccount } = drainWords('bash', { uid: 0, gid: 0 })
  const job = [...asAccount, 'sh', '-c', 'echo one; echo two > /dev/stdout']
  execFileSync('sh', ['-c', 'exec "$@" >>"$0"', file, ...job])
  await until(() => readFileSync(file, 'utf8').endsWith('two\n'))
  t.equal(readFileSync(file, 'utf8'), 'one\ntwo\n')
})

t.test('the trace of a shell script is in order with its output', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `set -x; for name in a b c; do echo "file $name"; done; ls /nowhere`
  const id = await run(jobs, `exec bash -c '${script}'`)
  const steps = ['a', 'b', 'c'].flatMap((name) => [
    `stderr: + for name in a b c\n+ echo 'file ${name}'\n`,
    `stdout: file ${name}\n`,
  ])
  const end = `stderr: + ls /nowhere\nls: cannot access '/nowhere': No such file or directory\n`
  t.strictSame(await output(jobs, id), [...steps, end])
})

t.test('a line after 20,000 steps of a progress bar follows them', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `import sys
print("begin")
for i in range(20000): sys.stderr.write(f"\\rstep {i}")
print("accuracy 0.93")`
  const id = await run(jobs, `exec python3 -u -c '${script}'`)
  const [first, steps, last, ...more] = await output(jobs, id)
  t.strictSame([first, last, more], ['stdout: begin\n', 'stdout: accuracy 0.93\n', []])
  t.match(steps, /^stderr: \rstep 0\r[^]*\rstep 19999$/)
})
