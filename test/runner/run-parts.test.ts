import t from 'tap'
import { type Result, runParts, verdictOf } from './run-parts.ts'

type End = 'passes' | 'fails' | 'skips'

/** Returns a part whose processes end in these ways, one for each of their runs. */
function part(ends: Record<string, End[]>, unprepared = '') {
  const kept = new Map<string, Result | undefined>()
  const calls: string[] = []
  const run = async (options = {}) =>
    verdictOf(
      await runParts(
        Object.keys(ends),
        {
          prepare: (name) => calls.push(`prepare ${name}`) > 0 && name !== unprepared,
          async run(names, onEnd) {
            calls.push(names.join(' '))
            for (const name of names) {
              const end = ends[name]?.shift()
              if (end === undefined) throw new Error('interrupted')
              const skipped = end === 'skips' ? [{ what: name, why: 'needs root' }] : []
              const outcome = { passed: 1, failed: 0, skipped }
              onEnd({ name, passed: end !== 'fails', seconds: 1, processorSeconds: 1, outcome })
            }
          },
          kept: (name) => kept.get(name),
          keep: (name, result) => kept.set(name, result),
        },
        options,
      ),
    )
  return { run, calls }
}

t.test('a part that has passed is neither prepared nor run again', async (t) => {
  const { run, calls } = part({ a: ['passes'], b: ['passes'] })
  t.strictSame([await run(), await run()], ['passed', 'passed before'])
  t.strictSame(calls, ['prepare a', 'prepare b', 'a b'])
})

t.test('an interrupted part continues where it stopped', async (t) => {
  const b: End[] = []
  const { run, calls } = part({ a: ['passes'], b })
  await t.rejects(run(), /interrupted/)
  b.push('passes')
  t.equal(await run(), 'passed')
  t.strictSame(calls, ['prepare a', 'prepare b', 'a b', 'prepare b', 'b'])
})

t.test('tests that fail and then pass alone make their part flaky, and it stays so', async (t) => {
  const { run, calls } = part({ a: ['fails', 'passes'], b: ['passes'], c: ['fails', 'passes'] })
  t.strictSame([await run(), await run()], ['flaky', 'flaky'])
  t.strictSame(calls, ['prepare a', 'prepare b', 'prepare c', 'a b c', 'a', 'c'])
})

t.test('a flaky test stays flaky if it passes again on the same code', async (t) => {
  const { run, calls } = part({ a: ['fails', 'passes', 'passes'] })
  t.strictSame([await run(), await run({ again: true })], ['flaky', 'flaky'])
  t.strictSame(calls, ['prepare a', 'a', 'a', 'prepare a', 'a'])
})

t.test('a test that fails in one run and passes in the next is flaky', async (t) => {
  const { run } = part({ a: ['fails', 'fails', 'passes'] })
  t.strictSame([await run(), await run(), await run()], ['FAILED', 'flaky', 'flaky'])
})

t.test('a test that fails twice fails its part, and runs again the next time', async (t) => {
  const { run, calls } = part({ a: ['fails', 'fails', 'passes'], b: ['fails', 'passes'] })
  t.equal(await run(), 'FAILED')
  await run()
  t.strictSame(calls, ['prepare a', 'prepare b', 'a b', 'a', 'b', 'prepare a', 'a'])
})

t.test('a part has not passed if no time was left for some of its tests', async (t) => {
  const outcome = { passed: 1, failed: 0, skipped: [] }
  const result = { name: 'a', passed: true, seconds: 1, processorSeconds: 1, outcome }
  t.equal(verdictOf([result], 3), '1 of 3 ran')
  t.equal(verdictOf([{ ...result, passed: false }], 3), 'FAILED')
})

t.test('a run that skipped a test does not count as passed the next time', async (t) => {
  const { run, calls } = part({ a: ['skips', 'passes'] })
  t.strictSame([await run(), await run()], ['passed', 'passed'])
  t.strictSame(calls, ['prepare a', 'a', 'prepare a', 'a'])
})

t.test('a test fails if what it needs cannot be installed, and the others run', async (t) => {
  const { run, calls } = part({ a: ['passes'], b: ['passes'] }, 'a')
  t.equal(await run(), 'FAILED')
  t.strictSame(calls, ['prepare a', 'prepare b', 'b'])
})

t.test('a test whose installation or retry runs out of time has no result of it', async (t) => {
  const outcome = { passed: 0, failed: 1, skipped: [] }
  const results = await runParts(['late', 'broken'], {
    prepare: (name) => (name === 'late' ? undefined : true),
    async run([name = ''], onEnd, isRetry) {
      if (!isRetry) onEnd({ name, passed: false, seconds: 1, processorSeconds: 1, outcome })
    },
    kept: () => undefined,
    keep() {},
  })
  t.strictSame(
    results.map(({ name, passed }) => [name, passed]),
    [['broken', false]],
  )
  t.equal(verdictOf([], 2), '0 of 2 ran')
})
