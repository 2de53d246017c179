// Patroni with etcd and two members, configured as in docs/administrators/database.md.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chown, mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { startTestCluster } from '../../fixtures/cluster.ts'
import { ideState, placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'

const MANUAL = join(import.meta.dirname, '../../../docs/administrators/database.md')
const [, manualConfig = ''] = /```yaml\n([^]*?)```/.exec(await readFile(MANUAL, 'utf8')) ?? []
const [version = ''] = await readdir('/usr/lib/postgresql')
const uid = Number((await execa('id', ['-u', 'postgres'])).stdout)
const directory = join(await dataDirectory(t), 'patroni')
await mkdir(directory)
await chown(directory, uid, 0)
const [etcd, etcdPeers, ...ports] = await freePorts('127.0.0.1', 6, 0)
const members = ['db1', 'db2'].map((name, index) => ({
  name,
  file: join(directory, `${name}.yml`),
  port: ports[2 * index],
  apiPort: ports[2 * index + 1],
}))

/** Runs a service as the account postgres until the test ends. */
function serve(program: string, ...args: string[]) {
  const child = spawn(program, args, {
    uid,
    cwd: directory,
    stdio: 'ignore',
    env: { HOME: directory, PATH: '/usr/bin' },
  })
  const exited = once(child, 'exit')
  t.teardown(async () => {
    child.kill('SIGTERM')
    await exited
  })
  return child
}

const [clients, peers] = [`http://127.0.0.1:${etcd}`, `http://127.0.0.1:${etcdPeers}`]
serve(
  'etcd',
  '--enable-v2',
  `--listen-client-urls=${clients}`,
  `--advertise-client-urls=${clients}`,
  `--listen-peer-urls=${peers}`,
)
const patronis = new Map<string, ReturnType<typeof serve>>()
for (const { name, file, port, apiPort } of members) {
  const config = manualConfig
    .replace('name: db1', `name: ${name}`)
    .replace(/hosts: .*/, `hosts: 127.0.0.1:${etcd}`)
    .replaceAll(/\S+:5432/g, `127.0.0.1:${port}`)
    .replaceAll(/\S+:8008/g, `127.0.0.1:${apiPort}`)
    .replace(/data_dir: .*/, `data_dir: ${join(directory, name)}`)
    .replace(/bin_dir: .*/, `bin_dir: /usr/lib/postgresql/${version}/bin`)
    .replace(/unix_socket_directories: .*/, `unix_socket_directories: ${directory}`)
    .replaceAll('10.0.0.0/24', '127.0.0.0/8')
  await writeFile(file, config)
  patronis.set(name, serve('patroni', file))
}
const patronictl = (...args: string[]) =>
  execa('patronictl', ['-c', members[0]?.file ?? '', ...args], { reject: false })
const answers = (port: number | undefined, path: string) =>
  fetch(`http://127.0.0.1:${port}/${path}`).then(
    ({ ok }) => ok,
    () => false,
  )
/** Waits until one member leads and the other has caught up, and returns the leader. */
const settledLeader = () =>
  until(async () => {
    const leads = await Promise.all(members.map(({ apiPort }) => answers(apiPort, 'primary')))
    const follower = members[leads.indexOf(false)]
    return (await answers(follower?.apiPort, 'replica?lag=0')) && members[leads.indexOf(true)]
  })

const { port: firstPort } = await settledLeader()
await execa('psql', ['-h', directory, '-p', String(firstPort), '-v', 'ON_ERROR_STOP=1'], {
  uid,
  cwd: directory,
  env: { PGPASSWORD: 'SUPERUSER_PASSWORD' },
  input: `create role atelier login password 'a-password'; create database atelier owner atelier;`,
})
const url = `postgres://atelier:a-password@${members.map(({ port }) => `127.0.0.1:${port}`).join()}/atelier`
const cluster = await startTestCluster(t, {
  nodes: 2,
  ownDatabase: () => url,
  settings: { ides: { directory: await placePlainIde(await dataDirectory(t)) } },
})
const { nodes } = cluster
if (nodes[0] === undefined) throw new Error('there is no node')
const user = await cluster.signIn(nodes[0])
const session = await user.start('jupyterlab')
await ideState(user, session, 'remember')

/** Waits until all nodes have moved so often, and returns what each node says of the session meanwhile and afterwards. */
async function useThroughMove(moves: number): Promise<readonly number[]> {
  const remembered = new Set<number>()
  await until(async () => {
    for (const { address } of nodes)
      remembered.add((await ideState(user.at(address), session)).remembered)
    const counts = nodes.map(
      (node) => node.log().filter(({ msg }) => msg === 'the database has a new primary').length,
    )
    return counts.every((count) => count === moves)
  })
  for (const { address } of nodes) await until(async () => (await fetch(`${address}/ready`)).ok)
  await user.start('jupyterlab')
  return [...remembered]
}

await t.test('sessions stay reachable through a switchover, and new ones start', async (t) => {
  const { name } = await settledLeader()
  const candidate = name === 'db1' ? 'db2' : 'db1'
  const [switched, remembered] = await Promise.all([
    patronictl('switchover', '--leader', name, '--candidate', candidate, '--force'),
    useThroughMove(1),
  ])
  t.match(switched.stdout, `Successfully switched over to "${candidate}"`)
  t.strictSame(remembered, [1])
})

await t.test('sessions stay reachable if the leader dies, and new ones start', async (t) => {
  const { name } = await settledLeader()
  patronis.get(name)?.kill('SIGKILL')
  process.kill(
    Number.parseInt(await readFile(join(directory, name, 'postmaster.pid'), 'utf8'), 10),
    'SIGKILL',
  )
  t.strictSame(await useThroughMove(2), [1])
  t.equal((await user.session(session.id)).state, 'Active')
})
