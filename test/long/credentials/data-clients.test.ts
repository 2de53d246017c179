// Follows the manual's page on SeaweedFS. This process has only a loopback interface, so no client can reach a cloud.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { decodeJwt } from 'jose'
import { parse } from 'smol-toml'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { SEAWEEDFS_BIN, startSeaweedfs } from '../../fixtures/credentials/seaweedfs.ts'
import { BIN, freePort, runJob, writeScript } from '../../fixtures/credentials/services.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { blocksOf } from './manual-blocks.ts'

if (Object.keys(networkInterfaces()).join() !== 'lo')
  throw new Error('this test must have no network')

const CLIENTS = join(TEST_CACHE, 'data-clients')
const analysts = `analysts-${process.pid}`
const ada = await makeAccount(t, { groups: [analysts] })
const front = await tcpRelay(t, { to: { port: 1 } })
const storePort = await freePort()
const store = `127.0.0.1:${storePort}`
const OURS = {
  'https://workbench.example.com': `http://127.0.0.1:${front.port}`,
  'https://s3.example.com': `http://${store}`,
  's3.example.com': store,
  'USE_SSL true': 'USE_SSL false',
  analysts,
}
const [step, example] = [
  blocksOf('administrators/seaweedfs.md', OURS),
  blocksOf('users/data.md', OURS),
]

/** A stand-in for a workspace of Databricks. Its token is the address of the user whose token it got. */
const workspace = createServer((request, response) => {
  void request.toArray().then((chunks) => {
    const token = new URLSearchParams(chunks.join('')).get('subject_token')
    const url = `http://${request.headers.host}/oidc`
    const answer = token
      ? { access_token: decodeJwt(token)['email'], token_type: 'Bearer', expires_in: 3600 }
      : { oidc_endpoint: url, authorization_endpoint: url, token_endpoint: url }
    response.setHeader('content-type', 'application/json').end(JSON.stringify(answer))
  })
}).listen(0, '127.0.0.1')
await once(workspace, 'listening')
t.teardown(() => workspace.close().closeAllConnections())
const url = `http://127.0.0.1:${(workspace.address() as AddressInfo).port}`

const settings = parse(step('[credentials.lake]')) as Record<string, Record<string, object>>
const lake = settings['credentials']?.['lake']
const credentials = {
  lake,
  other: { ...lake, audience: 'other', automatic: false },
  second: { ...lake, automatic: false },
  bricks: {
    kind: 'databricks',
    url,
    audience: 'bricks',
    email_domain: 'example.org',
  },
}
const cluster = await startTestCluster(t, {
  nodes: 1,
  account: ada.name,
  settings: { ...settings, credentials },
})
const [node] = cluster.nodes as [TestNode]
front.leadTo({ port: Number(new URL(node.address).port) })
const user = await cluster.signIn({ ...node, address: `http://127.0.0.1:${front.port}` })

const folder = await dataDirectory(t)
const env = { HOME: folder, PATH: `${SEAWEEDFS_BIN}:/usr/bin:/bin` }
const administer = (script: string) => execa('sh', ['-ec', script], { env, cwd: folder })
await administer(step('iam.json'))
const { master } = await startSeaweedfs(t, folder, storePort)
const createBucket = step('s3.bucket.create').replace('localhost:9333', master)
await administer(createBucket)
await administer(createBucket.replace('lab', 'closed'))

const environment = { AWS_EC2_METADATA_DISABLED: 'true' }
const shell = (text: string) =>
  runJob(user, {
    script: writeScript(ada.home, 'job.sh', `PATH=$PATH:${CLIENTS}/bin\n${text}`),
    environment,
  })
const python = (code: string, before = '') =>
  shell(`${before} ${CLIENTS}/bin/python - <<'END'\n${code}\nEND`)
const MORE = `PYTHONPATH=${CLIENTS}/more`

await t.test('unchanged clients read and write', async (t) => {
  t.equal(await python(example('pandas')), '42\n', 'pandas')
  const others = `import boto3, pandas, polars, pyarrow.parquet
boto3.client("s3").put_object(Bucket="lab", Key="t.csv", Body="a\\n42\\n")
table = "s3://lab/t.parquet"
print(pandas.read_csv("s3://lab/t.csv").a[0], polars.read_parquet(table).item(), pyarrow.parquet.read_table(table)[0][0])`
  t.equal(await python(others), '42 42 42\n', 'boto3, s3fs, polars and pyarrow')
  const duckdb = `import duckdb, glob
for file in sorted(glob.glob("${CLIENTS}/more/**/*.duckdb_extension", recursive=True), reverse=True): duckdb.load_extension(file)
print(duckdb.sql("""${example('CREATE SECRET')}""").fetchone()[0])`
  t.equal(await python(duckdb, MORE), '42\n', 'DuckDB')
  t.equal(
    await shell(
      `TZ=UTC ${CLIENTS}/bin/Rscript -e 'writeLines(format(arrow::read_parquet("s3://lab/t.parquet")$a))'`,
    ),
    '42\n',
    'R',
  )
  t.equal(
    await shell('rclone -q cat --s3-provider SeaweedFS --s3-env-auth :s3:lab/t.csv'),
    'a\n42\n',
    'rclone',
  )
  t.equal(await shell(`${BIN}/aws s3 cp s3://lab/t.csv -`), 'a\n42\n', 'aws')
})

await t.test('a large file travels in parts, and can be listed and deleted', async (t) => {
  const aws = `${BIN}/aws s3`
  const script = `set -e; head -c 20M /dev/urandom >large; ${aws} cp --only-show-errors large s3://lab/large
    ${aws} cp s3://lab/large - | cmp - large; ${aws} ls lab/large; ${aws} rm --only-show-errors s3://lab/large; echo done`
  t.match(await shell(script), /^[\d :-]+ 20971520 large\ndone\n$/)
})

await t.test('only this credential opens the role, and only for its bucket', async (t) => {
  for (const name of ['other', 'second'])
    t.match(await shell(`AWS_PROFILE=${name} ${BIN}/aws s3 ls lab`), `refused the token of ${name}`)
  t.match(await shell(`${BIN}/aws s3 ls closed`), 'AccessDenied')
  for (const method of ['GET', 'PUT'])
    t.equal((await fetch(`http://${store}/lab/t.csv`, { method })).status, 403, method)
})

await t.test("a program's own choice wins", async (t) => {
  const own = `printf '[mine]\\naws_access_key_id=own\\naws_secret_access_key=b\\n' >keys; AWS_SHARED_CREDENTIALS_FILE=keys AWS_PROFILE=mine`
  t.equal(
    await python('import boto3; print(boto3.Session().get_credentials().access_key)', own),
    'own\n',
  )
  const bricks = `from databricks.sdk.core import Config
for config in Config(), Config(host="${url}", token="mine"): print(config.authenticate()["Authorization"])`
  t.equal(await python(bricks, MORE), `Bearer ${ada.name}@example.org\nBearer mine\n`)
})

await t.test('a user adds the profile to her own file', async (t) => {
  await shell(`mkdir -p ~/.aws; ${example('lake.profile')} echo`)
  t.equal(
    await shell(`echo "$AWS_CONFIG_FILE"; AWS_PROFILE=lake ${BIN}/aws s3 cp s3://lab/t.csv -`),
    '\na\n42\n',
  )
})
