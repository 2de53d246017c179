import t from 'tap'
import type { ListedJob } from '../../../../src/launcher/plugins/kit/batch-system.ts'
import { folderState } from '../../../../src/launcher/plugins/kit/batch/folder-state.ts'
import {
  isSameJob,
  LOST,
  newBatchRecord,
} from '../../../../src/launcher/plugins/kit/batch/record.ts'
import { needsFolder, decideVerdict } from '../../../../src/launcher/plugins/kit/batch/verdict.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'

const ACCOUNT = { name: 'ada', uid: 1000, gid: 1000, home: '/home/ada', shell: '/bin/sh' }
const NEW = newBatchRecord({ id: 'a', folder: '/f' }, submittedJob.parse({}), ACCOUNT)
const JOB = { ...NEW, batchId: '7', attempt: 'one' }
const RUN = 'run-7.n1.example.42'

type Listed = Partial<ListedJob> | undefined
type Names = readonly string[] | undefined

const whole = (listed: Listed) => listed && { id: '7', owner: 1000, status: undefined, ...listed }

/** Returns the verdict on a job whose folder has these names. Without `names`, the folder does not respond. */
function decide(
  listed: Listed,
  names: Names,
  { code = '', losesJobs = true, isAccountingLate = false, job = {} } = {},
) {
  const folder = names && folderState(names, code)
  const findings = { listed: whole(listed), folder, isAccountingLate }
  return decideVerdict({ ...JOB, ...job }, findings, { name: 'Grid', losesJobs })
}

/** Returns the verdict in a few words. */
function verdict(...given: Parameters<typeof decide>): string {
  const found = decide(...given)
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
  const withoutId = folderState(['run-permit-b.n1.example.9', 'queued-a.7', 'queued-b.8'])
  t.match(withoutId, { attempt: undefined, batchId: '8', host: 'n1.example', hasBegun: true })
  t.match(folderState([RUN]), { batchId: '7', host: 'n1.example', hasBegun: true })
  t.equal(folderState(['run---user=root.n1.1', 'permit-one', 'queued-one.1,2']).batchId, undefined)
})

t.test('a program that exits at its time limit does not count as finished', async (t) => {
  const cleaningUp = { status: 'Running', statusCode: 'TimeLimit' } as const
  t.equal(verdict(cleaningUp, [RUN], { code: '0' }), 'change Running')
})

t.test('the folder is read only if it may know more than the batch system', async (t) => {
  const needs = (status: 'Pending' | 'Running', listed: Listed) =>
    needsFolder({ ...JOB, status }, whole(listed))
  t.equal(needs('Running', undefined), true)
  t.equal(needs('Running', { status: 'Pending' }), true, 'the controller has forgotten its start')
  t.equal(needs('Running', { status: 'Canceled' }), true)
  t.equal(needs('Pending', { status: 'Pending' }), false)
  t.equal(needs('Running', { status: 'Running' }), false)
  t.equal(needs('Running', { status: undefined }), false)
})

t.test('without its folder, a job has the state in the list, if that is known', async (t) => {
  t.equal(verdict({ status: 'Finished', exitCode: 3 }, undefined), 'change Finished 3')
  t.equal(verdict({ status: 'Failed', exitCode: 125 }, undefined), 'change Failed 125')
  t.strictSame(decide({ status: undefined }, undefined), { do: 'nothing' })
})

t.test('a job has the host in the list, or else that in its folder', async (t) => {
  const ended = { status: 'Finished', exitCode: 0, host: 'n2' } as const
  t.match(decide(ended, [RUN]), { state: { host: 'n2' } })
  t.match(decide(ended, [RUN], { code: '3' }), { state: { exitCode: 3, host: 'n2' } })
  t.match(decide(undefined, [RUN]), { state: { host: 'n1.example' } })
})

