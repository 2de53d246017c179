import { join } from 'node:path'
import t, { type Test } from 'tap'
import { dataDirectory } from '../fixtures/atelier.ts'
import { ResultStore } from './result-store.ts'

const RESULT = {
  name: 'a test',
  passed: true,
  seconds: 2,
  processorSeconds: 1,
  outcome: { passed: 3, failed: 0, skipped: [] },
  isFlaky: true,
}

/** Returns the stores of two further machines, after a first one has saved the results `a` and `b`. */
async function machines(t: Test) {
  const place = await dataDirectory(t)
  const store = (name: string) =>
    new ResultStore({ folder: join(place, name), saved: join(place, 'saved') })
  const first = store('first')
  for (const key of ['a', 'b']) first.set(key, RESULT)
  first.save(['a', 'b', 'never ran'])
  return { second: store('second'), third: store('third') }
}

t.test('another machine knows the saved results, and no others', async (t) => {
  const { second } = await machines(t)
  t.strictSame(second.get('a'), RESULT)
  t.equal(second.get('never ran'), undefined)
})

t.test('saving keeps the valid results of other machines, and drops outdated ones', async (t) => {
  const { second, third } = await machines(t)
  second.set('c', RESULT)
  t.equal(second.save(['a', 'c']), 2)
  t.strictSame(
    ['a', 'b', 'c'].map((key) => third.get(key)),
    [RESULT, undefined, RESULT],
  )
})

t.test('flaky tests are listed, also those of other machines', async (t) => {
  const { second } = await machines(t)
  second.set('b', { ...RESULT, name: 'steady', isFlaky: false })
  second.set('c', { ...RESULT, name: 'flaky here' })
  t.strictSame(second.flakyTests(['a', 'b', 'c', 'never ran']), ['a test', 'flaky here'])
})

t.test('a failure ends a saved result', async (t) => {
  const { second, third } = await machines(t)
  second.set('a', undefined)
  t.equal(second.get('a'), undefined)
  second.save(['a', 'b'])
  t.equal(third.get('a'), undefined)
})
