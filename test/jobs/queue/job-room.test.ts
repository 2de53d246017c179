import t from 'tap'
import { measuredRequest, requestedRoom, requireServer } from '../../../src/jobs/queue/job-room.ts'
import type { WorkbenchJob } from '../../../src/jobs/workbench-job.ts'
import { workbenchJob } from '../../fixtures/jobs/job.ts'

const MIB = 2 ** 20
const SERVERS = [
  { cpus: 8, memoryBytes: 4000 * MIB },
  { cpus: 2, memoryBytes: 9000 * MIB },
]
const limits = (cpus: number, mib: number) => ({
  cpus,
  memoryBytes: mib * MIB,
  processes: null,
  openFiles: null,
  nice: null,
})

t.test('a limit is a request only if its user has chosen it', async (t) => {
  const requestOf = (job: Partial<WorkbenchJob>) => {
    const { cpus, memoryBytes } = requestedRoom(
      workbenchJob({ limits: limits(2, 3000), ...job }),
      SERVERS,
    )
    return [cpus, memoryBytes / MIB]
  }
  t.strictSame(requestOf({}), [0.25, 256])
  t.strictSame(requestOf({ sweep: 's' }), [1, 256])
  t.strictSame(requestOf({ options: { memoryMib: 3000 } }), [0.25, 3000])
  t.strictSame(requestOf({ requestsLimits: true }), [2, 3000])
  t.strictSame(
    requestOf({ requestsLimits: true, limits: limits(2, 64_000) }),
    [2, 9000],
    'a large profile gets a whole server',
  )
})

t.test('an idle job keeps only the processors that were chosen, or those of a sweep', async (t) => {
  const request = { cpus: 1, memoryBytes: MIB }
  const kept = (job: Partial<WorkbenchJob>) =>
    measuredRequest(workbenchJob({ limits: limits(1, 1), ...job }), request)
  t.strictSame(kept({ options: { memoryMib: 1 } }), { cpus: 0, memoryBytes: MIB })
  t.strictSame(kept({ options: { cpus: 1 } }), request)
  t.strictSame(kept({ requestsLimits: true }), request)
  t.strictSame(kept({ sweep: 's' }), request)
})

t.test('refuses a choice that no single server can meet', async (t) => {
  const check = (cpus: number, memoryMib: number) => () =>
    requireServer({ options: { cpus, memoryMib } }, SERVERS)
  t.doesNotThrow(check(2, 9000))
  t.throws(check(64, 100), /options.cpus: no server has more than 8 processors/)
  t.throws(check(1, 9001), /no server can give a job more than 9000 MiB/)
  t.throws(check(4, 9000), /with so many processors can give a job more than 4000 MiB/)
})
