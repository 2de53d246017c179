import { createLocalJWKSet, decodeProtectedHeader, jwtVerify } from 'jose'
import t from 'tap'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { SealedText } from '../../src/auth/sealed-text.ts'
import { loadConfig } from '../../src/config/load.ts'
import { claimsOf, trustPolicy } from '../../src/credentials/issuer/issuer.ts'
import { SigningKeys } from '../../src/credentials/issuer/signing-keys.ts'
import { ticketTimes } from '../../src/credentials/kerberos/ticket-times.ts'
import {
  keptStore,
  signingKeyStore,
} from '../../src/database/stores/credentials/credential-stores.ts'
import { PostgresUserChanges } from '../../src/database/stores/users/user-changes.ts'
import { PostgresUserStore } from '../../src/database/stores/users/user-store.ts'
import { sharedAudience } from '../../src/monitoring/doctor/users/credentials.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { fc } from '../fixtures/properties.ts'

const database = await sharedDatabase(t)
const configOf = (...settings: string[]) => loadConfig({ settings, dataDirectory: '/nowhere' })

function keysOf(fill: number, isUsed = true) {
  const clusterKey = new ClusterKey(Buffer.alloc(32, fill))
  const store = signingKeyStore(database, clusterKey.fingerprint)
  return new SigningKeys({ store, seal: new SealedText({ clusterKey }), isUsed: () => isUsed })
}

t.test(
  'a new key is published before it signs, and an old one until its tokens have ended',
  async (t) => {
    t.strictSame(await keysOf(1, false).published(), [], 'a site without credentials has no key')
    const keys = keysOf(1)
    const accepts = async (token: string, by = keys) =>
      jwtVerify(token, createLocalJWKSet({ keys: [...(await by.published())] })).then(
        Boolean,
        () => false,
      )
    const ago = (time: string) =>
      database
        .query(`update atelier.signing_keys set signs_from = signs_from - $1::interval`, [time])
        .then(() => keys.run())
    const first = await keys.sign({})
    await keys.rotate(3600)
    const published = await keys.published()
    t.strictSame(
      published.map((key) => Object.keys(key).join()),
      Array(2).fill('kty,use,alg,kid,n,e'),
    )
    t.equal(await keys.sign({}), first)
    await ago('2 hours')
    const second = await keys.sign({})
    t.equal(decodeProtectedHeader(second).kid, published[1]?.kid)
    t.strictSame([await accepts(first), await accepts(second, keysOf(1))], [true, true])
    await ago('2 hours')
    t.strictSame([await accepts(first), await accepts(second)], [false, true])
    await keys.rotate(0)
    t.notOk(await accepts(second), 'a leaked key ends at once')
    t.notOk(
      await accepts(await keys.sign({}), keysOf(2)),
      'and so does the key of a leaked cluster key',
    )
  },
)

t.test('subject and connections follow a rename, and never pass to another person', async (t) => {
  const [users, changes] = [
    new PostgresUserStore({ database }),
    new PostgresUserChanges({ database }),
  ]
  const kept = keptStore(database)
  const connect = (user: string) =>
    kept.put(user, 'forge', { sealed: 'x', renewAt: null, endsAt: null })
  const subjectOf = async (name: string) => (await users.noteUse(name, { uid: 1000 })).publicId
  const subject = await subjectOf('ada')
  await changes.revoke('ada')
  await connect('ada')
  await changes.rename('ada', 'king')
  t.strictSame(
    [await subjectOf('king'), (await kept.find('king', 'forge'))?.sealed],
    [subject, 'x'],
  )
  t.not(await subjectOf('ada'), subject)
  await changes.release('king', 'ada', 'king:former-1')
  t.strictSame(
    await database.query('select from atelier.users where public_id = $1', [subject]),
    [],
  )
  await connect('ada')
  await changes.lock('ada', 'boss', null)
  await connect('ada')
  t.strictSame(await database.query('select from atelier.kept_credentials'), [])
})

t.test('only one node renews a connection at a time', async (t) => {
  const kept = keptStore(database)
  await kept.put('bob', 'forge', { sealed: 'old', renewAt: null, endsAt: null })
  const found = await kept.find('bob', 'forge')
  if (found === undefined) throw new Error('the connection is missing')
  t.strictSame((await Promise.all([kept.hold(found), kept.hold(found)])).filter(Boolean), [true])
  await kept.update(found.id, { ...found, sealed: 'new' })
  t.notOk(await kept.hold(found), 'a node that has read the used token does not renew')
})

t.test("a role of AWS trusts only its own credential's tokens", async (t) => {
  const config = configOf(
    'issuer.url=https://i.example.org/x',
    'credentials.lake={ kind = "aws", role = "arn:aws:iam::12:role/a" }',
  )
  const [lake] = Object.entries(config.credentials)
  if (lake === undefined) throw new Error('the credential is missing')
  const run = {
    kind: 'job',
    id: 'j',
    epoch: 1,
    user: 'ada',
    cluster: null,
    since: new Date(),
  } as const
  const claims = claimsOf(config, lake, { run, subject: 's', groups: [] })
  t.match(claims, { iss: 'https://i.example.org/x', aud: 'sts.amazonaws.com', sub: 's', job: 'j' })
  t.equal(Number(claims.exp) - Number(claims.iat), 3600)
  const policy = JSON.stringify(trustPolicy(String(claims.iss), lake))
  t.match(policy, '"arn:aws:iam::12:oidc-provider/i.example.org/x"')
  t.match(policy, `"i.example.org/x:amr":"${String(claims['amr'])}"`)
})

t.test('mistakes in the configuration are named', async (t) => {
  t.throws(
    () => configOf('credentials.a={ kind = "gitea", client_id = "c", client_secret = "s" }'),
    /credentials\.a\.url.*is missing/,
  )
  t.throws(
    () => configOf('credentials.a={ kind = "token", audience = "x" }'),
    /public_url.*issuer\.url/,
  )
  const table = { kind: 'token', audience: 'x' } as const
  t.match(sharedAudience({ credentials: { a: table, b: { ...table, groups: ['g'] } } }), {
    result: 'warning',
  })
  t.equal(sharedAudience({ credentials: { a: table, b: table } }), undefined)
})

t.test('rubbish is no Kerberos ticket', async (t) => {
  const isRefused = (bytes: Uint8Array) =>
    ticketTimes(Buffer.from([5, 4, 0, 0, ...bytes])) === undefined
  await t.resolves(fc.assert(fc.property(fc.uint8Array({ maxLength: 200 }), isRefused)))
})

t.test('the doctor refuses two roles of MinIO with one audience', async (t) => {
  const tables = (role: string, url?: string) => ({
    credentials: {
      a: { kind: 'aws' as const, role, url, groups: ['a'] },
      b: { kind: 'aws' as const, role, url, groups: ['b'] },
    },
  })
  t.match(JSON.stringify(sharedAudience(tables('arn:minio:iam:::role/a'))), /failed.*own audience/)
  t.equal(sharedAudience(tables('arn:aws:iam::1:role/a')), undefined)
  t.equal(sharedAudience(tables('arn:aws:iam::role/a', 'https://s3.example.com')), undefined)
})
