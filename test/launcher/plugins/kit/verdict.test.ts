import t from 'tap'
import type { ListedJob } from '../../../../src/launcher/plugins/kit/batch-system.ts'
import { folderState } from '../../../../src/launcher/plugins/kit/batch/folder-state.ts'
import {
  batchRecord,
  isSameJob,
  newBatchRecord,
} from '../../../../src/launcher/plugins/kit/batch/record.ts'
import { verdictOf } from '../../../../src/launcher/plugins/kit/batch/verdict.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'

const ACCOUNT = { name: 'ada', uid: 1000, gid: 1000, home: '/home/ada', shell: '/bin/sh' }
const NEW = newBatchRecord({ id: 'a', folder: '/f' }, submittedJob.parse({}), ACCOUNT)
const JOB = { ...NEW, batchId: '7', attempt: 'one' }
const RUN = 'run-7.n1.example.42'

/** Returns the verdict in a few words. Without `names`, the folder does not respond. */
function verdict(
  listed: Partial<ListedJob> | undefined,
  names: readonly string[] | undefined,
  { code = '', losesJobs = true, isAccountingLate = false } = {},
): string {
  const findings = {
    listed: listed && { id: '7', owner: 1000, status: undefined, ...listed },
    folder: names && folderState(names, code),
    isAccountingLate,
  }
  const found = verdictOf(JOB, findings, { name: 'Grid', losesJobs })
  const facts = 'state' in found ? [found.state.status, found.state.exitCode] : []
  const more = ['batchId' in found && found.batchId, 'after' in found && found.after > 0 && 'later']
  return [found.do, ...facts, ...more].filter((word) => word || word === 0).join(' ')
}

t.test('a job is known by its id and owner, whatever has happened to its mark', async (t) => {
  const listed = { id: '7', owner: 1000, status: 'Running' } as const
  t.ok(isSameJob(listed, JOB))
  t.ok(isSameJob({ ...listed, owner: 'ada', mark: 'atelier:a:one' }, JOB))
  t.notOk(isSameJob({ ...listed, owner: 1001, mark: 'atelier:a:one' }, JOB))
  t.notOk(isSameJob({ ...listed, mark: 'atelier:b:one' }, JOB), 'the id was reused')
})

t.test('the folder says how a job that has vanished has ended', async (t) => {
  t.equal(verdict(undefined, [RUN], { code: '3' }), 'change Finished 3')
  t.equal(verdict(undefined, [RUN, 'kill']), 'conclude Killed 137')
  t.equal(verdict(undefined, [RUN]), 'conclude Failed')
  t.equal(verdict(undefined, ['permit-canceled']), 'change Canceled')
  t.equal(verdict(undefined, undefined), 'nothing')
  const late = { code: '143', isAccountingLate: true }
  t.equal(verdict(undefined, [RUN], late), 'conclude Finished 143 later')
})

t.test('only a job that is still wanted and has not begun is submitted again', async (t) => {
  const failed = { status: 'Failed', interruption: 'node-failure' } as const
  t.equal(verdict(undefined, ['permit-one']), 'resubmit')
  t.equal(verdict(failed, ['permit-one']), 'resubmit')
  t.equal(verdict(failed, [RUN]), 'change Failed')
  t.equal(verdict(failed, ['permit-one', 'stop']), 'change Failed')
  t.equal(verdict(undefined, ['permit-one'], { losesJobs: false }), 'conclude Canceled')
})

t.test('a record follows the attempt that has the permit', async (t) => {
  const withoutPermit = { status: 'Finished', exitCode: 125 } as const
  t.equal(verdict(withoutPermit, ['run-8.n1.42']), 'follow 8')
  t.equal(verdict(withoutPermit, ['permit-two', 'queued-one.7', 'queued-two.8']), 'follow 8')
  t.equal(verdict(withoutPermit, ['permit-two', 'queued-one.7']), 'resubmit later')
  t.equal(verdict(withoutPermit, undefined), 'nothing')
  t.equal(verdict(withoutPermit, [RUN], { code: '125' }), 'change Finished 125')
})

t.test("the program's exit code does not hide why the batch system has ended it", async (t) => {
  const removed = { status: 'Killed', interruption: 'removal' } as const
  t.equal(verdict({ status: 'Killed' }, [RUN], { code: '0' }), 'change Killed')
  t.equal(verdict(removed, [RUN], { code: '143' }), 'change Killed')
  t.equal(verdict(removed, [RUN], { code: '7' }), 'change Finished 7')
  t.equal(
    verdict({ status: 'Finished', exitCode: 15 }, [RUN], { code: '143' }),
    'change Finished 143',
  )
})

t.test('names in a folder that are not ids never reach a command', async (t) => {
  t.match(folderState([RUN]), { batchId: '7', host: 'n1.example', hasBegun: true })
  t.equal(folderState(['run---user=root.n1.1', 'permit-one', 'queued-one.1,2']).batchId, undefined)
})

t.test('a record of release b05062c4 keeps its id', async (t) => {
  const { batchId: slurmId, resubmissions: _, ...others } = JOB
  t.strictSame(batchRecord.parse({ ...others, slurmId }), JOB)
})

t.test('a program that exits at its time limit does not count as finished', async (t) => {
  const cleaningUp = { status: 'Running', statusCode: 'TimeLimit' } as const
  t.equal(verdict(cleaningUp, [RUN], { code: '0' }), 'change Running')
})
