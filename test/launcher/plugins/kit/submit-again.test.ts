import { EventEmitter, once } from 'node:events'
import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { type ListedJob, Unreachable } from '../../../../src/launcher/plugins/kit/batch-system.ts'
import { folderState } from '../../../../src/launcher/plugins/kit/batch/folder-state.ts'
import { SilentFolder } from '../../../../src/launcher/plugins/kit/batch/folders.ts'
import {
  type BatchRecord,
  newBatchRecord,
} from '../../../../src/launcher/plugins/kit/batch/record.ts'
import { JobSubmission } from '../../../../src/launcher/plugins/kit/batch/submission.ts'
import { decideVerdict } from '../../../../src/launcher/plugins/kit/batch/verdict.ts'
import { submittedJob } from '../../../../src/launcher/service/plugin-requests.ts'
import { silent } from '../../../fixtures/silent-log.ts'

const ACCOUNT = { name: 'ada', uid: 1000, gid: 1000, home: '/home/ada', shell: '/bin/sh' }
const REQUEST = submittedJob.parse({ user: 'ada', tags: ['key:job.a.1'] })
const NEW = newBatchRecord({ id: 'a', folder: '/f' }, REQUEST, ACCOUNT)
const JOB = { ...NEW, batchId: '7', attempt: 'one' }

t.test('a job that was stopped or killed is not submitted again', async (t) => {
  const failed = { id: '7', owner: 1000, status: 'Failed', interruption: 'node-failure' } as const
  const cases: readonly (readonly [string, Partial<BatchRecord>, string[], boolean])[] = [
    ['still wanted', {}, ['permit-one'], true],
    ['killed by this Launcher', { killRequested: true }, ['permit-one'], false],
    ['killed by another Launcher', {}, ['permit-one', 'kill'], false],
    ['stopped', {}, ['permit-one', 'stop'], false],
    ['canceled', {}, ['permit-canceled'], false],
  ]
  for (const listed of [undefined, failed] satisfies (ListedJob | undefined)[]) {
    for (const [what, changes, names, isSubmitted] of cases) {
      const findings = { listed, folder: folderState(names), isAccountingLate: false }
      const verdict = decideVerdict({ ...JOB, ...changes }, findings, {
        name: 'Grid',
        losesJobs: true,
      })
      t.equal(verdict.do === 'resubmit', isSubmitted, `${what}, ${listed ? 'node failed' : 'lost'}`)
    }
  }
})

/** Returns the submission to a batch system that gives this answer and never lists a job. */
function submissionTo(answer: () => Promise<string>, { hasPermit = true, folders = {} } = {}) {
  const records = new Map<string, BatchRecord>([[JOB.id, JOB]])
  let sent = 0
  const parts = {
    system: { name: 'Grid', submit: () => (sent++, answer()), search: async () => [] },
    accounts: { find: async () => ACCOUNT },
    jobs: {
      get: (id: string) => records.get(id),
      add: (record: BatchRecord) => records.set(record.id, record),
      forget: (id: string) => records.delete(id),
      change: (id: string, changes: Partial<BatchRecord>) =>
        records.set(id, { ...JOB, ...records.get(id), ...changes }),
    },
    folders: {
      pathOf: () => '/f',
      create: async () => true,
      store: async () => '/f/file',
      inspect: async () => undefined,
      withdraw: async () => true,
      noteId: async () => true,
      movePermit: async () => hasPermit,
      readSubmission: async () => JSON.stringify(REQUEST),
      abandon: async () => undefined,
      ...folders,
    },
    poller: {
      expectChange: () => undefined,
      refresh: async () => {
        for (const record of records.values()) {
          if (record.batchId === null) await submission.confirm(record)
        }
      },
    },
    log: silent,
  }
  const submission: JobSubmission = new JobSubmission(parts as never)
  const again = () => {
    const record = records.get(JOB.id) ?? JOB
    return submission.resubmit(record, record.attempt)
  }
  return { submission, again, sent: () => sent }
}

t.test('a job that the batch system keeps losing fails after three more submissions', async (t) => {
  const { again, sent } = submissionTo(async () => '8')
  for (const _ of [1, 2, 3]) t.equal(await again(), undefined)
  t.match(await again(), /lost the job before it began/)
  t.equal(sent(), 3)
})

t.test('a submission without an answer counts, unless it cannot have arrived', async (t) => {
  const unanswered = submissionTo(() => Promise.reject(new Error('timeout')))
  const unreachable = submissionTo(() => Promise.reject(new Unreachable('refused')))
  for (const _ of [1, 2, 3]) {
    await t.rejects(unanswered.again(), /timeout/)
    await t.rejects(unreachable.again(), /refused/)
  }
  t.match(await unanswered.again(), /lost the job before it began/)
  await t.rejects(unreachable.again(), /refused/)
})

t.test('a job whose permit is gone is not submitted again', async (t) => {
  const { again, sent } = submissionTo(async () => '8', { hasPermit: false })
  t.strictSame([await again(), sent()], [undefined, 0])
})

t.test('a job that the batch system never confirms is refused after four attempts', async (t) => {
  const { submission, sent } = submissionTo(() => Promise.reject(new Error('timeout')))
  for (const _ of [1, 2, 3, 4]) await t.rejects(submission.submit(REQUEST), /does not answer/)
  await t.rejects(submission.submit(REQUEST), /not confirmed the job after 4 attempts/)
  t.equal(sent(), 4)
})

const NAMES_HOME = { errorCode: 101, message: /^Waiting for your home directory \/home\/ada,/ }

t.test('a home that does not respond costs no attempt, and is named', async (t) => {
  const store = () => Promise.reject(new SilentFolder('/f'))
  const { submission, again, sent } = submissionTo(async () => '8', { folders: { store } })
  for (const _ of [1, 2, 3, 4, 5, 6]) {
    await t.rejects(submission.submit(REQUEST), NAMES_HOME)
    await t.rejects(again(), /does not respond/)
  }
  t.equal(sent(), 0)
})

/** Submits a job whose folder takes longer than the first request waits, and then lets the home respond. */
async function afterSlowHome(t: Test) {
  mock.timers.enable({ apis: ['setTimeout'] })
  t.teardown(() => mock.timers.reset())
  const calls: string[] = []
  const home = new EventEmitter()
  const folders = {
    create: () => (calls.push('create'), once(home, 'responds')),
    abandon: async () => void calls.push('abandon'),
  }
  const { submission, sent } = submissionTo(async () => '8', { folders })
  const first = t.rejects(submission.submit(REQUEST), NAMES_HOME)
  await nextTurn()
  mock.timers.tick(20_000)
  await first
  home.emit('responds')
  await nextTurn()
  t.equal(sent(), 0, 'the batch system gets nothing without a waiting request')
  return { submission, sent, calls }
}

t.test('a repeated submission uses the folder that a slow home has written', async (t) => {
  const { submission, sent, calls } = await afterSlowHome(t)
  await submission.submit(REQUEST)
  mock.timers.tick(600_000)
  t.strictSame([sent(), calls], [1, ['create']])
})

t.test('the folder of a job that was canceled during the wait is removed', async (t) => {
  const { sent, calls } = await afterSlowHome(t)
  mock.timers.tick(600_000)
  t.strictSame([sent(), calls], [0, ['create', 'abandon']])
})
