import t from 'tap'
import { SUITE } from '../../../src/launcher/conformance/suite.ts'
import { BROKEN } from './faults.ts'
import { areCaught } from './fixtures/check-broken.ts'

/** One check of each kind that needs no timeout to fail. The long tests run all checks. */
const ONE_OF_EACH = [
  'bootstrap-version',
  'submit-own-user',
  'output-late',
  'status-sequence',
  'control-state',
  'get-other-user',
  'network',
  'restart-killed',
]

t.test('every check has a broken plugin that must fail it', async (t) => {
  const caught = new Set(BROKEN.map((broken) => broken.check))
  t.same(
    SUITE.map(({ name }) => name).filter((name) => !caught.has(name)),
    [],
  )
})

areCaught(
  t,
  ONE_OF_EACH.flatMap((name) => BROKEN.find(({ check }) => check === name) ?? []),
)
