import t from 'tap'
import { detailWords } from '../../../src/web/audit/detail-words.ts'
import { limitFacts } from '../../../src/web/users/limit-words.ts'

t.test('the page of the audit log has words for the stored details', async (t) => {
  t.strictSame(detailWords({ details: { means: 'token', run: 1, validSeconds: 60 } }), [
    ['Requested with', 'an API token'],
    ['Start number', '1'],
    ['Valid seconds', '60'],
  ])
})

t.test("a user's page names the limits that are set", async (t) => {
  const none = {
    sessions: null,
    jobs: null,
    cpus: null,
    memoryBytes: null,
    gpus: null,
    diskBytes: null,
  }
  const facts = (limits: object) =>
    Object.values(limitFacts({ ...none, stopIdleAfterSeconds: 0, maximumAgeSeconds: 0, ...limits }))
  t.strictSame(facts({}), ['None', 'None', '', ''])
  t.strictSame(
    facts({
      sessions: 1,
      gpus: 0,
      memoryBytes: 2 ** 31,
      diskBytes: 2 ** 34,
      stopIdleAfterSeconds: 7200,
    }),
    ['1 session', '2.0 GiB memory, 0 GPUs', '16 GiB', 'after 2 hours without use'],
  )
})
