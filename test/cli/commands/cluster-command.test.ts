import t from 'tap'
import { readClusterKey } from '../../../src/auth/cluster-key.ts'
import { SealedText } from '../../../src/auth/sealed-text.ts'
import { PostgresNodeStore } from '../../../src/database/stores/nodes/node-store.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { database, migrated } from '../../fixtures/database.ts'
import { run } from '../fixtures/run.ts'

t.test(
  'cluster reset removes the cluster from the database, unless a node is online',
  async (t) => {
    const server = await database(t)
    const settings = ['--set', `database.url=${server.url}`]
    const reset = (...args: string[]) => run('cluster', 'reset', ...args, ...settings)
    t.match(await reset(), {
      code: 1,
      stdout: '',
      stderr: /run: npm run atelier -- cluster reset --yes/,
    })
    t.match(await reset('--yes'), {
      code: 0,
      stdout: 'The database does not belong to a cluster.\n',
    })

    const store = new PostgresNodeStore({ database: await migrated(t, server) })
    t.match(await reset('--yes'), {
      code: 0,
      stdout: 'The database does not belong to a cluster.\n',
    })
    const own = { keyFingerprint: 'aaaa', protocol: 1 }
    const { id } = await store.cluster(own)
    const node = {
      name: 'node-1',
      installation: 'here',
      bootId: 'boot',
      url: 'http://127.0.0.1:1',
      gossipAddress: null,
      version: '1.0.0',
    }
    await store.register({ ...node, lease: 60_000 })
    t.match(await reset('--yes'), {
      code: 1,
      stderr: 'atelier: These nodes are online: node-1. Stop all nodes first.\n',
    })
    t.equal((await store.cluster(own)).id, id, 'the cluster is unchanged')

    await store.release(node)
    t.match(await reset(), { code: 1, stderr: /--yes/ })
    t.equal((await store.cluster(own)).id, id, 'the cluster is unchanged without --yes')
    const { stdout } = await reset('--yes', '--json')
    t.strictSame(JSON.parse(stdout), { reset: true, revokedTokens: 0 })
    t.not((await store.cluster(own)).id, id)
  },
)

t.test('cluster reset does not create a database', async (t) => {
  const directory = await dataDirectory(t)
  const outcome = await run('cluster', 'reset', '--yes', '--set', `data.directory="${directory}"`)
  t.match(outcome, { code: 1, stderr: /Atelier has not run on/ })
})

t.test('cluster start checks the number of nodes', async (t) => {
  for (const count of ['0', '10', 'x', '1.5', '']) {
    const outcome = await run('cluster', 'start', '--nodes', count)
    t.match(outcome, { code: 2, stderr: /Use a number from 1 to 9\. See: / }, count)
  }
})

t.test('cluster reset ends API tokens with a new key, and keeps refresh tokens', async (t) => {
  const server = await database(t)
  const [db, folder] = [await migrated(t, server), await dataDirectory(t)]
  const keyIn = (name: string) => readClusterKey(`${folder}/${name}`, 'atelier')
  const reset = async (key: string, ...args: string[]) => {
    const own = { keyFingerprint: keyIn('old').fingerprint, protocol: 1 }
    await new PostgresNodeStore({ database: db }).cluster(own)
    const settings = [`database.url=${server.url}`, `cluster.key_file="${folder}/${key}"`]
    return run('cluster', 'reset', '--yes', ...args, ...settings.flatMap((each) => ['--set', each]))
  }
  const sealedWith = (name: string) => new SealedText({ clusterKey: keyIn(name) })
  await db.query(
    `with token as (insert into atelier.api_tokens (id, user_name, name, scopes, token_hash) values ('1', 'ann', '', '{read}', ''))
     insert into atelier.users (user_name, refresh_token) values ('ann', $1)`,
    [await sealedWith('old').seal('refresh')],
  )
  for (const name of ['new', 'other']) keyIn(name)
  t.match(await reset('old'), { code: 0, stdout: /API tokens stay valid/ })
  t.match(await reset('old', '--old-key-file', `${folder}/old`), {
    code: 1,
    stderr: /Install the new key first/,
  })
  t.match(await reset('new', '--old-key-file', `${folder}/other`), {
    code: 1,
    stderr: /does not contain the key of this cluster/,
  })
  t.match(await reset('new', '--old-key-file', `${folder}/old`), {
    code: 0,
    stdout: /Revoked: 1 API token\./,
  })
  t.strictSame(await db.query('select from atelier.api_tokens'), [])
  const [row] = await db.query<{ refresh_token: string }>('select refresh_token from atelier.users')
  t.equal(await sealedWith('new').open(row?.refresh_token ?? ''), 'refresh')
})
