import t from 'tap'
import { Progress } from '../../src/monitoring/doctor/progress.ts'
import { until } from '../fixtures/until.ts'

t.test('a terminal shows one line that fits its width, and is clear at the end', async (t) => {
  for (const [columns, length] of [
    [40, 39],
    [0, 79],
  ] as const) {
    const written: string[] = []
    const progress = new Progress({ isTTY: true, columns, write: (text) => written.push(text) }, 2)
    await progress.show(async () => {
      await progress.track('the first', async () => undefined)
      await progress.track('the clock'.repeat(20), () => until(() => written.length > 0))
    })
    const line = `${written[0]}`.replace('\r\u001B[K', '')
    t.match(line, /^1 of 2 done\. Checking the clock/)
    t.equal(line.length, length)
    t.equal(written.at(-1), '\r\u001B[K')
  }
})

t.test('a pipe gets no progress', async (t) => {
  const written: string[] = []
  await new Progress({ write: (text) => written.push(text) }, 1).show(async () => undefined)
  t.strictSame(written, [])
})
