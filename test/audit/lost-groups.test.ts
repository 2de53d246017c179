import t from 'tap'
import { recordLostGroups } from '../../src/audit/lost-groups.ts'

t.test('an account that leaves a group of the rules gets one entry', async (t) => {
  const lost: unknown[] = []
  const watch = recordLostGroups({ record: ({ details }) => void lost.push(details?.['groups']) })
  const after = (groups: readonly string[], named = ['lab', 'wheel'], uid = 1000) => {
    watch({ user: 'ann', uid, groups }, named)
    return lost.splice(0).flat()
  }
  t.strictSame(after(['lab', 'wheel', 'choir']), [])
  t.strictSame(after(['lab']), ['wheel'])
  t.strictSame(after(['lab']), [])
  t.strictSame(after([], undefined, 1001), [], 'another account has the name')
  t.strictSame(after([], []), [], 'the rules no longer name the group')
})
