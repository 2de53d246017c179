import t from 'tap'
import type { Member, MemberState } from '../../cluster/index.ts'
import type { NodeRow } from '../../src/nodes/cluster-node.ts'
import type { NodeStore, Renewal } from '../../src/nodes/cluster-node.ts'
import { lostNodes, NodeLease } from '../../src/nodes/node-lease.ts'
import { nodeView } from '../fixtures/node.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'

const now = new Date('2026-01-01T12:00:00Z')
const past = new Date(now.getTime() - 1)
const later = new Date(now.getTime() + 20_000)
const out = { leased: false, leaseUntil: past, now }
const held = { leased: true, leaseUntil: later, now }
const left = { leased: false, leaseUntil: later, leftAt: past, now }

const cases: [says: string, Partial<NodeRow>, MemberState | undefined, isLost: boolean][] = [
  ['gossip has failed and the lease has expired', out, 'failed', true],
  ['gossip does not know the node and the lease has expired', out, undefined, true],
  ['gossip has failed, but the lease is valid', held, 'failed', false],
  ['the lease has expired, but gossip reaches the node', out, 'alive', false],
  ['the lease has expired, but gossip only suspects a failure', out, 'suspect', false],
  ['the node is already marked as lost', { ...out, lostAt: past }, 'failed', false],
  ['the node shut down a moment ago', left, undefined, false],
  ['the node shut down long ago', { ...left, leaseUntil: past }, undefined, true],
]
for (const [says, row, state, isLost] of cases) {
  t.test(`${isLost ? 'lost' : 'not lost'}: ${says}`, async (t) => {
    const member = state && ({ state } as Member)
    t.equal(
      lostNodes([nodeView({ leftAt: null, lostAt: null, ...row })], { get: () => member }).length,
      Number(isLost),
    )
  })
}

t.test(
  'a clock that becomes wrong is logged once, stored, and logged when it is right',
  async (t) => {
    const lines: unknown[] = []
    const renewals: Renewal[] = []
    const log = { ...silent, warn: (line: unknown) => void lines.push(line) }
    let aheadMs = 0
    const store = {
      async renew(renewal: Renewal) {
        renewals.push(renewal)
        return nodeView({ now: new Date(Date.now() - aheadMs) })
      },
    } as Partial<NodeStore> as NodeStore
    const lease = new NodeLease({
      store,
      node: { ...nodeView(), lease: 40_000 },
      listening: () => true,
      log: { ...log, info: log.warn },
    })
    await lease.renew()
    t.strictSame(lines, [])
    aheadMs = 45_000
    await lease.renew()
    await lease.renew()
    t.match(
      lines,
      strictly([/^The clock of this server is 45 s ahead of the database's clock\. .*NTP/]),
    )
    t.equal(lines.length, 1)
    t.equal(Math.round((renewals.at(-1)?.clockAheadMs ?? 0) / 1000), 45)
    t.equal(Math.round(lease.clockAheadMs / 1000), 45)
    aheadMs = 0
    await lease.renew()
    t.match(lines[1], /agrees with the database's clock again/)
    const { now } = Date
    t.capture(Date, 'now', () => now() + 20_000)
    t.equal(Math.round(lease.clockAheadMs / 1000), 20, 'a step counts before the next renewal')
  },
)
