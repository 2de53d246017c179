import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import {
  arrangeWrites,
  newLines,
  type Run,
} from '../../../../src/launcher/plugins/local/arrange-writes.ts'
import type { Answers } from '../../../../src/launcher/plugins/kit/answers.ts'
import { JobCgroups } from '../../../../src/launcher/plugins/local/job-cgroups.ts'
import { LocalJobs } from '../../../../src/launcher/plugins/local/jobs.ts'
import { OutputStream } from '../../../../src/launcher/plugins/local/output-stream.ts'
import { TrackingCgroups } from '../../../../src/launcher/plugins/local/tracking-cgroups.ts'
import { keepOutputTag, submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { fc, runs } from '../../../fixtures/properties.ts'
import { ACCOUNT, shortDirectory, SILENT, until } from '../../service/fixtures/launcher-fixture.ts'
import { plainJobs } from './fixtures/plain-jobs.ts'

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
  } as unknown as Answers
  const stream = new OutputStream({ jobs, answers })
  const user = { username: '*', requestUsername: '*' }
  const request = { messageType: 6, requestId: 1, ...user, jobId, encodedJobId: '' } as const
  await stream.handle({ ...request, outputType: 2, cancel: false })
  return pieces.map(({ type, text }) => `${type}: ${text}`)
}

t.test('a job that writes to both outputs in turn keeps their order', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `i=0; while [ $i -lt 3000 ]; do echo "out $i"; echo "err $i" >&2; i=$((i + 1)); done`
  const wanted = Array.from({ length: 3000 }, (_, i) => [
    `stdout: out ${i}\n`,
    `stderr: err ${i}\n`,
  ])
  const id = await run(jobs, script)
  t.strictSame(await output(jobs, id), wanted.flat(), 'while it runs')
  t.strictSame(await output(jobs, id), wanted.flat(), 'after its end')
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

t.test('messages of the same length to /dev/stderr arrive while the job runs', async (t) => {
  const folder = shortDirectory(t)
  const jobs = await startJobs(t, join(folder, 'jobs'))
  const script = `for i in 1 2 3 4; do
    echo "step $i" > /dev/stderr
    until [ -e ${folder}/$i ]; do sleep 0.02; done
    echo "done $i"
  done`
  const pieces = await output(jobs, await run(jobs, script), (text) => {
    for (const [, step] of text.matchAll(/step (\d)\n/g)) writeFileSync(join(folder, `${step}`), '')
  })
  const textOf = (type: string) =>
    pieces.flatMap((piece) => (piece.startsWith(type) ? piece.slice(type.length) : [])).join('')
  t.equal(textOf('stderr: '), 'step 1\nstep 2\nstep 3\nstep 4\n')
  t.equal(textOf('stdout: '), 'done 1\ndone 2\ndone 3\ndone 4\n')
})

t.test('the order survives a restart of the plugin', async (t) => {
  const scratch = shortDirectory(t)
  const first = await startJobs(t, scratch)
  const id = await run(first, 'echo 1 >&2; echo 2; echo 3 >&2; echo 4')
  await until(() => first.get(id).hasEnded)
  first.stop()
  const second = await startJobs(t, scratch)
  const wanted = ['stderr: 1\n', 'stdout: 2\n', 'stderr: 3\n', 'stdout: 4\n']
  t.strictSame(await output(second, id), wanted)
})

t.test(
  'programs that write whole lines or equal parts of lines are put in exact order',
  async (t) => {
    const anyWrites = fc.record({
      parts: fc.record({
        stdout: fc.integer({ min: 1, max: 3 }),
        stderr: fc.integer({ min: 1, max: 3 }),
      }),
      lines: fc.array(fc.constantFrom('stdout' as const, 'stderr' as const), { maxLength: 30 }),
    })
    const property = fc.property(anyWrites, ({ parts, lines }) => {
      const files = { stdout: '', stderr: '' }
      const written: Run[] = []
      const wanted: { stream: string; end: number }[] = []
      for (const [number, stream] of lines.entries()) {
        files[stream] += `${number}\n`
        written.push({ stream, writes: parts[stream] })
        if (wanted.at(-1)?.stream === stream) wanted.pop()
        wanted.push({ stream, end: files[stream].length })
      }
      const textOf = (text: string) => ({
        from: 0,
        to: text.length,
        lines: newLines(Buffer.from(text), 0),
      })
      const marks = arrangeWrites(written, {
        stdout: textOf(files.stdout),
        stderr: textOf(files.stderr),
      })
      assert.deepEqual(marks, wanted)
    })
    t.doesNotThrow(() => fc.assert(property, { numRuns: runs(200) }))
  },
)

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

t.test('a write whose notice is late does not move other lines', (t) => {
  const lines = newLines(Buffer.from('a\nb\nc\nd\n'), 0)
  const text = { from: 0, to: 8, lines }
  const between: Run = { stream: 'stderr', writes: 1 }
  const errors = { from: 0, to: 2, lines: newLines(Buffer.from('e\n'), 0) }
  const out = (writes: number): Run => ({ stream: 'stdout', writes })
  const early = arrangeWrites([out(1), between, out(2)], { stdout: text, stderr: errors })
  t.strictSame(early, [
    { stream: 'stdout', end: 2 },
    { stream: 'stderr', end: 2 },
    { stream: 'stdout', end: 6 },
  ])
  const late = arrangeWrites([out(3), between, out(2)], { stdout: text, stderr: errors })
  t.strictSame(late, [
    { stream: 'stdout', end: 4 },
    { stream: 'stderr', end: 2 },
    { stream: 'stdout', end: 8 },
  ])
  t.end()
})

t.test('lines that Python prints in several parts are put in exact order', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `import sys
for i in range(500):
    print("out", i, "of", 500)
    print("err", i, file=sys.stderr)
    if i % 3 == 0: print("more")`
  const wanted = Array.from({ length: 500 }, (_, i) => [
    `stdout: ${i % 3 === 1 ? 'more\n' : ''}out ${i} of 500\n`,
    `stderr: err ${i}\n`,
  ])
  const id = await run(jobs, `exec python3 -u -c '${script}'`)
  t.strictSame(await output(jobs, id), wanted.flat())
})

