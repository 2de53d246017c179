import t from 'tap'
import type { JobUsage } from '../../src/launcher/service/job.ts'
import { BusySigns } from '../../src/sessions/idle/idle-sessions.ts'
import { Usage, type Load } from '../../src/sessions/usage.ts'
import { session } from '../fixtures/sessions/session.ts'
import { until } from '../fixtures/until.ts'

const { signal } = new AbortController()
const active = session({
  state: 'Active',
  jobId: 'job-1',
  location: { kind: 'socket', path: '/run/ide.sock' },
})
const rests: Load = { cpuPercent: 1, terminalPrograms: 0 }

for (const [what, load, own, expected] of [
  ['no sign of activity', rests, false, false],
  ['a kernel is busy', rests, true, 'ide'],
  ['a tenth of a processor is in use', { ...rests, cpuPercent: 10 }, false, 'processor'],
  ['a program runs in a terminal', { ...rests, terminalPrograms: 1 }, false, 'terminal'],
  [
    'it waits for the keyboard',
    { ...rests, terminalPrograms: 1, workingPrograms: [] },
    false,
    false,
  ],
  ['a busy kernel uses a processor', { ...rests, cpuPercent: 99 }, true, 'ide'],
  [
    'high CPU usage, and the IDE does not respond',
    { ...rests, cpuPercent: 99 },
    undefined,
    'processor',
  ],
  ['a GPU is busy', { ...rests, gpuPercent: 5 }, false, 'gpu'],
  ['a GPU is held but not used', { ...rests, gpuPercent: 4 }, false, false],
  ['the use of a GPU is unknown', { ...rests, gpuPercent: null }, false, undefined],
  ['the IDE does not respond', rests, undefined, undefined],
  ['no usage data', undefined, false, undefined],
  ['no usage data, but a kernel is busy', undefined, true, 'ide'],
  [
    'the back end does not report terminal programs',
    { ...rests, terminalPrograms: null },
    false,
    false,
  ],
] as const) {
  t.test(what, async (t) => {
    const signs = new BusySigns({ usage: { load: () => load }, runs: { isBusy: async () => own } })
    const cause = await signs.findCause(active, 60_000, signal)
    t.equal(cause && cause.sign, expected)
  })
}

t.test('the load of the last minute at most counts, also without an address', async (t) => {
  const windows: number[] = []
  const signs = new BusySigns({
    usage: { load: (_, window) => (windows.push(window), rests) },
    runs: { isBusy: async () => false },
  })
  for (const window of [5000, 3_600_000]) {
    t.equal(await signs.findCause({ ...active, location: null }, window, signal), undefined)
  }
  t.strictSame(windows, [5000, 60_000])
})

function measuring(...seconds: number[]) {
  const told: JobUsage[] = seconds.map((cpuSeconds) => ({
    id: 'job-1',
    cpuPercent: 7,
    cpuSeconds,
    residentBytes: 1,
    terminalPrograms: 2,
  }))
  let go = (): void => undefined
  const usage = new Usage({
    launcher: {
      async *usage(stop) {
        const stopped = new Promise<void>((resolve) => {
          stop.addEventListener('abort', () => resolve())
        })
        for (const each of told) {
          yield each
          await Promise.race([stopped, new Promise<void>((resolve) => (go = resolve))])
        }
        await stopped
      },
    },
  })
  return { usage, go: () => go() }
}

t.test('the load is the average over the requested period', async (t) => {
  const { usage, go } = measuring(0, 30)
  t.equal(usage.load(active, 60_000), undefined)
  usage.start()
  t.teardown(() => usage.stop())
  await until(() => usage.of(active))
  t.equal(usage.load(active, 60_000), undefined, 'one measurement is not enough for an average')
  go()
  await until(() => usage.of(active)?.cpuSeconds === 30)
  t.ok((usage.load(active, 60_000)?.cpuPercent ?? 0) > 7, 'two measurements give an average')
  t.equal(usage.load({ jobId: null }, 60_000), undefined)
})

t.test('setting the clock back does not distort the average load', async (t) => {
  const { usage, go } = measuring(0, 30)
  usage.start()
  t.teardown(() => usage.stop())
  await until(() => usage.of(active))
  const earlier = Date.now() - 60 * 60_000
  t.intercept(Date, 'now', { value: () => earlier })
  go()
  await until(() => usage.of(active)?.cpuSeconds === 30)
  t.ok((usage.load(active, 60_000)?.cpuPercent ?? 0) > 7)
})

t.test('the load has the peak use of the GPUs, unless their current use is unknown', async (t) => {
  const usage = new Usage({ launcher: { async *usage() {} } })
  t.teardown(() => usage.stop())
  const plain = { id: 'job-1', cpuPercent: 0, cpuSeconds: 0, residentBytes: 1, terminalPrograms: 0 }
  const after = (gpuPercent: number | null) => {
    usage.take({ ...plain, gpuPercent })
    return usage.load(active, 60_000)?.gpuPercent
  }
  t.strictSame([0, 80, 0, null].map(after), [undefined, 80, 80, null])
})
