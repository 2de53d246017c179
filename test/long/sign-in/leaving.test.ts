import { readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { UserDetailsJson, UserJson } from '../../../src/api/users/user-json.ts'
import { ClusterKey } from '../../../src/auth/cluster-key.ts'
import { SessionTokens } from '../../../src/auth/credentials.ts'
import { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, replaceAccount } from '../../fixtures/identity/accounts.ts'
import { post } from '../../fixtures/identity/sign-in.ts'
import {
  newToken,
  openAt,
  statusEverywhere,
  untilStatus,
} from '../../fixtures/identity/user-access.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { until } from '../../fixtures/until.ts'

const SECRET = 'the-secret-of-the-proxy'

t.test('administrators end access, and a name stays with its account', async (t) => {
  const place = await dataDirectory(t)
  const scripts = await JobScripts.in(place)
  const admins = `admins-${process.pid}`
  const [boss, ada, bob] = [
    await makeAccount(t, { groups: [admins] }),
    await makeAccount(t),
    await makeAccount(t),
  ]
  const { nodes, db, keyFile } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      ides: { directory: await placePlainIde(place) },
      auth: {
        method: 'proxied',
        proxied_from: ['127.0.0.1'],
        proxied_secret: SECRET,
        admin_group: admins,
      },
      api: { sign_ins_per_minute: 1000, requests_per_minute: 100_000 },
      limits: { '*': { jobs: 1 } },
    },
  })
  const [one, two] = nodes as [TestNode, TestNode]
  const addresses = [one.address, two.address]
  const attempt = (name: string) =>
    post(one.address, '/api/v1/sign-in/proxied', {
      headers: { 'x-atelier-user': name, 'x-atelier-proxy-secret': SECRET },
    })
  const signIn = async ({ name }: { readonly name: string }) => {
    const { cookie } = await until(async () => {
      const answer = await attempt(name)
      return answer.status === 204 && answer
    })
    return new ApiUser({ address: one.address, cookie })
  }
  let admin = await signIn(boss)
  const details = async (name: string) =>
    (await admin.request<UserDetailsJson>('GET', `/api/v1/users/${encodeURIComponent(name)}`)).body
  const asRoot = (...args: string[]) => {
    const port = `server.port=${new URL(two.address).port}`
    const where = ['--config', join(two.directory, 'atelier.toml'), '--set', port]
    return execa(process.execPath, [BUILT_PROGRAM, ...args, ...where], {
      extendEnv: false,
      reject: false,
    })
  }
  const script = await scripts.write('report.sh', 'true')
  const schedule = (user: ApiUser) =>
    user.request('POST', '/api/v1/schedules', {
      cron: '0 4 29 2 *',
      timeZone: 'UTC',
      request: { script },
    })
  const share = (session: string, users: readonly string[]) =>
    db.query('update atelier.sessions set shared_apps = $2 where id = $1', [
      session,
      JSON.stringify([{ port: 8050, epoch: 1, users }]),
    ])
  const sharedOf = async (session: string) =>
    (await db.query('select shared_apps from atelier.sessions where id = $1', [session]))[0]?.[
      'shared_apps'
    ]

  let user = await signIn(ada)
  const session = await user.start('jupyterlab')

  await t.test('only administrators see the users', async (t) => {
    t.equal((await user.request('GET', '/api/v1/users')).status, 403)
    t.equal((await user.request('PUT', `/api/v1/users/${boss.name}/lock`)).status, 403)
    t.match(await attempt(':root'), { status: 403 }, 'only a link leads to the name for commands')
    const page = (after: string) =>
      admin.request<{ items: UserJson[]; next: string }>(
        'GET',
        `/api/v1/users?limit=1&after=${after}`,
      )
    const first = (await page('')).body
    const second = (await page(first.next)).body
    const names = [...first.items, ...second.items].map(({ name }) => name)
    t.strictSame([names, second.next], [[ada.name, boss.name].toSorted(), null])
    t.match(await details(ada.name), { uid: ada.uid, role: 'user', signedInBy: 'proxied' })
  })

  await t.test('a lock ends everything on every node, and nothing comes back', async (t) => {
    const token = await newToken(user)
    await schedule(user)
    await share(session.id, [bob.name])
    const job = await submit(user, { script: await scripts.held('held.sh', 0) })
    await untilJob(user, job.id, { state: 'Running' })
    const open = await openAt(t, user.at(two.address), session.url)
    await untilStatus(addresses, token, 200)

    const lock = `/api/v1/users/${ada.name}/lock`
    const { body } = await admin.request('PUT', lock, { reason: 'Has left.' })
    await Promise.all(open.ended)
    await untilStatus(addresses, token, 401)
    await untilStatus(addresses, { cookie: user.cookie }, 401)
    t.match(
      body,
      strictly({
        access: 'locked',
        lock: { by: boss.name, reason: 'Has left.' },
        sessions: [{ state: 'Active' }],
        jobs: [{ state: 'Running' }],
        tokens: [],
        schedules: [{ enabled: false }],
      }),
    )
    t.equal(await sharedOf(session.id), null)
    t.match(await attempt(ada.name), { status: 403, message: /has locked this user/ })
    const release = await admin.request('POST', `/api/v1/users/${ada.name}/release`)
    t.match(release, { status: 409, body: { error: { code: 'USER_HAS_WORK' } } })

    await admin.request('PUT', lock, { stopWork: true })
    await until(async () => {
      const { counts } = await details(ada.name)
      return counts.sessions + counts.jobs === 0
    })
    t.equal((await admin.request('DELETE', lock)).status, 200)
    t.strictSame(await statusEverywhere(addresses, token), [401, 401])
    t.strictSame(await statusEverywhere(addresses, { cookie: user.cookie }), [401, 401])
    user = await signIn(ada)
  })

  await t.test('a lock cancels waiting jobs, and revokes the tokens of sessions', async (t) => {
    const account = await makeAccount(t)
    const cyd = await signIn(account)
    const { id } = await cyd.start('jupyterlab')
    const clusterKey = new ClusterKey(Buffer.from(await readFile(keyFile, 'utf8'), 'base64'))
    const tokens = new SessionTokens({
      clusterKey,
      sessionOf: () => undefined,
      isRevoked: () => false,
    })
    const tokenOf = (id: string) => ({
      authorization: `Bearer ${tokens.tokenOf({ id, epoch: 1, user: account.name })}`,
    })
    await untilStatus(addresses, tokenOf(id), 200)
    const runs = await submit(cyd, { script: await scripts.held('first.sh', 0) })
    await untilJob(cyd, runs.id, { state: 'Running' })
    const waits = await submit(cyd, { script })

    const lock = `/api/v1/users/${account.name}/lock`
    await admin.request('PUT', lock, {})
    await admin.request('DELETE', lock)
    await untilStatus(addresses, tokenOf(id), 401)
    const again = await signIn(account)
    t.match(await untilJob(again, waits.id, { state: 'Canceled' }), { reason: /locked its owner/ })
    await untilStatus(addresses, tokenOf((await again.start('jupyterlab')).id), 200)
    t.strictSame(await statusEverywhere(addresses, tokenOf(id)), [401, 401])
    await admin.request('PUT', lock, { stopWork: true })
    await until(async () => {
      const { counts } = await details(account.name)
      return counts.sessions + counts.jobs === 0
    })
  })

  await t.test(
    'an expired account loses access, and one with an old password keeps it',
    async (t) => {
      const [gone, stays] = [await makeAccount(t), await makeAccount(t)]
      const leaver = await signIn(gone)
      const open = await openAt(t, leaver.at(two.address), (await leaver.start('jupyterlab')).url)
      const [token, other] = [await newToken(leaver), await newToken(await signIn(stays))]
      await execa('chage', ['--lastday', '0', stays.name])
      await execa('usermod', ['--lock', '--expiredate', '1', gone.name])
      await untilStatus(addresses, token, 403)
      await Promise.all(open.ended)
      t.match(await attempt(gone.name), { status: 403, message: /account is disabled/ })
      t.strictSame(await statusEverywhere(addresses, other), [200, 200])
      await execa('usermod', ['--expiredate', '', gone.name])
      await untilStatus(addresses, token, 200)
      await admin.request('PUT', `/api/v1/users/${gone.name}/lock`, { stopWork: true })
      await until(async () => (await details(gone.name)).counts.sessions === 0)
    },
  )

  await t.test('a lock refuses mistakes, and can come before the first sign-in', async (t) => {
    t.equal((await admin.request('PUT', `/api/v1/users/${boss.name}/lock`)).status, 400)
    t.equal((await admin.request('PUT', '/api/v1/users/no-such-user/lock')).status, 404)
    t.equal((await asRoot('user', 'lock', bob.name)).stdout, `${bob.name}  locked`)
    await until(async () => (await attempt(bob.name)).status === 403)
    await admin.request('DELETE', `/api/v1/users/${bob.name}/lock`)
  })

  let token = await newToken(user)
  const spare = await newToken(user)
  const others = await (await signIn(bob)).start('jupyterlab')
  await share(others.id, [ada.name, boss.name])

  await t.test('old credentials never reach a new account with the same name', async (t) => {
    const newcomer = await replaceAccount(ada)
    await writeFile(join(newcomer.home, 'private.txt'), '')
    const files = await fetch(`${one.address}/api/v1/files`, { headers: token })
    t.match(await files.json(), { error: { code: 'ACCOUNT_REFUSED' } }, 'not even for a minute')
    t.strictSame(await statusEverywhere([one.address], { cookie: user.cookie }), [401])
    t.match(await attempt(ada.name), { status: 403, message: /earlier account with another uid/ })
    t.match(await details(ada.name), { access: 'other-account', uid: ada.uid })
  })

  await t.test('root lists and revokes the tokens of a refused user', async (t) => {
    const { stdout } = await asRoot('token', 'list', '--user', ada.name, '--json')
    const { items } = JSON.parse(stdout) as { items: { id: string }[] }
    t.equal(items.length, 2)
    t.equal((await asRoot('token', 'revoke', items[1]?.id ?? '', '--user', ada.name)).exitCode, 0)
    await untilStatus(addresses, spare, 401)
  })

  await t.test('the same person continues with another uid, and needs new tokens', async (t) => {
    t.match((await asRoot('user', 'rebind', '--all')).stdout, `${ada.name}  skipped: other-account`)
    admin = await signIn(boss)
    await admin.request('POST', `/api/v1/users/${ada.name}/rebind`)
    await untilStatus(addresses, token, 401)
    user = await signIn(ada)
    token = await newToken(user)
    await until(async () => (await details(ada.name)).uid === ada.uid + 100_000)
    t.equal((await details(ada.name)).counts.schedules, 1)
  })

  await t.test('another person gets the name with nothing, and the data can follow', async (t) => {
    const counts = async (of: ApiUser) => {
      const lists = ['sessions', 'jobs', 'schedules', 'tokens', 'history']
      const answers = await Promise.all(
        lists.map((list) => of.request<{ items: [] }>('GET', `/api/v1/${list}`)),
      )
      return answers.map(({ body }) => body.items.length).join()
    }
    t.equal(await counts(user), '1,1,1,1,2')
    const former = `${ada.name}:former-1`
    const released = await asRoot('user', 'release', ada.name)
    t.match(released.stdout, `belongs to ${former}`)
    t.match(released.stderr, `Warning: The home directory ${ada.home} stays.`)
    await untilStatus(addresses, token, 401)
    await untilStatus(addresses, { cookie: user.cookie }, 401)
    await until(async () =>
      /files of an earlier user/.test((await attempt(ada.name)).message ?? ''),
    )
    await rename(ada.home, join(place, 'earlier-home'))
    await execa('install', ['-d', '-m', '700', '-o', ada.name, ada.home])
    const newcomer = await signIn(ada)
    await until(async () => (await counts(newcomer)) === '0,0,0,0,0')
    t.strictSame(await sharedOf(others.id), [{ port: 8050, epoch: 1, users: [boss.name] }])
    t.match(await details(former), { access: 'former', counts: { schedules: 1 } })
    t.equal((await attempt(former)).status, 403)

    const path = `/api/v1/users/${encodeURIComponent(former)}/release`
    t.equal((await admin.request('POST', path, { dataTo: 'no-such-user' })).status, 400)
    t.equal((await admin.request('POST', path, { dataTo: ada.name })).status, 200)
    await until(async () => (await counts(newcomer)) === '1,1,1,0,2')
  })

  await t.test('nodes bind the names of earlier releases at once', async (t) => {
    await db.query(
      `with added as (insert into atelier.users (user_name, is_inherited) values ('daemon', true), ('gone', true))
       select pg_notify('atelier', json_build_object('kind', 'user', 'id', id)::text) from unnest('{daemon,gone}'::text[]) as id`,
    )
    const bound = await until(async () => {
      const rows = await db.query(
        `select uid::int from atelier.users where user_name in ('daemon', 'gone') and not is_inherited order by user_name`,
      )
      return rows.length === 2 && rows
    })
    t.strictSame(bound, [{ uid: 1 }, { uid: -1 }])
  })

  await t.test('every decision is in the audit log', async (t) => {
    const actions = await until(async () => {
      const { body } = await admin.request<{ items: { action: string; actor: string }[] }>(
        'GET',
        `/api/v1/audit?action=user&user=${ada.name}`,
      )
      return body.items.length >= 5 && body.items.map(({ action, actor }) => `${action} ${actor}`)
    })
    const byBoss = ['locked', 'locked', 'rebound', 'unlocked'].map(
      (what) => `user.${what} ${boss.name}`,
    )
    t.strictSame(actions.toSorted(), [...byBoss, 'user.released :root'].toSorted())
    t.match(
      (await asRoot('user', 'list')).stdout,
      new RegExp(`${boss.name} +administrator +${boss.uid} `),
    )
  })
})
