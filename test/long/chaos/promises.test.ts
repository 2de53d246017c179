import t from 'tap'
import { findingsOf } from '../../chaos/test-run.ts'

t.test('Atelier keeps its promises through five minutes of faults', async (t) => {
  t.strictSame(await findingsOf(t, { seed: 1, minutes: 5 }), [])
})
