import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { replicatedDatabase, sql } from '../../fixtures/postgres/replicated-database.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

t.test('nodes follow a failover and a failback, and sessions keep running', async (t) => {
  const directory = await placePlainIde(await dataDirectory(t))
  const replicated = await replicatedDatabase(t)
  const cluster = await startTestCluster(t, {
    nodes: 2,
    replicated,
    settings: { ides: { directory } },
  })
  const { nodes } = cluster
  const [first] = nodes
  if (first === undefined) throw new Error('there is no node')
  const user = await cluster.signIn(first)
  await untilAllSeeAll(user, cluster)
  const session = await user.start('jupyterlab')
  await ideState(user, session, 'remember')

  const failOver = async (moves: number) => {
    await replicated.promote()
    for (const node of nodes) {
      const moved = () => node.log().filter(({ msg }) => msg === 'the database has a new primary')
      await until(() => moved().length === moves)
      const listeners = `select from pg_stat_activity
        where application_name = '${node.name}' and query ~* '^(listen |select pg_backend_pid)'`
      await until(async () => (await sql(replicated.primary, listeners)).length === 1)
    }
    const { id } = await user.start('jupyterlab')
    t.equal(
      (await sql(replicated.primary, `select from atelier.sessions where id = '${id}'`)).length,
      1,
    )
    for (const { address } of nodes)
      t.match(await ideState(user.at(address), session), { remembered: 1 })
  }

  await replicated.catchUp()
  await replicated.primary.kill()
  t.match(await ideState(user, session), { remembered: 1 }, 'the session works without a primary')
  await failOver(1)

  await replicated.rebuildStandby()
  for (const node of nodes) node.databases[1]?.cut()
  await failOver(2)
  for (const node of nodes) node.databases[1]?.heal()
})