t.test('a job counts as killed only if a kill was requested and has ended it', async (t) => {
  const job = { killRequested: true }
  t.equal(verdict(undefined, [RUN], { code: '137', job }), 'change Killed 137')
  t.equal(verdict(undefined, [RUN], { code: '0', job }), 'change Finished 0')
  t.equal(verdict(undefined, [RUN], { code: '137' }), 'change Finished 137')
})

t.test('the exit code in the folder counts before the batch system knows the end', async (t) => {
  for (const listed of [{ status: 'Running' }, { status: undefined }] as const) {
    t.equal(verdict(listed, [RUN], { code: '128' }), 'change Finished 128')
    t.equal(verdict(listed, [RUN], { code: '129' }), 'conclude Finished 129 later')
  }
  const removed = { status: 'Killed', interruption: 'removal', statusCode: 'TimeLimit' } as const
  t.equal(verdict(removed, [RUN], { code: '128' }), 'change Finished 128')
  const same = { status: 'Finished', exitCode: 3, message: 'It says so.' } as const
  t.match(decide(same, [RUN], { code: '3' }), { state: { message: 'It says so.' } })
})

t.test('a job that ended without its permit says why', async (t) => {
  const withoutPermit = { status: 'Finished', exitCode: 125 } as const
  const failed = (message: RegExp) => ({ do: 'change', state: { status: 'Failed', message } })
  t.match(decide(withoutPermit, [RUN]), failed(/^Grid does not list the job any more/))
  t.match(decide(withoutPermit, ['permit-one']), failed(/because its node cannot write/))
  t.match(decide({ ...withoutPermit, host: 'n2' }, ['permit-one']), failed(/because n2 cannot/))
})

t.test('a job that was removed before it began is not submitted again', async (t) => {
  t.equal(
    verdict({ status: 'Canceled', interruption: 'removal' }, ['permit-one']),
    'change Canceled',
  )
  t.match(decide(undefined, ['permit-one'], { losesJobs: false }), {
    state: { message: 'The job was removed from Grid before it began.' },
  })
  const job = { batchId: LOST }
  t.equal(
    verdict(undefined, ['permit-one'], { losesJobs: false, job }),
    'resubmit',
    'a lost one is',
  )
})

t.test('a record keeps its attempt if the job that it follows has begun', async (t) => {
  t.strictSame(decide(undefined, ['run-8.n1.42']), { do: 'follow', batchId: '8', attempt: 'one' })
  t.match(decide(undefined, ['permit-two', 'queued-two.8']), { attempt: 'two' })
})

t.test('a job is no success if its script has noted what ended it', async (t) => {
  const removed = { status: 'Killed', interruption: 'removal' } as const
  for (const cause of ['removal', 'time-limit', 'preemption', 'signal']) {
    const after = (listed: Listed) => verdict(listed, [RUN, `cause-.${cause}`], { code: '0' })
    for (const listed of [undefined, removed, { status: 'Finished', exitCode: 0 }] as const)
      t.equal(after(listed), 'change Killed', cause)
    t.equal(after({ status: 'Running' }), 'conclude Killed later', cause)
  }
  t.equal(verdict(undefined, [RUN, 'cause-.node-failure'], { code: '0' }), 'change Failed')
  for (const name of ['cause-.stop', 'cause-.memory'])
    t.match(decide(undefined, [RUN, name], { code: '0' }), { state: { statusCode: 'Interrupted' } })
})

t.test('without a noted cause, a program must have ended before its removal', async (t) => {
  const listed = whole({ status: 'Killed', interruption: 'removal', endsAt: 5000 })
  const endedAt = (aliveAt: number) => {
    const folder = { ...folderState([RUN, 'ticks-0.150', 'ticks-1.50'], '0'), aliveAt }
    return decideVerdict(JOB, { listed, folder, isAccountingLate: false }, { name: 'Grid' })
  }
  t.match(endedAt(4000), { state: { status: 'Finished', endsAt: 4000, cpuSeconds: 2 } })
  t.match(endedAt(5000), { state: { status: 'Killed' } })
})
