import { execFile } from 'node:child_process'
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { JobOutputs } from '../../../src/jobs/output/job-outputs.ts'
import { outputFiles, type OutputFiles } from '../../../src/jobs/output/output-files.ts'
import { OutputCollector } from '../../../src/jobs/output/output-collector.ts'
import type { Job, JobOutput, JobUsage } from '../../../src/launcher/service/job.ts'
import { launcherJob } from '../../fixtures/jobs/job.ts'
import { needs } from '../../fixtures/needs.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { until } from '../../fixtures/until.ts'
import { storedText, withFiles } from '../../fixtures/jobs/output-files.ts'
import { strictly } from '../../fixtures/strictly.ts'

const run = promisify(execFile)
const out = (output: string): JobOutput => ({ type: 'stdout', output })
const err = (output: string): JobOutput => ({ type: 'stderr', output })
const roomOf = (bytes: number) => async () => ({ bytes, cause: 'No room' })
const GONE = new AtelierError('NOT_FOUND')

/** A fake Launcher that returns one of these streams for each request. An error ends its stream. */
function launcherOf(
  streams: readonly (readonly (JobOutput | Error | (() => Promise<unknown>))[])[],
) {
  let opened = 0
  const discarded: string[] = []
  const launcher = {
    discardOutput: async (id: string) => void discarded.push(id),
    get: async (): Promise<Job | undefined> => launcherJob({ status: 'Finished' }),
    async *output(_id: string, signal: AbortSignal): AsyncGenerator<JobOutput> {
      for (const told of streams[opened++] ?? [GONE]) {
        if (signal.aborted) return
        if (told instanceof Error) throw told
        if (typeof told === 'function') await told()
        else yield told
      }
    },
    async *usageOf(): AsyncGenerator<JobUsage> {
      yield { id: 'L1', cpuPercent: 50, cpuSeconds: 3, residentBytes: 7e6, terminalPrograms: null }
    },
  }
  return { launcher, opened: () => opened, discarded }
}

function keeper(files: OutputFiles, streams: Parameters<typeof launcherOf>[0], limit = 1e9) {
  const { launcher } = launcherOf(streams)
  const parts = { id: 'job', runId: 'L1', files, launcher, room: roomOf(limit), log: silent }
  return new OutputCollector(parts)
}

t.test('after a broken stream, reads the output again and stores nothing twice', async (t) => {
  await withFiles(async (files) => {
    const away = new AtelierError('LAUNCHER_UNAVAILABLE')
    const kept = keeper(files, [
      [out('one\n\ud83d'), err('oh'), away],
      [away],
      [err('oh no\n'), out('one\n'), out('\ud83d'), out('\ude00 two\n'), away],
      [out('one\n😀 two\nthree\n'), err('oh no\n')],
    ])
    await kept.start()
    t.ok(kept.isComplete)
    t.match(await storedText(files), { stdout: 'one\n😀 two\nthree\n', stderr: 'oh no\n' })
  })
})

t.test('continues after an interruption in the middle of a character', async (t) => {
  await withFiles(async (files) => {
    const first = keeper(files, [[out('one €')]])
    await first.start()
    await truncate(files.output, first.size - 1)
    const second = keeper(files, [[err('other\n'), out('one €uro\n')]])
    await second.start()
    t.match(await storedText(files), { stdout: 'one €uro\n', stderr: 'other\n' })
  })
})

t.test('an output that finds no room gets one notice, and the rest once', async (t) => {
  await withFiles(async (files) => {
    const printed = [out('12345'), err('678€'), out('last')]
    const kept = keeper(files, [printed, printed], 10)
    await kept.start()
    t.ok(kept.isComplete)
    await truncate(files.output, kept.size - 2)
    await keeper(files, [printed], 10).start()
    const text = await storedText(files)
    t.strictSame([text.stdout, text.stderr], ['12345', '678'], 'it is cut between characters')
    t.strictSame([text['stdout-end'], text['stderr-end']], ['last', '€'])
    t.match(text.notice, /^\n\[… No room\. Of the rest[^\n]*\]\n$/)
  })
})

t.test('a long output keeps the last lines of both streams', async (t) => {
  const lines = Array.from({ length: 2000 }, (_, index) => out(`${index} ${'é'.repeat(500)}\n`))
  const printed = [...lines.slice(0, 1000), err('KeyError: 7\n'), ...lines.slice(1000)]
  for (const [what, again] of [
    ['from the whole output', printed],
    ['if the cluster has dropped the middle', [err('KeyError: 7\n'), ...lines.slice(-300)]],
  ] as const) {
    await withFiles(async (files) => {
      await keeper(files, [printed, again], 500_000).start()
      const text = await storedText(files)
      const last = lines.slice(-260).map(({ output }) => output)
      t.ok(text['stdout-end'] === last.join(''), what)
      t.equal(text['stderr-end'], 'KeyError: 7\n')
    })
  }
})

t.test('the Launcher may delete its copy only after the end of the job is recorded', async (t) => {
  await withFiles(async (files) => {
    const { launcher, discarded } = launcherOf([[out('x'.repeat(100_000))]])
    const lockFile = join(files.directory, '../../.lock')
    const room = roomOf(1e9)
    const outputs = new JobOutputs({ filesOf: () => files, lockFile, launcher, room, log: silent })
    await outputs.finish({ id: 'job', user: 'ada', jobId: 'L1' })
    t.strictSame(discarded, [])
    await outputs.recorded('job')
    t.strictSame(discarded, ['L1'])
    outputs.follow({ id: 'job', user: 'ada', jobId: 'L1' })
    t.notOk(outputs.isFollowing('job'), 'an outdated row does not ask for the deleted copy')
    await outputs.stop()
  })
})

