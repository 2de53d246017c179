import t from 'tap'
import { LAB_DEFECTS } from '../../chaos/lab/defects.ts'
import { findingsOf } from '../../chaos/test-run.ts'

t.test('each rule of the lab finds its planted defect', async (t) => {
  const findings = await findingsOf(t, { scenario: 'lab', seed: 1, minutes: 3, defect: 'all' })
  for (const [rule, { text, finding }] of Object.entries(LAB_DEFECTS)) {
    t.ok(
      findings.some((each) => each.rule === rule && finding.test(each.text)),
      `${rule}: ${text}`,
    )
  }
})
