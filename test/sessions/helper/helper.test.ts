import t from 'tap'
import type { Job } from '../../../src/launcher/service/job.ts'
import { EndHelpers } from '../../../src/sessions/helper/end-helpers.ts'
import { nextNumber } from '../../../src/sessions/helper/helper-run.ts'
import { homeCluster } from '../../../src/sessions/helper/home-cluster.ts'
import {
  type HelperStart,
  type HelperStep,
  mustRest,
  nextHelperStep,
} from '../../../src/sessions/helper/next-helper-step.ts'

const MINUTE = 60_000
const jobOf = (status: Job['status'], statusMessage = '', host = '') => ({
  status,
  statusMessage,
  host,
})
const BLOCKED = jobOf('Pending', 'The job waits until a node has enough free memory.')
const PULLING = jobOf('Pending', 'The node a is downloading the image.', 'a')
const RUNNING = jobOf('Running')

t.test('the next step of a helper that has not answered', async (t) => {
  const cases: readonly (readonly [string, Partial<HelperStart>, HelperStep])[] = [
    ['a glance waits a moment for room', { run: BLOCKED, phaseMs: 9000 }, 'wait'],
    ['but not for a new node', { run: BLOCKED, phaseMs: 10_000 }, 'drop'],
    ['work waits for a new node', { run: BLOCKED, phaseMs: 4 * MINUTE, need: 'work' }, 'wait'],
    ['but not for ever', { run: BLOCKED, ageMs: 5 * MINUTE, need: 'work' }, 'fail'],
    ['a glance waits for an image', { run: PULLING, phaseMs: MINUTE }, 'wait'],
    ['a new helper may be slow', { run: RUNNING, phaseMs: MINUTE }, 'connect'],
    ['an unreachable one fails', { run: RUNNING, phaseMs: 90_000 }, 'fail'],
    [
      'one on a lost host is replaced',
      { run: RUNNING, phaseMs: 30_000, wasRunning: true },
      'replace',
    ],
    ['one that was just ending too', { run: jobOf('Finished'), wasRunning: true }, 'replace'],
    ['one that crashes is not', { run: jobOf('Finished'), need: 'work' }, 'fail'],
    [
      'work replaces what another node dropped',
      { run: jobOf('Canceled'), need: 'work' },
      'replace',
    ],
    ['a glance does not', { run: jobOf('Canceled') }, 'drop'],
    [
      'nor work that has waited too long',
      { run: jobOf('Canceled'), ageMs: 5 * MINUTE, need: 'work' },
      'fail',
    ],
    [
      'a glance waits in a queue that gives no reason',
      { run: jobOf('Pending'), phaseMs: MINUTE },
      'wait',
    ],
    ['a running one gets some seconds', { phaseMs: 29_000, wasRunning: true }, 'connect'],
  ]
  const usual = { run: RUNNING, ageMs: 0, phaseMs: 0, wasRunning: false, need: 'glance' } as const
  for (const [title, start, step] of cases)
    t.equal(nextHelperStep({ ...usual, ...start }), step, title)
})

t.test('after a helper was dropped, only work starts the next one at once', async (t) => {
  t.strictSame(
    [
      mustRest('drop', 0, 'work'),
      mustRest('drop', 0, 'glance'),
      mustRest('fail', 0, 'work'),
      mustRest('fail', MINUTE, 'glance'),
    ],
    [false, true, true, false],
  )
})

t.test('nodes agree on the number of a helper, which later hours do not repeat', async (t) => {
  const now = Date.parse('2030-01-01T10:20:00Z')
  const first = nextNumber(undefined, now)
  t.equal(nextNumber(undefined, now + MINUTE), first)
  t.equal(nextNumber(first, now), first + 1)
  t.ok(nextNumber(undefined, now + 60 * MINUTE) > first + 1)
})

t.test('a node reads homes through helpers only where it must', async (t) => {
  const [Here, hpc, pods] = [{ type: 'local' }, { type: 'slurm' }, { type: 'kubernetes' }]
  t.strictSame(homeCluster({ hpc, pods }, null), { usesHelpers: false, cluster: undefined })
  t.strictSame(homeCluster({ Here, hpc }, 'hpc'), { usesHelpers: false, cluster: 'Here' })
  t.strictSame(homeCluster({ hpc }, 'hpc'), { usesHelpers: false, cluster: 'Local' })
  t.strictSame(homeCluster({ own: { type: 'plugin' } }, 'own'), {
    usesHelpers: true,
    cluster: 'own',
  })
  t.strictSame(homeCluster({ Here, pods }, 'pods'), { usesHelpers: true, cluster: 'pods' })
})

t.test('forgotten helpers are cancelled, and others give way to waiting sessions', async (t) => {
  const waiting = (id: string, minutes: number, tags: readonly string[], seen = BLOCKED) =>
    ({
      ...seen,
      id,
      user: id,
      tags,
      submissionTime: new Date(Date.now() - minutes * MINUTE).toISOString(),
    }) as Job
  const jobs = [
    waiting('old', 6, ['helper', 'ours']),
    waiting('young', 4, ['helper', 'ours']),
    waiting('foreign', 6, ['helper', 'theirs']),
    waiting('session', 6, []),
    waiting('pulling', 1, [], PULLING),
  ]
  const done: string[] = []
  await new EndHelpers({
    cluster: 'pods',
    tag: 'ours',
    launcher: {
      find: async () => ({ jobs, unavailable: [] }),
      control: async (id, operation) => void done.push(`${operation} ${id}`),
    },
    fileServers: { leaveIfUnused: async (user) => void done.push(`leave ${user}`) },
  }).run()
  t.strictSame(done, ['cancel old', 'leave session'])
})