t.test('the output is complete if the Launcher does not know the job', async (t) => {
  await withFiles(async (files) => {
    const kept = keeper(files, [[out('what there was'), new AtelierError('INTERNAL')], [GONE]])
    await kept.start()
    t.ok(kept.isComplete)
    t.match(await storedText(files), { stdout: 'what there was' })
  })
})

t.test(
  'waits while the disk is full, and then stores the complete output',
  needs('mounts'),
  async (t) => {
    const root = await mkdtemp(join(tmpdir(), 'atelier-small-disk-'))
    await run('mount', ['-t', 'tmpfs', '-o', 'size=256k', 'none', root])
    t.teardown(async () => {
      await run('umount', [root])
      await rm(root, { recursive: true })
    })
    const files = outputFiles(root, 'job')
    await writeFile(join(root, 'ballast'), Buffer.alloc(128 * 1024))
    const said: string[] = []
    const note = (_: unknown, text: string) => void said.push(text)
    const lines = 'x'.repeat(999) + '\n'
    const { launcher } = launcherOf([[out(lines.repeat(100)), err('oh'), out(lines.repeat(50))]])
    const kept = new OutputCollector({
      id: 'job',
      runId: 'L1',
      files,
      launcher,
      room: roomOf(1e9),
      log: { ...silent, error: note, info: note } as typeof silent,
    })
    const done = kept.start()
    await until(() => said.length > 0)
    await rm(join(root, 'ballast'))
    await done
    t.match(
      said,
      strictly([/cannot store the output/, /works again/]),
      'logs the problem and its end once',
    )
    t.match(await storedText(files), { stdout: lines.repeat(150), stderr: 'oh' })
  },
)

t.test('reports the result of a job after all output is stored', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'atelier-outputs-'))
  t.teardown(() => rm(root, { recursive: true }))
  let goOn = (): void => undefined
  const waiting = new Promise<void>((resolve) => (goOn = resolve))
  const { launcher, opened } = launcherOf([[out('one\n'), () => waiting, out('two\n')]])
  const parts = {
    filesOf: (id: string) => outputFiles(root, id),
    lockFile: join(root, '.lock'),
    launcher,
    room: roomOf(1e9),
    log: silent,
  }
  const outputs = new JobOutputs(parts)
  t.teardown(() => outputs.stop())
  const job = { id: 'job', user: 'ada', jobId: 'L1' }
  outputs.follow({ id: 'job', user: 'ada', jobId: null })
  t.notOk(outputs.isFollowing('job'), 'a job is not followed before the Launcher has it')
  outputs.follow(job)
  outputs.follow(job)
  await until(() => opened() === 1)
  const finished = outputs.finish(job)
  t.ok(outputs.isFollowing('job'))
  goOn()
  t.match(await finished, { outputBytes: 8, cpuSeconds: 3, peakMemoryBytes: 7e6 })
  t.notOk(outputs.isFollowing('job'))
  t.equal(opened(), 1, 'the output is requested once')

  const other = new JobOutputs(parts)
  other.follow(job)
  await outputs.stop()
  await until(() => opened() > 1)
  await other.stop()
  await t.rejects(outputs.finish(job), { code: 'NODE_STOPPING' })
})

t.test('a job ends after a timeout even if its output is incomplete', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'atelier-outputs-'))
  t.teardown(() => rm(root, { recursive: true }))
  const { launcher } = launcherOf([[out('one\n'), () => new Promise(() => undefined)]])
  const outputs = new JobOutputs({
    filesOf: (id) => outputFiles(root, id),
    lockFile: join(root, '.lock'),
    // The fake output hangs and ignores the signal, so this wrapper ends it.
    launcher: {
      ...launcher,
      output: (id, signal) => abortable(launcher.output(id, signal), signal),
    },
    room: roomOf(1e9),
    log: silent,
    patience: 50,
  })
  t.teardown(() => outputs.stop())
  const job = { id: 'job', user: 'ada', jobId: 'L1' }
  outputs.follow(job)
  await until(
    async () => (await storedText(outputFiles(root, 'job')).catch(() => undefined))?.stdout,
  )
  t.match(await outputs.finish(job), { outputBytes: 4 })
  t.ok(outputs.isFollowing('job'), 'the output is still being read')
})

t.test('the end of a job waits for its output while the Launcher does not answer', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'atelier-outputs-'))
  t.teardown(() => rm(root, { recursive: true }))
  let asked = 0
  const { launcher } = launcherOf([[out('one\n'), () => until(() => asked > 5), out('two\n')]])
  const outputs = new JobOutputs({
    filesOf: (id) => outputFiles(root, id),
    lockFile: join(root, '.lock'),
    launcher: {
      ...launcher,
      get: async () => {
        asked++
        throw new AtelierError('LAUNCHER_UNAVAILABLE')
      },
    },
    room: roomOf(1e9),
    log: silent,
    patience: 10,
  })
  t.teardown(() => outputs.stop())
  t.match(await outputs.finish({ id: 'job', user: 'ada', jobId: 'L1' }), { outputBytes: 8 })
})

async function* abortable<T>(told: AsyncGenerator<T>, signal: AbortSignal): AsyncGenerator<T> {
  const aborted = new Promise<undefined>((resolve) => {
    signal.addEventListener('abort', () => resolve(undefined), { once: true })
  })
  for (;;) {
    const next = await Promise.race([told.next(), aborted])
    if (next === undefined || next.done === true) return
    yield next.value
  }
}
