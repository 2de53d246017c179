import { chown, readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { database } from '../../fixtures/database.ts'
import { configure, replicatedDatabase, sql } from '../../fixtures/postgres/replicated-database.ts'
import { ideState, placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

const TOKEN = 'a-token-for-prometheus'

for (const servers of ['one server', 'two servers']) {
  await t.test(`a database on ${servers}`, async (t) => {
    const cluster = await startTestCluster(t, {
      nodes: 1,
      ...(servers === 'two servers' && { replicated: await replicatedDatabase(t) }),
      settings: {
        ides: { directory: await placePlainIde(await dataDirectory(t)) },
        metrics: { token: TOKEN },
      },
    })
    const [node] = cluster.nodes
    if (node === undefined) throw new Error('there is no node')
    const user = await cluster.signIn(node)
    const session = await user.start('jupyterlab')
    await ideState(user, session, 'remember')
    const ready = () => fetch(`${node.address}/ready`)
    const metrics = async () =>
      (
        await fetch(`${node.address}/metrics`, { headers: { authorization: `Bearer ${TOKEN}` } })
      ).text()

    await t.test('makes the node unready while it is read-only', async (t) => {
      await configure(cluster.database, 'default_transaction_read_only', 'on')
      await until(async () => (await ready()).status === 503)
      t.match(await (await ready()).json(), { database: 'unavailable', launcher: 'ok' })
      t.match(await metrics(), /^atelier_database_refuses_writes\{reason="read-only".*\} 1$/m)
      t.ok(node.log().some(({ msg }) => msg.includes('is read-only')))
      t.match(await ideState(user, session), { remembered: 1 })
      await configure(cluster.database, 'default_transaction_read_only', 'off')
      await until(async () => (await ready()).ok)
    })

    await t.test('gets the password that the file has now', async (t) => {
      const [file, urlFile] = [join(node.directory, 'atelier.toml'), join(node.directory, 'url')]
      const config = await readFile(file, 'utf8')
      const [line = '', url = ''] = /^url = "(postgres:.*)"$/m.exec(config) ?? []
      const as = (password: string) => url.replace(/\/\/[^@]*@/, `//rotated:${password}@`)
      await sql(cluster.database, `create role rotated login superuser password 'first'`)
      await writeFile(urlFile, as('first'), { mode: 0o600 })
      await chown(urlFile, (await stat(join(node.directory, 'audit'))).uid, 0)
      await writeFile(file, config.replace(line, `url_file = "${urlFile}"`))
      await node.stop()
      await node.start()
      const { pid } = node

      await writeFile(urlFile, as('second'))
      await until(() => node.log().some(({ about }) => String(about) === 'database.url'))
      await sql(cluster.database, `alter role rotated password 'second'`)
      const own = `from pg_stat_activity where usename = 'rotated'`
      const ended = await sql(cluster.database, `select pid, pg_terminate_backend(pid) ${own}`)
      const listeners = `select ${own} and query ~* '^(listen |select pg_backend_pid)'
        and pid not in (${ended.map((row) => String(row['pid'])).join()})`
      await until(async () => (await sql(cluster.database, listeners)).length === 1)
      await until(async () => (await ready()).ok)
      await user.at(node.address).start('jupyterlab')
      t.equal(node.pid, pid)
      const reported = node
        .log()
        .slice(node.log().findLastIndex(({ msg }) => msg === 'the node serves'))
      t.notMatch(JSON.stringify(reported), ':second@')
    })
  })
}

await t.test('atelier start gives its node the password that the file has now', async (t) => {
  const server = await database(t)
  const urlFile = join(await dataDirectory(t), 'url')
  const as = (password: string) => server.url.replace(/\/\/[^@]*@/, `//rotated:${password}@`)
  await sql(server, `create role rotated login superuser password 'first'`)
  await writeFile(urlFile, as('first'), { mode: 0o600 })
  const atelier = await startTestAtelier(t, [`database.url_file="${urlFile}"`])
  await sql(server, `alter role rotated password 'second'`)
  await sql(
    server,
    `select pg_terminate_backend(pid) from pg_stat_activity where usename = 'rotated'`,
  )
  const status = async () => (await fetch(`${atelier.address}/ready`)).status
  await until(async () => (await status()) === 503)
  await writeFile(urlFile, as('second'))
  await t.resolves(until(async () => (await status()) === 200))
})
