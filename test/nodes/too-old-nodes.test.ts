import { readdirSync } from 'node:fs'
import t from 'tap'
import { missingMigrations } from '../../src/database/migrate.ts'
import { PostgresNodeStore } from '../../src/database/stores/nodes/node-store.ts'
import { type NodeRow, PROTOCOL_LEVEL } from '../../src/nodes/cluster-node.ts'
import { refuseTooOldNodes } from '../../src/nodes/too-old-nodes.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { nodeView } from '../fixtures/node.ts'

const OWN = { name: 'new', installation: 'of new' }
const { signal } = new AbortController()
const at = (seconds: number) => new Date(seconds * 1000)

/** Returns the row of a node of 0.3.0 with a lease of 40 s. Both times are in seconds. */
const oldNode = (renewed: number, now: number, changes: Partial<NodeRow> = {}) =>
  nodeView({
    name: 'old',
    version: '0.3.0',
    protocolLevel: 0,
    renewedAt: at(renewed),
    leaseUntil: at(renewed + 40),
    leased: now < renewed + 40,
    now: at(now),
    ...changes,
  })

/** Runs the check on these states of the table, one for each read. It must read all of them. Returns what it waited for. */
async function check(...tables: (readonly NodeRow[])[]) {
  const waits: unknown[] = []
  await refuseTooOldNodes({
    own: OWN,
    store: { all: async () => tables.shift() ?? Promise.reject(new Error('read too often')) },
    onWait: (names, atMostMs) => waits.push({ names, atMostMs }),
    signal,
  })
  if (tables.length > 0) throw new Error('did not wait')
  return waits
}

t.test('a node refuses to start beside running nodes before 0.5.0, and names them', async (t) => {
  const table = (renewed: number) => [
    oldNode(renewed, 3),
    oldNode(0, 3, { name: 'older', version: '0.2.0' }),
    oldNode(-100, 3, { name: 'killed' }),
    oldNode(renewed, 3, { name: 'recent', version: '0.5.0', protocolLevel: 4 }),
  ]
  await t.rejects(check(table(0), table(2)), {
    name: 'JoinError',
    message:
      'These nodes are too old to run beside this version of Atelier: old (0.3.0), older (0.2.0). Upgrade all nodes to 0.5.0 first, or stop all nodes and upgrade them together.',
  })
})

t.test('a node starts at once if no old node can be running', async (t) => {
  for (const changes of [OWN, { protocolLevel: 4 }, { leftAt: at(1) }, { lostAt: at(1) }]) {
    t.strictSame(await check([oldNode(0, 2, changes)]), [], JSON.stringify(changes))
  }
})

t.test('a node waits for the lease of an old node that was killed', async (t) => {
  t.strictSame(await check([oldNode(0, 1)], [oldNode(0, 39)], [oldNode(0, 40)]), [
    { names: ['old'], atMostMs: 39_000 },
  ])
})

t.test('an old node counts if it renews its lease after an outage of the database', async (t) => {
  await t.rejects(check([oldNode(0, 100)], [oldNode(0, 109)], [oldNode(109, 110)]), /too old/)
})

t.test('an old node on another server counts although it has the same name', async (t) => {
  const { name } = OWN
  await t.rejects(check([oldNode(0, 1, { name })], [oldNode(2, 2, { name })]), /too old/)
})

t.test('the level of a node is that of its last start, in every schema', async (t) => {
  const database = await sharedDatabase(t)
  const store = new PostgresNodeStore({ database })
  const levels = async () => (await store.all()).map(({ protocolLevel }) => protocolLevel)
  for (const bootId of ['first', 'second']) {
    await store.register({ ...OWN, bootId, url: '', gossipAddress: null, version: '1', lease: 1 })
    t.strictSame(await levels(), [PROTOCOL_LEVEL])
  }
  await database.query(`update atelier.nodes set boot_id = 'of 0.4.0'`)
  t.strictSame(await levels(), [0], 'after a downgrade')
  await database.query('alter table atelier.nodes drop protocol_level, drop protocol_boot_id')
  t.strictSame(await levels(), [0], 'in the schema of 0.4.0')
  await database.query('drop schema atelier cascade')
  await t.resolves(refuseTooOldNodes({ own: OWN, store, onWait() {}, signal }), 'without a schema')
})

t.test('release 0.5.0 can start on the current schema, and 0.4.0 cannot', async (t) => {
  const files = readdirSync(new URL('../../src/database/migrations/', import.meta.url))
  const applied = files.map((file) => file.replace(/\.sql$/, ''))
  t.strictSame(missingMigrations(applied.slice(0, 57), applied), [])
  t.throws(() => missingMigrations(applied.slice(0, 49), applied), /updated by a newer Atelier/)
})
