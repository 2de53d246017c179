import t from 'tap'
import { BriefSet } from '../../src/system/brief-set.ts'
import { fc } from '../fixtures/properties.ts'

t.test('holds what was added and not removed, also if a value is removed twice', async () => {
  await fc.assert(
    fc.property(fc.array(fc.option(fc.nat(20)), { size: 'medium' }), (steps) => {
      const [set, expected] = [new BriefSet<number>(), new Set<number>()]
      const removers: (() => void)[] = []
      return steps
        .flatMap((step) => [null, step])
        .every((removed) => {
          if (removed === null) {
            expected.add(removers.length)
            removers.push(set.add(removers.length))
          } else {
            expected.delete(removed)
            removers[removed]?.()
          }
          return String(set.values().toReversed()) === String([...expected])
        })
    }),
  )
})
