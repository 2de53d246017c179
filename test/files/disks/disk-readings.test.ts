import { setImmediate as settled } from 'node:timers/promises'
import t from 'tap'
import { diskReadings } from '../../../src/files/disks/disk-readings.ts'
import type { DiskUse } from '../../../src/files/disks/disk-use.ts'

const MINUTE = 60_000
const printed = (used: number) => `ATELIER-SPACE 1 100 50 50\nATELIER-QUOTA ${used} 100\n`

function world({ usesHelpers = false } = {}) {
  const state = { now: 0, runs: 0, hasHelper: false, answer: async () => printed(1) }
  let row: { use: DiskUse; at: number } | undefined
  const node = () =>
    diskReadings({
      store: {
        list: async (user) =>
          row
            ? [{ user: user ?? '', use: row.use, at: new Date(), ageMs: state.now - row.at }]
            : [],
        put: async (_user, use) => void (row = { use, at: state.now }),
      },
      runAs() {
        state.runs += 1
        return state.answer()
      },
      program: () => undefined,
      helpers: usesHelpers ? { isInUse: () => state.hasHelper } : undefined,
      log: { warn: () => undefined },
      now: () => state.now,
    })
  const disks = node()
  /** Asks like an IDE for an hour, and returns the number of readings. */
  const poll = async () => {
    const [end, before] = [state.now + 60 * MINUTE, state.runs]
    for (; state.now < end; state.now += MINUTE / 2) await disks.of('ada', true).then(settled)
    return state.runs - before
  }
  return { state, node, disks, poll }
}

t.test('requests and nodes share a reading until it is old', async (t) => {
  const { state, node, disks } = world()
  const both = await Promise.all([disks.of('ada', false), disks.of('ada', false)])
  t.strictSame(
    both.map((each) => each?.use.bytes?.used),
    [1, 1],
  )
  state.answer = async () => printed(2)
  t.equal((await node().of('ada', false))?.use.bytes?.used, 1)
  state.now += MINUTE
  t.equal((await disks.of('ada', false))?.use.bytes?.used, 2)
  t.equal(state.runs, 2)
})

t.test('an IDE causes few readings, and more during a warning', async (t) => {
  const { state, poll } = world()
  t.equal(await poll(), 12)
  state.answer = async () => printed(95)
  t.equal(await poll(), 60)
})

t.test('a quota alone starts no helper', async (t) => {
  const { state, disks, poll } = world({ usesHelpers: true })
  t.strictSame([await poll(), await disks.of('ada', false), state.runs], [0, undefined, 0])
  state.hasHelper = true
  t.equal(await poll(), 2)
  state.hasHelper = false
  t.equal(await disks.of('ada', true), undefined, 'an IDE gets no old reading')
  t.ok(await disks.of('ada', false))
})

t.test('an IDE never waits for a reading', async (t) => {
  const { state, poll } = world()
  state.answer = () => new Promise(() => undefined)
  t.equal(await poll(), 1)
})

t.test('after a failure the last reading stays, and a silent home gets a rest', async (t) => {
  const { state, disks } = world()
  await disks.of('ada', false)
  for (const answer of [
    () => Promise.reject(new Error('no Launcher')),
    async () => '',
    async () => printed(2),
  ]) {
    state.answer = answer
    state.now += MINUTE
    t.equal((await disks.of('ada', false))?.use.bytes?.used, 1)
  }
  state.now += 10 * MINUTE
  t.equal((await disks.of('ada', false))?.use.bytes?.used, 2)
})
