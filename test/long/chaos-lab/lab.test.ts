import t from 'tap'
import { findingsOf } from '../../chaos/test-run.ts'

t.test('three minutes of real work break no rule', async (t) => {
  t.strictSame(await findingsOf(t, { scenario: 'lab', seed: 1, minutes: 3 }), [])
})
