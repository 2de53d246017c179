import { randomBytes } from 'node:crypto'
import t from 'tap'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { agentKey, sessionSecrets } from '../../src/auth/credentials.ts'

t.test('all nodes derive the same key for the agent of a session, until it restarts', (t) => {
  const cluster = randomBytes(32)
  const key = agentKey(new ClusterKey(cluster))({ id: 'a', epoch: 1 })
  t.equal(key.length, 32)
  t.same(agentKey(new ClusterKey(cluster))({ id: 'a', epoch: 1 }), key)
  t.notSame(agentKey(new ClusterKey(cluster))({ id: 'a', epoch: 2 }), key)
  t.notSame(agentKey(new ClusterKey(cluster))({ id: 'b', epoch: 1 }), key)
  t.notSame(agentKey(new ClusterKey(randomBytes(32)))({ id: 'a', epoch: 1 }), key)
  const secret = sessionSecrets(new ClusterKey(cluster))({ id: 'a', epoch: 1 })
  t.not(secret, key.toString('base64url'), 'the IDE knows its secret, but not this key')
  t.end()
})

t.test('each session has its own secret, until it restarts', async (t) => {
  const secretOf = sessionSecrets(new ClusterKey(randomBytes(32)))
  const sessions = ['a 1', 'a 1', 'a 2', 'b 1'].map((each) => each.split(' '))
  const secrets = sessions.map(([id = '', epoch]) => secretOf({ id, epoch: Number(epoch) }))
  t.equal(new Set(secrets).size, 3)
  t.match(secrets[0], /^[\w-]{43}$/, 'the secret fits into a header')
})