t.test('a line after 120,000 steps of a progress bar follows them', async (t) => {
  const jobs = await startJobs(t, shortDirectory(t))
  const script = `import sys
print("begin")
for i in range(120000): sys.stderr.write(f"\\rstep {i}")
print("accuracy 0.93")`
  const id = await run(jobs, `exec python3 -u -c '${script}'`)
  const [first, steps, last, ...more] = await output(jobs, id)
  t.strictSame([first, last, more], ['stdout: begin\n', 'stdout: accuracy 0.93\n', []])
  t.match(steps, /^stderr: \rstep 0\r[^]*\rstep 119999$/)
})

t.test('the last line comes last, even if the system did not report its write', (t) => {
  const textOf = (text: string) => ({
    from: 0,
    to: text.length,
    lines: newLines(Buffer.from(text), 0),
  })
  const texts = { stdout: textOf('begin\nend\n'), stderr: textOf('\rstep 1\rstep 2') }
  const runs: Run[] = [
    { stream: 'stdout', writes: 2 },
    { stream: 'stderr', writes: 2 },
  ]
  t.strictSame(arrangeWrites(runs, texts, 'stdout'), [
    { stream: 'stdout', end: 6 },
    { stream: 'stderr', end: 14 },
    { stream: 'stdout', end: 10 },
  ])
  t.end()
})

t.test('a job that writes all the time is put in order piece by piece', (t) => {
  // Python needs eight writes for the first line and two for the second.
  const cycle: Run[] = [
    { stream: 'stdout', writes: 10 },
    { stream: 'stderr', writes: 4 },
  ]
  const runsOfAll = Array.from({ length: 50 }, () => cycle).flat()
  const out = newLines(Buffer.from('out 1 of 50\nmore\n'.repeat(50)), 0)
  const err = newLines(Buffer.from('err 1\n'.repeat(50)), 0)
  const upTo = (lines: typeof out, from: number, later = 0) => ({
    from,
    to: lines.at(-1)?.end ?? from,
    lines,
    later,
  })
  // Two lines were written after the last known write.
  const first = arrangeWrites(runsOfAll.slice(0, 40), {
    stdout: upTo(out.slice(0, 42), 0, 10),
    stderr: upTo(err.slice(0, 20), 0),
  })
  t.strictSame(first.length, 40)
  t.strictSame(first.slice(-2), [
    { stream: 'stdout', end: 20 * 17 },
    { stream: 'stderr', end: 20 * 6 },
  ])
  const rest = arrangeWrites(runsOfAll.slice(40), {
    stdout: upTo(out.slice(40), 20 * 17),
    stderr: upTo(err.slice(20), 20 * 6),
  })
  t.strictSame(rest.slice(0, 2), [
    { stream: 'stdout', end: 21 * 17 },
    { stream: 'stderr', end: 21 * 6 },
  ])
  t.end()
})
