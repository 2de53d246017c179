import t from 'tap'
import { CHARTS } from '../../../src/web/admin/chart-shapes.ts'
import { SPANS } from '../../../src/web/admin/chart-points.ts'
import { timeTicks, valueTicks } from '../../../src/web/admin/chart-ticks.ts'
import { fc } from '../../fixtures/properties.ts'

t.test(
  'an axis of values has two to five different labels, and covers the highest value',
  async (t) => {
    const values = fc.tuple(fc.integer({ min: 0, max: 999 }), fc.integer({ min: -4, max: 10 }))
    await fc.assert(
      fc.property(fc.constantFrom(...CHARTS), values, ({ unit, format }, [digits, power]) => {
        const most = digits * 10 ** power
        const ticks = valueTicks(most, unit)
        const labels = new Set(ticks.map(format)).size
        return labels === ticks.length && labels >= 2 && labels <= 5 && Math.max(...ticks) >= most
      }),
    )
    t.strictSame(valueTicks(0.12, 'processors'), [0, 0.5, 1])
    t.strictSame(valueTicks(130, 'count'), [0, 50, 100, 150])
  },
)

t.test('an axis of time has three to five round times', async (t) => {
  const to = new Date(2026, 2, 30, 9, 7).getTime()
  for (const { ms, words } of Object.values(SPANS)) {
    const ticks = timeTicks(to - ms, to)
    t.ok(ticks.length >= 3 && ticks.length <= 5, words)
    t.ok(ticks.every((tick) => tick >= to - ms && new Date(tick).getMinutes() % 15 === 0))
  }
})
