import t from 'tap'
import { requireOutputFile, requireOutputNode } from '../../../src/jobs/output/lost-output.ts'

const JOB = { id: 'abc', node: 'old', state: 'Finished', outputBytes: 3 } as const

t.test('the output of an ended job is gone with its node', async (t) => {
  t.throws(() => requireOutputNode(JOB, () => false), {
    code: 'OUTPUT_REMOVED',
    message: /old, which has left/,
  })
  t.doesNotThrow(() => requireOutputNode(JOB, () => true))
  t.doesNotThrow(() => requireOutputNode({ ...JOB, state: 'Pending' }, () => false))
})

t.test('a missing output does not look like an empty one', async (t) => {
  const root = t.testdir({ ab: { abc: { output: 'one' } } })
  await t.resolves(requireOutputFile(JOB, root))
  await t.resolves(requireOutputFile({ ...JOB, id: 'silent', outputBytes: 0 }, root))
  await t.rejects(requireOutputFile({ ...JOB, id: 'lost' }, root), { code: 'OUTPUT_REMOVED' })
})
