import { truncate } from 'node:fs/promises'
import t from 'tap'
import { MAX_SAMPLES, thinned } from '../../../src/jobs/output/usage-samples.ts'
import { readUsage, UsageWriter } from '../../../src/jobs/output/usage-writer.ts'
import { withFiles } from '../../fixtures/jobs/output-files.ts'

const measured = (at: number, cpuSeconds: number, residentBytes = 1e6) => ({
  at,
  cpuPercent: 1,
  cpuSeconds,
  residentBytes,
})

t.test('keeps a limited number of usage samples over the whole run of a long job', async (t) => {
  await withFiles(async (files) => {
    const writer = await UsageWriter.open(files)
    const week = 7 * 24 * 3600
    for (let second = 0; second <= 2 * week; second += 120) {
      // The job uses the CPU half of the time.
      await writer.take(measured(second * 1000, second / 2, second === week ? 9e9 : 1e6))
    }
    const samples = await readUsage(files)
    t.ok(samples.length <= MAX_SAMPLES && samples.length > MAX_SAMPLES / 4, `${samples.length}`)
    t.ok((samples.at(-1)?.at ?? 0) > 1.99 * week * 1000, 'the samples reach the end of the job')
    const late = samples.slice(samples.length / 2)
    t.ok(
      late.every(({ cpuPercent }) => Math.abs(cpuPercent - 50) < 2),
      'the average includes all measurements',
    )
    t.strictSame(writer.totals, { cpuSeconds: week, peakMemoryBytes: 9e9 })
    t.equal(Math.max(...thinned(samples, 100).map(({ memoryBytes }) => memoryBytes)), 9e9)
    t.ok(thinned(samples, 100).length <= 100)
  })
})

t.test('replaces an incomplete sample after a restart, and continues the totals', async (t) => {
  await withFiles(async (files) => {
    const before = await UsageWriter.open(files)
    for (const at of [0, 5000, 10_000]) await before.take(measured(at, at / 1000, 5e6))
    t.equal((await readUsage(files)).length, 3)
    await truncate(files.usage, 3 * 32 - 5)
    const after = await UsageWriter.open(files)
    t.match(after.totals, { cpuSeconds: 5, peakMemoryBytes: 5e6 })
    await after.take(measured(15_000, 15))
    t.strictSame(
      (await readUsage(files)).map(({ at }) => at),
      [0, 5000, 15_000],
    )
  })
})

t.test('a job without measurements has no usage', async (t) => {
  await withFiles(async (files) => {
    const { totals } = await UsageWriter.open(files)
    t.strictSame(totals, { cpuSeconds: null, peakMemoryBytes: null })
    t.strictSame(await readUsage(files), [])
  })
})

t.test('the peak of a process between two measurements counts once', async (t) => {
  await withFiles(async (files) => {
    const writer = await UsageWriter.open(files)
    for (const at of [0, 5000]) await writer.take({ ...measured(at, 0), peakBytes: 5e8 })
    t.strictSame(
      (await readUsage(files)).map(({ memoryBytes }) => memoryBytes),
      [5e8, 1e6],
    )
    t.equal(writer.totals.peakMemoryBytes, 5e8)
  })
})
