import t from 'tap'
import { type NodeFacts, summarizeNode } from '../../src/nodes/node-summary.ts'

/** Returns the time that is so many minutes from now, which the summary shows as `+4` or `-3`. */
const at = (minutes: number) => new Date(minutes * 60_000).toISOString()
const format = (time: string) => `${Date.parse(time) > 0 ? '+' : ''}${Date.parse(time) / 60_000}`

const NODE: NodeFacts = {
  state: 'alive',
  draining: false,
  sessions: 2,
  jobs: 0,
  startedAt: at(-60),
  seenAt: at(-3),
  leaseUntil: at(4),
  leftAt: null,
  lostAt: null,
  unreachable: [],
}
const LOST = { state: 'lost', lostAt: at(-2), leaseUntil: at(-2) }
const deadline = { at: at(9), reason: 'Kernel', passed: false }
const unhealthy = { state: 'unhealthy', reason: 'No homes.' }

function summaryOf(changes: Partial<NodeFacts>): string {
  const { state, reason } = summarizeNode({ ...NODE, ...changes }, { now: 0, format })
  return reason === null ? state : `${state}: ${reason}`
}

t.test('a node has one state, and a reason that says what happens next', async (t) => {
  // oxfmt-ignore
  const cases: readonly (readonly [Partial<NodeFacts>, string])[] = [
    [{ clockAheadMs: 900 }, 'ready'],
    [{ leaseUntil: at(-2) }, 'unhealthy: It answers, but has not reached the database since -3. It gets no new work.'],
    [{ draining: true, jobs: 1 }, 'draining: It gets no new work, and still has 2 sessions and 1 job.'],
    [{ draining: true, sessions: 0 }, 'draining: It is empty, so its server may reboot. Undrain it afterwards.'],
    [{ draining: true, deadline }, 'draining: Deadline: +9 (Kernel). Until then it gets only work that no other node accepts.'],
    [{ draining: true, retiring: true }, 'draining: It retires once it is empty, and still has 2 sessions.'],
    [{ ...LOST, draining: true, retiredAt: at(-5) }, 'retired: It takes no work. The cluster forgets it soon.'],
    [{ draining: true, retiredAt: at(-5) }, 'retired: It takes no work. Its server can be switched off.'],
    [{ health: unhealthy, unreachable: ['b'], draining: true }, 'unhealthy: No homes. It gets no new work. It stays drained.'],
    [{ unreachable: ['b', 'c'] }, 'unhealthy: No connection to b and c. Check the network.'],
    [{ clockAheadMs: -7000 }, 'unhealthy: Its clock is 7 s behind.'],
    [{ state: 'failed' }, 'unreachable: Last seen -3. Its sessions will be marked as lost at +4.'],
    [{ state: 'failed', leaseUntil: at(-1) }, 'unreachable: Last seen -3. Its sessions will be marked as lost in a moment.'],
    [{ ...LOST, sessions: 0 }, 'unreachable: Lost since -2.'],
    [{ ...LOST, fenceProblem: 'It failed' }, 'unreachable: Lost since -2. Not switched off: It failed.'],
    [{ ...LOST, deadAt: at(-1) }, 'off: Known to be off since -1.'],
    [{ ...LOST, state: 'offline', leftAt: at(-3) }, 'off: Shut down at -3. Its sessions cannot be reached until it starts again.'],
  ]
  for (const [changes, summary] of cases) t.equal(summaryOf(changes), summary)
})

t.test('a node shows the same state through all steps of a restart', async (t) => {
  const steps = [
    { state: 'leaving' },
    { state: 'offline', leftAt: at(0) },
    { state: 'failed', startedAt: at(0) },
  ]
  for (const step of steps) t.match(summaryOf(step), /^restarting:/, step.state)
})
