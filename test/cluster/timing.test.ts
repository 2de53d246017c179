import t from 'tap'
import { DEFAULT_TIMING } from '../../cluster/index.ts'
import { jittered, suspicionTimeout, syncPeriod, timingWith } from '../../cluster/timing.ts'

t.test('suspicion timeout = multiplier * max(1, log10 N) * probe interval', async (t) => {
  for (const [members, suspicionMultiplier, probeInterval, expected] of [
    [1, 4, 500, 2000],
    [3, 4, 500, 2000],
    [10, 4, 500, 2000],
    [30, 4, 500, 2954],
    [100, 4, 500, 4000],
    [1000, 4, 500, 6000],
    [10, 5, 1000, 5000],
    [100, 6, 1000, 12_000],
  ] as const) {
    t.equal(
      suspicionTimeout(members, timingWith({ suspicionMultiplier, probeInterval })),
      expected,
      `${members} members, ${suspicionMultiplier} * ${probeInterval} ms`,
    )
  }
})

t.test(
  'confirmations shorten a suspicion, if there are enough members to confirm it',
  async (t) => {
    const times = (members: number) =>
      [0, 1, 2, 3].map((confirmations) => suspicionTimeout(members, DEFAULT_TIMING, confirmations))
    t.strictSame(times(3), [4500, 4500, 4500, 4500])
    t.strictSame(times(4), [27_000, 12_804, 4500, 4500])
  },
)

t.test('a single member syncs often, and large clusters sync less often', async (t) => {
  for (const [members, expected] of [
    [1, 1000],
    [2, 5000],
    [32, 5000],
    [33, 10_000],
    [64, 10_000],
    [65, 15_000],
    [128, 15_000],
  ] as const) {
    t.equal(syncPeriod(members, DEFAULT_TIMING), expected, `${members} members`)
  }
})

t.test('jitter moves a time by up to a fifth', async (t) => {
  t.equal(jittered(1000, 0), 800)
  t.equal(jittered(1000, 0.5), 1000)
  t.ok(jittered(1000, 0.999_999) <= 1200)
})

t.test('invalid timing is refused with the name of the setting', async (t) => {
  t.same(timingWith({}), DEFAULT_TIMING)
  t.throws(() => timingWith({ probeTimeout: 400 }), { message: /probeTimeout \(400\)/ })
  t.throws(() => timingWith({ syncInterval: 0 }), { message: /syncInterval must be a positive/ })
  t.throws(() => timingWith({ gossipInterval: Number.NaN }), { message: /gossipInterval/ })
})
