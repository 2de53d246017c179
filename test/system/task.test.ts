import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { TaskDriver } from '../../src/system/task.ts'
import { silent } from '../fixtures/silent-log.ts'
import { until } from '../fixtures/until.ts'

t.test(
  'a task runs on a timer and on hints, never concurrently, and again after a failure',
  async (t) => {
    let runs = 0
    let atOnce = 0
    let most = 0
    const task = {
      name: 'count',
      period: 20,
      async run() {
        most = Math.max(most, ++atOnce)
        await delay(5)
        atOnce--
        if (++runs === 2) throw new Error('once')
      },
    }
    const driver = new TaskDriver({ tasks: [task], log: silent })
    driver.start()
    for (let n = 0; n < 50; n++) driver.hint('count')
    await until(() => runs >= 5)
    t.equal(most, 1)
    await driver.stop()
    const then = runs
    driver.hint('count')
    await delay(50)
    t.equal(runs, then, 'nothing runs after stop')
  },
)

t.test('hints during a run cause one more run', async (t) => {
  let runs = 0
  const release: (() => void)[] = []
  const task = {
    name: 'slow',
    period: 1e6,
    run: () => new Promise<void>((resolve) => void (runs++, release.push(resolve))),
  }
  const driver = new TaskDriver({ tasks: [task], log: silent })
  driver.start()
  driver.hint('slow')
  driver.hint('slow')
  release.shift()?.()
  await until(() => runs === 2)
  release.shift()?.()
  await driver.stop()
  t.equal(runs, 2)
})

/** A driver with one task that records the subjects of its runs. Each run waits for `finish`. */
function recording(period: number) {
  const runs: (readonly string[] | 'all')[] = []
  const waiting: (() => void)[] = []
  const run = (_signal: AbortSignal, subjects?: ReadonlySet<string>) => {
    runs.push(subjects === undefined ? 'all' : [...subjects])
    return new Promise<void>((resolve) => waiting.push(resolve))
  }
  const driver = new TaskDriver({ tasks: [{ name: 'task', period, run }], log: silent })
  const finish = async () => {
    waiting.shift()?.()
    await delay(0)
  }
  return { driver, runs, finish }
}

t.test('a run gets the subjects of its hints, unless one has none or there are many', async (t) => {
  const { driver, runs, finish } = recording(3_600_000)
  const many = Array.from({ length: 100 }, (_, index) => `s${index}`)
  for (const subjects of [['a'], ['b', 'c', 'b'], ['d', undefined, 'e'], many]) {
    const isFirst = runs.length === 0
    for (const subject of subjects) driver.hint('task', subject)
    if (!isFirst) await finish()
  }
  t.strictSame(runs, [['a'], ['b', 'c'], 'all', 'all'])
  await Promise.all([driver.stop(), finish()])
})

t.test('constant hints about subjects do not postpone the complete run', async (t) => {
  const { driver, runs, finish } = recording(20)
  driver.start()
  while (runs.lastIndexOf('all') === 0) {
    driver.hint('task', 'a')
    await finish()
  }
  t.strictSame(runs.slice(0, 2), ['all', ['a']])
  await Promise.all([driver.stop(), finish()])
})

t.test('a task that hints itself before its first await never runs twice at once', async (t) => {
  const steps: string[] = []
  const task = {
    name: 'own',
    period: 3_600_000,
    async run() {
      if (steps.push('begins') === 1) driver.hint('own')
      await Promise.resolve()
      steps.push('ends')
    },
  }
  const driver = new TaskDriver({ tasks: [task], log: silent })
  t.teardown(() => driver.stop())
  driver.start()
  await until(() => steps.length === 4)
  t.strictSame(steps, ['begins', 'ends', 'begins', 'ends'])
})
