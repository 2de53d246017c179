import t from 'tap'
import { until } from '../../fixtures/until.ts'
import { Release } from './chart-release.ts'

/** Release 0.4.0, whose chart has a mutable Secret. */
const EARLIER_CHART = 'ec384507'
const UNSTORED = { size: '' }
const VALUES = {
  replicas: 1,
  image: { repository: 'localhost/atelier-test/atelier', tag: '1', pullPolicy: 'Never' },
  homes: UNSTORED,
  jobOutput: UNSTORED,
  postgres: UNSTORED,
}

const keysOf = (release: Release) => release.value('secret/atelier-keys', '{.data}')

t.test('a tool that only renders the chart cannot replace its keys', async (t) => {
  const release = await Release.create(t)
  await release.applyRendered(VALUES)
  await release.kubectl('rollout', 'status', 'statefulset/atelier')
  const [keys, user] = [await keysOf(release), await release.signIn()]

  await t.rejects(release.applyRendered(VALUES), /"atelier-keys" is invalid.*immutable/)
  t.equal(await keysOf(release), keys)
  await release.kubectl('delete', 'pod', 'atelier-0')
  await release.kubectl('rollout', 'status', 'statefulset/atelier')
  await until(async () => (await user.fetch('/api/v1/sessions').catch(() => undefined))?.ok)

  const existing = { existingSecret: 'atelier-keys' }
  await release.applyRendered({
    ...VALUES,
    clusterKey: existing,
    postgres: { ...UNSTORED, ...existing },
  })
  t.equal(await keysOf(release), keys, 'the values of the manual make the sync succeed')
})

t.test(
  'a release of the earlier chart keeps its keys through an upgrade and a rollback',
  async (t) => {
    const release = await Release.create(t)
    await release.install(VALUES, await release.chartOf(EARLIER_CHART))
    const urlOf = () => release.value('secret/atelier', '{.data.database-url}')
    const before = [await keysOf(release), await urlOf()]

    t.match(await release.install(VALUES), 'patch secret atelier-keys')
    t.strictSame([await keysOf(release), await urlOf()], before)
    await release.helm('rollback', 'atelier')
    t.strictSame([await keysOf(release), await urlOf()], before)

    await release.kubectl('patch', 'secret', 'atelier-keys', '--patch', '{"immutable":true}')
    t.notMatch(await release.install(VALUES), 'patch secret')
    t.strictSame([await keysOf(release), await urlOf()], before)
  },
)

t.test("a new password in an operator's Secret reaches the running node", async (t) => {
  const release = await Release.create(t)
  const uriWith = (password: string) => ({ uri: `postgresql://app:${password}@db:5432/app` })
  const metadata = { name: 'db', labels: { app: 'db' } }
  const env = Object.entries({
    POSTGRES_USER: 'app',
    POSTGRES_PASSWORD: 'first',
    PGDATA: '/tmp/data',
  })
  const postgres = {
    name: 'postgres',
    image: 'docker.io/library/postgres:17',
    env: env.map(([name, value]) => ({ name, value })),
  }
  // As an operator does, the test owns the Secret.
  await release.create({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: uriWith('first') })
  await release.install({
    ...VALUES,
    externalDatabase: { existingSecret: 'db', existingSecretKey: 'uri' },
    extraObjects: [
      { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [postgres] } },
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata,
        spec: { selector: metadata.labels, ports: [{ port: 5432 }] },
      },
    ],
  })
  const user = await release.signIn()
  const sql = (text: string) =>
    release.kubectl('exec', 'db', '--', 'psql', '-U', 'app', '-Atc', text)
  const others = "from pg_stat_activity where datname = 'app' and pid <> pg_backend_pid()"

  await sql("alter role app password 'second'")
  await release.kubectl(
    'patch',
    'secret',
    'db',
    '--patch',
    JSON.stringify({ stringData: uriWith('second') }),
  )
  await sql(`select pg_terminate_backend(pid) ${others}`)
  const token = { name: 'after', scopes: ['read'], expiresInDays: 1 }
  await until(async () => (await user.request('POST', '/api/v1/tokens', token)).status === 201)
  t.equal(
    await release.value('pod/atelier-0', '{.status.containerStatuses[*].restartCount}'),
    '0 0',
  )
})
