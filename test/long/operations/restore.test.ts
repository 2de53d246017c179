import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { database, connected } from '../../fixtures/database.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { steadyRequests } from '../../fixtures/clients/steady-requests.ts'
import { until } from '../../fixtures/until.ts'

t.test('a backup restores a lost database on another server', async (t) => {
  const place = await dataDirectory(t)
  const ides = await placePlainIde(place)
  const cluster = await startTestCluster(t, { nodes: 2, settings: { ides: { directory: ides } } })
  const { nodes, keyFile } = cluster
  const [first] = nodes
  if (first === undefined) throw new Error('there is no node')
  const user = await cluster.signIn(first)
  await untilAllSeeAll(user, cluster)
  const sessions = [await user.start('jupyterlab'), await user.start('jupyterlab')]
  const before = []
  for (const session of sessions) before.push(await ideState(user, session, 'remember'))
  const cli = new TestCli({ directory: join(place, 'administrator') })
  const on = (url: string, key: string) => [
    '--set',
    `database.url=${url}`,
    '--set',
    `cluster.key_file=${key}`,
  ]

  // Renames a session repeatedly during the backup.
  let renamed = 0
  const load = steadyRequests(t, async () => {
    const name = `name ${renamed++}`
    const { status } = await user.request('PATCH', `/api/v1/sessions/${sessions[0]?.id}`, { name })
    return status === 200 ? undefined : `renaming: ${status}`
  })
  await until(() => load.made() > 20)
  const backup = join(place, 'made-under-load.gz')
  const { rows } = await cli.json<{ rows: number }>(
    'backup',
    backup,
    ...on(cluster.database.url, keyFile),
  )
  const { made, failures } = await load.stop()
  t.strictSame(failures, [])
  t.comment(`${rows} rows were backed up while a session was renamed ${made} times`)

  await cluster.database.kill()
  for (const session of sessions)
    t.match(await ideState(user, session), { remembered: 1 }, 'open sessions keep working')
  for (const node of nodes) await node.stop()

  const other = await database(t, 'empty')
  const superuser = await connected(t, other)
  const { password } = cluster.database.connection
  await superuser.query(`alter role atelier password '${password}'`)
  await superuser.query(`create role ordinary login password 'secret'`)
  await superuser.query('alter database atelier owner to ordinary')
  const url = new URL(other.url)
  Object.assign(url, { username: 'ordinary', password: 'secret' })
  const key = join(place, 'new.key')
  const restored = await cli.json<{ rows: number }>('restore', backup, ...on(url.href, key))
  t.equal(restored.rows, rows)
  t.equal(await readFile(key, 'utf8'), await readFile(keyFile, 'utf8'))
  t.equal((await stat(key)).mode & 0o007, 0)
  t.match(await cli.run('restore', backup, ...on(url.href, key)), {
    code: 1,
    stderr: /is already in use\. .* add --replace/,
  })

  const { host, port } = other.connection
  for (const node of nodes) {
    node.database.leadTo({ path: join(host, `.s.PGSQL.${port}`) })
    await node.start()
  }
  const again = user.at(first.address)
  await untilAllSeeAll(again, cluster)
  for (const [at, session] of sessions.entries()) {
    await again.untilState(session.id, 'Active')
    t.strictSame(
      await ideState(again, session),
      before[at],
      'the session still runs in the same process',
    )
  }
  t.match(await again.start('jupyterlab'), { state: 'Active' }, 'new sessions start')

  t.match(await cli.run('restore', backup, '--replace', ...on(url.href, key)), {
    code: 1,
    stderr: /These nodes use this database: node-1, node-2\. Stop all nodes first/,
  })
  const next = join(place, 'by-the-owner.gz')
  t.match(
    await cli.run('backup', next, ...on(url.href, key)),
    { code: 0 },
    'a backup does not need a superuser',
  )
})
