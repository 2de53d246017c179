import t from 'tap'
import {
  type Checks,
  TakeBackGate,
  TakeBackJobs,
} from '../../../src/jobs/take-back/take-back-jobs.ts'
import { launcherJob } from '../../fixtures/jobs/job.ts'
import { logFields } from '../../fixtures/log-fields.ts'
import { stoppedClock } from '../../fixtures/stopped-clock.ts'

/** Returns a node whose Launcher has the clusters Local and hpc, each with one job. */
function checkingNode(takeBack = async (_isRead: boolean) => true) {
  const state = { incarnation: 'first', checked: '', silent: '', unwritten: '' }
  const compared: string[] = []
  let isRead = false
  const task = new TakeBackJobs({
    node: 'n1',
    checks: {
      unchecked: async () => (state.checked === state.incarnation ? undefined : state.incarnation),
      markChecked: async (_, incarnation) => void (state.checked = incarnation),
    },
    runs: {
      all: async () =>
        ['Local', 'hpc'].map((cluster) => ({
          cluster,
          list: async () => {
            if (cluster === state.silent) throw new Error('away')
            return [{ id: cluster, job: launcherJob({ status: 'Finished' }) }]
          },
        })),
    },
    orphans: {
      check: async (found) => {
        compared.push(...found.map(({ id }) => id))
        return found[0]?.id !== state.unwritten
      },
    },
    reader: { readAll: async () => void (isRead = true) },
    reconcilers: [{ name: 'Local', takeBack: () => takeBack(isRead) }],
  })
  /** Runs the task with these changes. Returns the clusters that it has compared, and the last incarnation that it has marked. */
  return async (changes: Partial<typeof state> = {}) => {
    Object.assign(state, { silent: '', unwritten: '' }, changes)
    await task.run()
    return [compared.splice(0).join(), state.checked]
  }
}

t.test('a node compares the jobs of all clusters once for each incarnation', async (t) => {
  const run = checkingNode()
  t.strictSame(await run(), ['Local,hpc', 'first'])
  t.strictSame(await run(), ['', 'first'])
  t.strictSame(await run({ incarnation: 'second' }), ['Local,hpc', 'second'])
  t.strictSame(await run({ checked: '' }), ['Local,hpc', 'second'], 'again if the mark is lost')
})

t.test(
  'a node has checked only when all clusters have answered and all jobs have rows',
  async (t) => {
    const run = checkingNode()
    t.strictSame(await run({ silent: 'Local' }), ['hpc', ''])
    t.strictSame(await run({ unwritten: 'Local' }), ['Local', ''])
    t.strictSame(await run(), ['Local', 'first'])
  },
)

t.test('a node has checked only when it has read and taken back its sessions', async (t) => {
  t.strictSame(await checkingNode(async (isRead) => isRead)(), ['Local,hpc', 'first'])
  for (const takeBack of [async () => false, () => Promise.reject(new Error('away'))]) {
    t.strictSame(await checkingNode(takeBack)(), ['Local,hpc', ''])
  }
})

t.test('a failover during a check begins it anew', async (t) => {
  const run = checkingNode()
  await run({ silent: 'Local' })
  t.strictSame(await run({ incarnation: 'second' }), ['Local,hpc', 'second'])
})

const BEHIND: Checks = {
  incarnation: 'first',
  behind: [
    { name: 'n2', isLost: false },
    { name: 'n9', isLost: true },
  ],
}
const ONLY_LOST: Checks = { ...BEHIND, behind: BEHIND.behind.slice(1) }

function gateOf(checks: () => Checks) {
  const { log, logged } = logFields()
  return { gate: new TakeBackGate({ checks: { checks: async () => checks() }, log }), logged }
}

t.test('after each failover, jobs wait up to 30 s for nodes that are not lost', async (t) => {
  const pass = stoppedClock(t)
  let checks = BEHIND
  const { gate, logged } = gateOf(() => checks)
  t.equal(await gate.isOpen(), false)
  pass(30_000)
  t.equal(await gate.isOpen(), false)
  pass(1)
  t.equal(await gate.isOpen(), true)
  t.strictSame(logged.info, [{ nodes: ['n2'] }])
  t.strictSame(await gate.behind(), ['n2', 'n9'])
  checks = { ...BEHIND, incarnation: 'second' }
  t.equal(await gate.isOpen(), false)
  checks = { ...ONLY_LOST, incarnation: 'second' }
  t.equal(await gate.isOpen(), true)
})

t.test('a repeated request waits until the nodes have checked, or its time is up', async (t) => {
  const pass = stoppedClock(t)
  for (const [answers, msEach] of [
    [[BEHIND, ONLY_LOST], 0],
    [[BEHIND], 1000],
  ] satisfies [Checks[], number][]) {
    const { gate } = gateOf(() => {
      const answer = answers.shift()
      if (answer === undefined) throw new Error('the request waits too long')
      pass(msEach)
      return answer
    })
    await gate.wait(1000)
    t.strictSame(answers, [])
  }
})
