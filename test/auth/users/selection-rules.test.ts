import t from 'tap'
import { skipReason } from '../../../src/auth/users/selection-rules.ts'

const locked = { access: 'locked', role: null, lock: {}, isAdministrator: false }
const applying = (user: object) =>
  (['lock', 'unlock', 'erase'] as const).filter(
    (change) => !skipReason(change, { ...locked, ...user }),
  )

t.test('a selection changes no administrator, also not a locked or a possible one', async (t) => {
  t.strictSame(applying({}), ['lock', 'unlock', 'erase'])
  t.strictSame(applying({ isAdministrator: true }), [])
  t.strictSame(applying({ isAdministrator: undefined }), [])
  t.strictSame(
    applying({ access: 'admitted', role: 'user', lock: null, isAdministrator: undefined }),
    ['lock'],
  )
  t.strictSame(applying({ access: 'former', lock: null }), ['erase'])
})
