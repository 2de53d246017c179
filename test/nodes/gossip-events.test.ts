import t from 'tap'
import { noDatagrams } from '../../cluster/membership.ts'
import { silent } from '../fixtures/silent-log.ts'
import { strictly } from '../fixtures/strictly.ts'
import { AtelierError } from '../../src/errors.ts'
import type { LoadBalancerNode } from '../../src/launcher/service/job-schemas.ts'
import { memberOf } from '../cluster/cluster-of.ts'
import { launcherNodes, LogRejections, PublishNodes } from '../../src/nodes/gossip-events.ts'

t.test('new rejected datagrams are logged by reason, with a possible fix', async (t) => {
  const told: unknown[] = []
  const none = noDatagrams()
  let { rejected } = none
  const task = new LogRejections({
    membership: { counts: () => ({ ...none, rejected }) },
    log: { ...silent, warn: (fields: unknown) => void told.push(fields) },
  })
  await task.run()
  t.same(told, [], 'nothing is logged without rejected datagrams')
  rejected = { ...rejected, 'unknown-key': 7, replayed: 1 }
  await task.run()
  await task.run()
  t.match(
    told,
    strictly([
      { reason: 'unknown-key', datagrams: 7, mend: /gossip key/ },
      { reason: 'replayed', datagrams: 1, mend: undefined },
    ]),
  )
  t.equal(told.length, 2, 'the same datagrams are not logged again')
  rejected = { ...rejected, 'unknown-key': 9 }
  await task.run()
  t.match(
    told[2],
    { reason: 'unknown-key', datagrams: 2 },
    'only the datagrams since the last log entry count',
  )
  for (let minute = 1; minute <= 60; minute++) {
    rejected = { ...rejected, 'unknown-key': rejected['unknown-key'] + 1 }
    await task.run()
  }
  t.match(told[3], { reason: 'unknown-key', datagrams: 60 }, 'once an hour while it lasts')
  t.equal(told.length, 4)
  t.equal(task.period, 60_000)
})

const now = new Date('2026-01-02T03:04:05Z')

t.test('the Launcher gets the address and status of each node', async (t) => {
  const one = { ...memberOf('one'), url: 'http://10.0.0.1:8787', address: '10.0.0.1:7946' }
  const two = { ...memberOf('two'), url: 'https://two.example', address: '[fd00::1]:7946' }
  const three = { ...memberOf('three'), url: 'http://three:1', address: '10.0.0.3:1' }
  const lastSeen = '2026-01-02T03:04:05.000Z'
  t.same(launcherNodes([two, { ...three, state: 'failed' }, one], now), [
    { host: '10.0.0.1', ipv4: '10.0.0.1', port: '8787', lastSeen, status: 'Online' },
    { host: 'three', ipv4: '10.0.0.3', port: '1', lastSeen, status: 'Offline' },
    { host: 'two.example', ipv4: '', port: '443', lastSeen, status: 'Online' },
  ])
})

t.test('if the Launcher is unavailable, it gets the list of nodes later', async (t) => {
  const told: (readonly LoadBalancerNode[])[] = []
  let isAway = true
  const task = new PublishNodes({
    membership: { members: () => [{ ...memberOf('one'), url: 'http://one:1' }] },
    launcher: {
      setNodes: async (nodes) => {
        if (isAway) throw new AtelierError('LAUNCHER_UNAVAILABLE')
        told.push(nodes)
      },
    },
  })
  await task.run()
  isAway = false
  await task.run()
  t.match(told, strictly([[{ host: 'one' }]]))
})
