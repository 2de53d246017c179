import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { decodeJwt, decodeProtectedHeader } from 'jose'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import {
  freePort,
  LAKE_ROLE,
  lakeVariables,
  outputOf,
  PREFIX,
  readLake,
  writeScript,
  runJob,
  startLake,
} from '../../fixtures/credentials/services.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { until } from '../../fixtures/until.ts'
import { startSlurm } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { slurmTarget } from '../slurm/slurm-target.ts'

t.test('unchanged clients of AWS read a real SeaweedFS as their user', async (t) => {
  const place = await dataDirectory(t)
  const scripts = await JobScripts.in(place)
  const analysts = `analysts-${process.pid}`
  const ada = await makeAccount(t, { groups: [analysts] })
  const [bob, cyd] = [await makeAccount(t, { groups: [analysts] }), await makeAccount(t)]
  const port = await freePort()
  const environment = lakeVariables(port)
  const exports = Object.entries(environment).map(([name, value]) => `export ${name}=${value}\n`)
  writeFileSync(join(ada.home, '.bash_profile'), exports.join(''))
  const front = await tcpRelay(t, { to: { port: 1 } })
  const issuer = `http://127.0.0.1:${front.port}/credentials`
  const slurm = await startSlurm(t)
  await slurm.separateTmp()
  const lake = {
    kind: 'aws',
    role: LAKE_ROLE,
    audience: 'lake',
    groups: [analysts],
    variables: true,
  }
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam' },
      launcher: {
        pam_service: makePamService(t, ...BY_PASSWORD, 'session required pam_unix.so'),
        clusters: { Local: { type: 'local' }, Slurm: (await slurmTarget(t, slurm)).cluster },
      },
      credentials: { lake, other: { ...lake, role: 'arn:aws:iam::1:role/other' } },
      issuer: { url: issuer, token_seconds: 60 },
      log: { level: 'debug' },
    },
  })
  const [one, two] = cluster.nodes as [TestNode, TestNode]
  front.leadTo({ port: Number(new URL(two.address).port) })
  const atelier = (...args: string[]) => {
    const where = [
      '--config',
      join(two.directory, 'atelier.toml'),
      '--set',
      `server.port=${new URL(two.address).port}`,
    ]
    return execa(process.execPath, [BUILT_PROGRAM, ...args, ...where], {
      extendEnv: false,
      reject: false,
    })
  }
  const user = await signInByPassword(two.address, ada)
  const [colleague, stranger] = [
    await signInByPassword(two.address, bob),
    await signInByPassword(two.address, cyd),
  ]
  const subjectOf = async (name: string): Promise<string> =>
    JSON.parse((await atelier('user', 'show', name, '--json')).stdout).tokenSubject
  const [own, others] = [await subjectOf(ada.name), await subjectOf(bob.name)]
  await startLake(t, port, issuer, { [own]: 'of ada', [others]: 'of bob' })
  const script = writeScript(scripts.directory, 'read.sh', readLake(own, others))

  await t.test('in jobs, with R, on Slurm and by a schedule', async (t) => {
    t.equal(await runJob(colleague, { script, environment }), 'denied\nof bob\n')
    t.equal(await runJob(user, { script, cluster: 'Slurm' }), 'of ada\ndenied\n')
    t.notMatch(await slurm.run('scontrol', 'show', 'jobs'), /atl_run|eyJ/)

    // Debian and conda-forge lack paws, the client for R that can use another address than that of AWS.
    const inR = join(scripts.directory, 'read.R')
    writeFileSync(inR, `invisible(system2("sh", "${script}"))`)
    t.equal(await runJob(user, { script: inR }), 'of ada\ndenied\n')

    const schedule = { cron: '* * * * *', timeZone: 'UTC', request: { script } }
    const { body } = await user.request<{ id: string }>('POST', '/api/v1/schedules', schedule)
    const { id } = await until(async () => {
      const { items } = (await user.request<{ items: JobJson[] }>('GET', '/api/v1/jobs')).body
      return items.find((job) => job.schedule === body.id)
    })
    await user.request('DELETE', `/api/v1/schedules/${body.id}`)
    t.equal(await outputOf(user, id), 'of ada\ndenied\n')
  })

  await t.test("groups, the user's choice and the user's own settings decide", async (t) => {
    const role = writeScript(
      scripts.directory,
      'role.sh',
      'echo "[${AWS_ROLE_ARN:-}]"; env | grep -c atl_run; echo "$ATELIER_CREDENTIAL_DIR"',
    )
    t.equal(await runJob(stranger, { script: role }), '[]\n0\n\n')
    const chosen = await runJob(colleague, {
      script: role,
      environment: { ATELIER_CREDENTIAL: 'other' },
    })
    const [, folder = ''] = /^\[arn:aws:iam::1:role\/other]\n0\n(\/.*)\n$/.exec(chosen) ?? []
    t.ok(folder, chosen)
    await until(() => !existsSync(folder))
    await runAs(bob, [
      'sh',
      '-c',
      'cd "$0"; mkdir -p .aws; printf "[default]\\r\\naws_access_key_id = x\\r\\n" > .aws/credentials',
      bob.home,
    ])
    t.match(await runJob(colleague, { script: role }), /^\[]\n/)
  })

  await t.test(
    'in a notebook, across an expiry, a new key, a killed node and an outage',
    async (t) => {
      await atelier('node', 'drain', two.name)
      const session = await user.start('jupyterlab')
      t.equal(session.node, one.name)
      const kernel = await startKernel(user, session.url)
      const file = (
        await kernel.run('import os; print(os.environ["AWS_WEB_IDENTITY_TOKEN_FILE"])')
      ).trim()
      const read = `import boto3; print(boto3.client("s3").get_object(Bucket="lab", Key="${own}/data")["Body"].read())`
      const inNotebook = () =>
        kernel.run(
          `import sys; sys.path.append("${PREFIX}/lib/python3.12/site-packages")\n${read}; boto3.DEFAULT_SESSION = None`,
        )
      const token = () => readFileSync(file, 'utf8')
      const renewed = (old = token()) => until(() => token() !== old)
      const first = token()
      t.match(decodeJwt(first), {
        iss: issuer,
        sub: own,
        preferred_username: ada.name,
        session: session.id,
      })
      t.ok((decodeJwt(first)['groups'] as string[]).includes(analysts))
      t.strictSame([statSync(file).mode & 0o777, file.startsWith(ada.home)], [0o600, false])
      t.equal(await inNotebook(), "b'of ada'\n")
      t.match(
        await kernel.run('!atelier credential token lake | cut -c1-3; atelier credential token x'),
        /eyJ[^]*no credential/,
      )

      t.match(await atelier('credential', 'rotate-key', '--after', '0.25m'), { exitCode: 0 })
      await until(async () => {
        const before = decodeProtectedHeader(token()).kid
        if ((await inNotebook()) !== "b'of ada'\n") t.fail('a request failed during the rotation')
        return before !== decodeProtectedHeader(first).kid
      })
      t.match((await atelier('doctor', '--only', 'credentials')).stdout, /has the current keys/)
      await atelier('credential', 'documents', join(place, 'public'))
      const exported = readFileSync(join(place, 'public/keys.json'), 'utf8')
      for (const each of [first, token()]) t.match(exported, `"${decodeProtectedHeader(each).kid}"`)

      await one.kill()
      two.database.cut()
      await renewed()
      await renewed()
      two.database.heal()
      await one.start()
      await until(() => Date.now() > Number(decodeJwt(first).exp) * 1000)
      await until(
        async () => (await user.request('GET', `${session.url}api/status`)).status === 200,
      )
      t.equal(await inNotebook(), "b'of ada'\n")

      await atelier('user', 'lock', ada.name)
      await until(() => !existsSync(file))
      t.match(
        (await atelier('audit', 'list', '--action', 'credential')).stdout,
        /credential.issued/,
      )
      t.match(
        (await atelier('audit', 'list', '--action', 'admin.request')).stdout,
        /operation=rotateSigningKey/,
      )
      t.strictSame(await leaksOf(cluster, [first, 'atl_run.']), [])
    },
  )
})
