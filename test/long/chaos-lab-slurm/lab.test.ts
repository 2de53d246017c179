import t from 'tap'
import { findingsOf } from '../../chaos/test-run.ts'

t.test('three minutes of real work, half of it on Slurm, break no rule', async (t) => {
  t.strictSame(await findingsOf(t, { scenario: 'lab-slurm', seed: 1, minutes: 3 }), [])
})
