import t from 'tap'
import { type AtSize, loadResult, type Rest } from '../../bench/many-sessions/load-result.ts'
import { whatIsLacking } from '../../bench/many-sessions/machine-needs.ts'
import type { Reading } from '../../bench/many-sessions/readings.ts'
import { verdicts } from '../../bench/report/targets.ts'

/** A reading in which only the nodes use anything. */
function reading(seconds: number, cpuMs: number, sessions: number, leaked = 0): Reading {
  const none = {
    cpuMs: 0,
    busyMs: 0,
    lookupMs: 0,
    residentBytes: 0,
    heapBytes: 0,
    descriptors: 0,
    delayMs: 1,
  }
  const heapBytes = 1024 * (10_000 + 20 * sessions)
  const node = { ...none, cpuMs, busyMs: cpuMs, heapBytes, descriptors: 100 + leaked }
  const statements = cpuMs / 10
  return { at: 1000 * seconds, node, launcher: none, plugin: none, postgresCpuMs: 0, statements }
}

/** The empty cluster uses 50 ms per second, and each session 0.1 ms more. */
const idleMs = (sessions: number) => 50 + sessions / 10

function rest(sessions: number, leaked = 0): Rest {
  const to = reading(10, 10 * idleMs(sessions), sessions, leaked)
  return { from: reading(0, 0, sessions), to, collected: to }
}

function atSize(size: number, startMs: number): AtSize {
  const to = reading(20, 20 * idleMs(size - 100) + 200 * startMs, size)
  return { size, starts: { count: 200, from: reading(0, 0, size - 200), to }, rest: rest(size) }
}

function measured(startMs: number, leaked: number) {
  const opened = reading(0, 0, 3000)
  return loadResult({
    empty: rest(0),
    small: atSize(300, 40),
    large: atSize(3000, startMs),
    sockets: { count: 10, opened, seconds: 40, left: 0, broken: 0, rest: rest(3000, leaked) },
    classSeconds: 9,
    emptied: rest(0),
    refusals: 0,
  })
}

t.test('the cost of a session leaves out what the cluster uses anyway', async (t) => {
  const cells = (name: string) =>
    measured(44, 0).grids?.[0]?.rows.find((row) => row.name === name)?.cells
  t.strictSame(cells('start: processor ms'), [40, 44, 1.1])
  t.strictSame(cells('idle: processor ms per second'), [0.1, 0.1, 1])
  t.strictSame(cells('heap KiB'), [20, 20, 1])
})

t.test('a growing cost and leaked descriptors miss their targets', async (t) => {
  const missed = (startMs: number, leaked: number) =>
    verdicts([measured(startMs, leaked)]).flatMap(({ holds, value }) => (holds ? [] : [value]))
  t.strictSame(missed(44, 0), [])
  t.strictSame(missed(80, 500), [2, 500])
})

t.test('names everything that a machine lacks', async (t) => {
  const plan = {
    sizes: [300, 3000],
    webSockets: 10_000,
    classSize: 100,
    hallSizes: [30, 300],
    idleSeconds: 30,
  } as const
  const enough = { isRoot: true, memoryBytes: 2 ** 34, pids: 30_000, descriptors: 20_000 }
  t.strictSame(whatIsLacking(plan, enough), [])
  const little = { isRoot: false, memoryBytes: 2 ** 30, pids: 4000, descriptors: 1024 }
  t.match(
    whatIsLacking(plan, little).join('\n'),
    /root.*\n.*1024 MiB.*\n.*4000 are free.*\n.*limit is 1024/,
  )
})
