import t from 'tap'
import { disk } from '../../src/files/disk.ts'

t.test('a long run of calls lets other requests have their turn', async (t) => {
  const other = { hasRun: false }
  // The first call of a run always waits for a turn.
  await disk.stat('/')
  setImmediate(() => (other.hasRun = true))
  for (let calls = 0; calls < 100_000 && !other.hasRun; calls++) await disk.stat('/')
  t.ok(other.hasRun)
})
