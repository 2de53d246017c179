import t from 'tap'
import { appliedMigrations } from '../../../src/database/migrate.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { programOf } from '../../fixtures/releases/releases.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'

t.test('a cluster of release 0.3.0 is upgraded only after all its nodes have ended', async (t) => {
  const cluster = await startTestCluster(t, {
    nodes: 2,
    program: programOf('0.3.0'),
    settings: {
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
      cluster: { lease_seconds: 15 },
    },
  })
  const { db } = cluster
  const [first, second] = cluster.nodes
  if (first === undefined || second === undefined) throw new Error('a node is missing')
  const before = await cluster.signIn(first)
  const session = await before.start('jupyterlab', 'Active', { node: first.name })
  const ide = await ideState(before, session, 'remember')
  const schema = await appliedMigrations(db)
  const boots = () => db.query('select name, boot_id, epoch from atelier.nodes order by name')
  const oldBoots = await boots()

  const added = await cluster.add('node-3')
  t.match(
    await added.startInVain(),
    /too old .*: node-1 \(0\.3\.\S+\), node-2 \(0\.3\.\S+\)\. Upgrade all nodes to 0\.4\.0 first, or stop all nodes/,
  )
  t.strictSame(await appliedMigrations(db), schema, 'the refused node has not migrated')
  t.strictSame(await boots(), oldBoots, 'nor has it registered')
  t.strictSame(await ideState(before, session), ide, 'the old nodes still serve')

  await Promise.all([first.kill(), second.kill()])
  await first.change(BUILT_PROGRAM)
  t.strictSame(
    first.log().flatMap(({ msg, nodes }) => (msg.startsWith('waiting to see') ? [nodes] : [])),
    [[second.name]],
    'the first new node waits for the lease of the other killed node, but not for its own',
  )
  const user = before.at(first.address)
  await user.untilState(session.id, 'Active')
  t.strictSame(await ideState(user, session), ide, 'the IDE is the same process')

  t.match(await second.startInVain(), /updated by a newer Atelier/, '0.3.0 cannot return')
  await second.change(BUILT_PROGRAM)
  t.strictSame(await ideState(before.at(second.address), session), ide)
})
