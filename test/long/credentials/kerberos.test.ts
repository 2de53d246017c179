import { appendFileSync, chownSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { CredentialJson } from '../../../src/api/credentials/credentials.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import {
  BIN,
  freePort,
  outputOf,
  PREFIX,
  writeScript,
  runJob,
  serve,
} from '../../fixtures/credentials/services.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { until } from '../../fixtures/until.ts'

const PASSWORD = 'kerberos-password'
const TICKET_SECONDS = 90

t.test('the ticket of a sign-in reaches a real Postgres from jobs on any node', async (t) => {
  const folder = await dataDirectory(t)
  const scripts = await JobScripts.in(folder)
  const [ada, bob, postgres] = [await makeAccount(t), await makeAccount(t), await makeAccount(t)]
  const [kdc, port] = [await freePort(), await freePort()]
  writeFileSync(
    join(folder, 'krb5.conf'),
    `[libdefaults]\ndefault_realm = LAB.TEST\ndns_lookup_kdc = false\ndns_canonicalize_hostname = false\nrdns = false
ticket_lifetime = ${TICKET_SECONDS}s\nrenew_lifetime = 1h\nclockskew = 5
[kdcdefaults]\nkdc_listen = 127.0.0.1:${kdc}\nkdc_tcp_listen = 127.0.0.1:${kdc}
[realms]\nLAB.TEST = {\nkdc = 127.0.0.1:${kdc}\ndatabase_name = ${folder}/db\nkey_stash_file = ${folder}/stash\nmax_renewable_life = 7d\n}\n`,
  )
  // The runner gives this test its own mounts.
  await execa('mount', ['--bind', join(folder, 'krb5.conf'), '/etc/krb5.conf'])
  const env = { KRB5_CONFIG: '/etc/krb5.conf', KRB5_KDC_PROFILE: '/etc/krb5.conf' }
  const [data, keytab] = [join(postgres.home, 'data'), join(postgres.home, 'keytab')]
  await execa(join(PREFIX, 'sbin/kdb5_util'), ['create', '-s', '-P', 'master'], { env })
  const input = `addprinc -pw ${PASSWORD} ${ada.name}\naddprinc -randkey postgres/localhost\nktadd -k ${keytab} postgres/localhost\n`
  await execa(join(PREFIX, 'sbin/kadmin.local'), { env, input })
  chownSync(keytab, postgres.uid, postgres.gid)
  serve(t, join(PREFIX, 'sbin/krb5kdc'), ['-n'], { env })

  const asPostgres = { uid: postgres.uid, gid: postgres.gid, cwd: postgres.home, env }
  await execa(join(BIN, 'initdb'), ['-N', '-U', 'postgres', data], asPostgres)
  writeFileSync(join(data, 'pg_hba.conf'), 'host all all all gss include_realm=0\n')
  appendFileSync(
    join(data, 'postgresql.conf'),
    `port = ${port}\nkrb_server_keyfile = '${keytab}'\nunix_socket_directories = ''\n`,
  )
  const roles = `create role "${ada.name}" login;\ncreate role "${bob.name}" login;\n`
  await execa(join(BIN, 'postgres'), ['--single', '-D', data, 'postgres'], {
    ...asPostgres,
    input: roles,
  })
  serve(t, join(BIN, 'postgres'), ['-D', data], asPostgres)

  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam' },
      launcher: {
        pam_service: makePamService(
          t,
          `auth sufficient ${TEST_CACHE}/pam-krb5/pam_krb5.so minimum_uid=1000`,
          'auth required pam_unix.so try_first_pass nodelay',
          'account required pam_unix.so',
          'session required pam_unix.so',
        ),
      },
      credentials: { lab: { kind: 'kerberos' } },
      issuer: { token_seconds: 30 },
      log: { level: 'debug' },
    },
  })
  const [one, two] = cluster.nodes as [TestNode, TestNode]
  const user = (await signInByPassword(one.address, { ...ada, password: PASSWORD })).at(two.address)
  const signedInAt = Date.now()
  await one.kill()
  const colleague = await signInByPassword(two.address, bob)
  const query = (role: string) =>
    `${BIN}/psql -Atc 'select current_user' 'host=localhost hostaddr=127.0.0.1 port=${port} dbname=postgres user=${role}' 2>/dev/null || echo denied`
  const script = writeScript(
    scripts.directory,
    'query.sh',
    `${query(ada.name)}\n${query(bob.name)}`,
  )
  await until(async () => {
    const { items } = (await user.request<{ items: { state: string }[] }>('GET', '/api/v1/nodes'))
      .body
    return items?.some(({ state }) => state === 'failed' || state === 'lost') ?? true
  })
  t.equal(await runJob(user, { script }), `${ada.name}\ndenied\n`)
  t.equal(
    await runJob(colleague, { script }),
    'denied\ndenied\n',
    'a local password gives no ticket',
  )

  const long = await scripts.write(
    'long.sh',
    `until [ -e long.sh.go ]; do sleep 1; done\n${query(ada.name)}`,
  )
  const { id } = await submit(user, { script: long })
  await untilJob(user, id, { state: 'Running' })
  await until(() => Date.now() > signedInAt + (TICKET_SECONDS + 10) * 1000)
  await scripts.release(long)
  t.equal(await outputOf(user, id), `${ada.name}\n`, 'a running job gets the renewed ticket')

  const [ticket] = (await user.request<{ items: CredentialJson[] }>('GET', '/api/v1/credentials'))
    .body.items
  t.equal(
    Math.round((Date.parse(ticket?.endsAt ?? '') - signedInAt) / 600_000),
    6,
    'its last end is known',
  )
  t.strictSame(await leaksOf(cluster, [PASSWORD, 'BQQA']), [])
})
