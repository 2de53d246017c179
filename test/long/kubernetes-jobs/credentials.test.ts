import t from 'tap'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import {
  freePort,
  LAKE_ROLE,
  lakeVariables,
  PREFIX,
  readLake,
  runJob,
  startLake,
} from '../../fixtures/credentials/services.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { until } from '../../fixtures/until.ts'

/** The address at which pods reach this machine; see test/fixtures/kubernetes/up.sh. */
const host = '10.97.0.1'

t.test("a job in a pod reads its user's data with a renewed token", async (t) => {
  const volumes = [{ name: 'clients', hostPath: { path: PREFIX } }]
  const volumeMounts = [{ name: 'clients', mountPath: PREFIX, readOnly: true }]
  const patch = { spec: { volumes, containers: [{ name: 'job', volumeMounts }] } }
  const { configFile, directory, kubectl } = await kubernetesNamespace(t, { patch })
  const [port, front] = [await freePort(), await tcpRelay(t, { host, to: { port: 1 } })]
  const lake = await tcpRelay(t, { host, to: { port } })
  const issuer = `http://${host}:${front.port}/credentials`
  const cluster = await startTestCluster(t, {
    nodes: 1,
    settings: {
      launcher: { clusters: { pods: { type: 'kubernetes', config_file: configFile } } },
      routing: { internal_url: `http://${host}:${front.port}` },
      credentials: { lake: { kind: 'aws', role: LAKE_ROLE, audience: 'lake', variables: true } },
      issuer: { url: issuer, token_seconds: 60 },
    },
  })
  const [node] = cluster.nodes as [TestNode]
  front.leadTo({ port: Number(new URL(node.address).port) })
  const user = await cluster.signIn(node)
  const { own } = await until(
    async () =>
      (await cluster.db.query<{ own: string }>('select public_id as own from atelier.users'))[0],
  )
  await startLake(t, port, issuer, { [own]: 'mine', other: 'of a colleague' })
  const script = await (
    await JobScripts.in(directory)
  ).write(
    'read.sh',
    `set -e; first=$(cat "$AWS_WEB_IDENTITY_TOKEN_FILE"); while [ "$(cat "$AWS_WEB_IDENTITY_TOKEN_FILE")" = "$first" ]; do sleep 1; done; set +e
    ${readLake(own, 'other')}`,
  )
  const environment = { ...lakeVariables(port), AWS_ENDPOINT_URL: `http://${host}:${lake.port}` }
  const output = runJob(user, { script, cluster: 'pods', environment })
  const pods = await until(async () => {
    const text = await kubectl('get', 'pods,jobs', '--output=json')
    return text.includes('read.sh') && text
  })
  // Signed tokens begin like this.
  t.notMatch(pods, /atl_run|eyJhbGciOiJSUzI1Ni/)
  t.equal(await output, 'mine\ndenied\n')
})
