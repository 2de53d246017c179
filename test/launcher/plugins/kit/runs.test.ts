import t from 'tap'
import type { ListedJob } from '../../../../src/launcher/plugins/kit/batch-system.ts'
import { folderState } from '../../../../src/launcher/plugins/kit/batch/folder-state.ts'
import { verdictOfRuns } from '../../../../src/launcher/plugins/kit/batch/runs.ts'
import { strictly } from '../../../fixtures/strictly.ts'

const JOB = {
  batchId: '7',
  attempt: 'one',
  status: 'Running',
  isOwn: true,
  killRequested: false,
} as const
const ARRAY = { runs: { tasks: [1, 2], mayRequeue: false } }
const ROUNDS = { runs: { tasks: [], mayRequeue: true } }

/** Returns the new state of a job that has begun. */
function stateOf(
  job: Pick<Parameters<typeof verdictOfRuns>[0], 'runs' | 'tasks'>,
  entries: readonly Partial<ListedJob>[],
  { names = [] as readonly string[], code = '' } = {},
) {
  const listed = entries.map((each) => ({ id: '7', owner: 1, status: undefined, ...each }))
  const findings = {
    listed,
    folder: folderState(['run-7.n1.42', ...names], code),
    isAccountingLate: false,
  }
  const verdict = verdictOfRuns({ ...JOB, ...job }, findings, { name: 'Grid', losesJobs: true })
  return 'state' in verdict ? verdict.state : undefined
}

t.test('an array runs until its last task has ended', async (t) => {
  const names = ['part-1.0', 'exit-1.3']
  t.match(stateOf(ARRAY, [{ task: 2, status: 'Pending' }], { names }), {
    status: 'Running',
    tasks: strictly([{ state: 'Finished', exitCode: 3 }, { state: 'Pending' }]),
  })
  const all = [...names, 'part-2.0', 'exit-2.0']
  t.match(stateOf(ARRAY, [], { names: all }), { status: 'Finished', exitCode: 3 })
})

t.test('an array is successful only if each task is', async (t) => {
  const names = ['part-1.0', 'exit-1.0']
  t.equal(stateOf(ARRAY, [], { names })?.status, 'Killed', 'a task has never run')
  t.equal(stateOf(ARRAY, [], { names: [...names, 'part-2.0'] })?.status, 'Failed', 'no result')
  const all = [...names, 'part-2.0', 'exit-2.0']
  t.match(stateOf(ARRAY, [], { names: all }), { status: 'Finished', exitCode: 0 })
  for (const cause of ['cause-2.removal', 'cause-2.stop', 'cause-2.memory'])
    t.equal(stateOf(ARRAY, [], { names: [...all, cause] })?.status, 'Killed', cause)
  const tasks = [{ index: 2, state: 'Killed', exitCode: null, reason: 'Time limit.' }] as const
  t.equal(stateOf({ ...ARRAY, tasks }, [], { names: all })?.status, 'Killed', 'as listed earlier')
})

t.test('the exit code of an earlier round does not end a job', async (t) => {
  const after = (listed: Partial<ListedJob>) =>
    stateOf(ROUNDS, [{ requeues: 1, ...listed }], { code: '0' })
  t.match(after({ status: 'Pending' }), { status: 'Suspended', message: 'It waits for round 2.' })
  t.match(after({ status: 'Running' }), { status: 'Running', message: 'Round 2.' })
  t.equal(after({ status: 'Canceled', interruption: 'removal' })?.status, 'Killed')
  t.match(after({ status: 'Finished', exitCode: 0 }), { status: 'Finished', exitCode: 0 })
})
