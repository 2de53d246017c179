import t from 'tap'
import { exactlyOnce } from '../fixtures/jobs/exactly-once.ts'

// The most critical step for each process. test/long/jobs covers the other steps.
t.test('a job runs exactly once even if the node, the Launcher or Postgres dies', (t) =>
  exactlyOnce(t, [
    { victim: 'node', step: 'its submission to the Launcher', when: 'after' },
    { victim: 'launcher', step: 'its submission to the Launcher', when: 'after' },
    { victim: 'postgres', step: 'the insert of its row', when: 'after' },
  ]),
)
