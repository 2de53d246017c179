import t from 'tap'
import { recordLostGroups } from '../../src/audit/lost-groups.ts'

t.test('an account that leaves a group of the rules gets one entry', async (t) => {
  const lost: unknown[] = []
  let isFree = false
  const watch = recordLostGroups(
    { record: ({ details }) => void lost.push(details?.['groups']) },
    async () => isFree,
  )
  const after = async (groups: readonly string[], named = ['lab', 'wheel'], uid = 1000) => {
    watch({ user: 'ann', uid, groups }, named)
    await new Promise(setImmediate)
    return lost.splice(0).flat()
  }
  t.strictSame(await after(['lab', 'wheel', 'choir']), [])
  t.strictSame(await after(['lab']), ['wheel'])
  t.strictSame(await after(['lab']), [])
  t.strictSame(await after([], undefined, 1001), [], 'another account has the name')
  t.strictSame(await after([], []), [], 'the rules no longer name the group')
  await after(['lab'])
  isFree = true
  t.strictSame(await after([]), [], 'the name was erased')
})
