import { writeFileSync } from 'node:fs'
import { execa } from 'execa'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { GITEA_PASSWORD, startGitea } from '../../fixtures/credentials/gitea.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { until } from '../../fixtures/until.ts'

t.test('members of an organisation sign in at a real Gitea, without OpenID Connect', async (t) => {
  const [ada, bob] = [(await makeAccount(t)).name, (await makeAccount(t)).name]
  const front = await tcpRelay(t, { to: { port: 1 } })
  const site = `http://127.0.0.1:${front.port}`
  const gitea = await startGitea(t, { users: ['owner', ada, bob] })
  const { client_id, client_secret } = await gitea.application(`${site}/sign-in`)
  await gitea.ask('owner', 'POST', 'orgs', { username: 'Lab' })
  const team = await gitea.ask('owner', 'POST', 'orgs/Lab/teams', {
    name: 'Admins',
    units: ['repo.code'],
    permission: 'read',
  })
  await gitea.ask('owner', 'PUT', `teams/${team.id}/members/${ada}`)
  const file = join(await dataDirectory(t), 'secret')
  writeFileSync(file, client_secret, { mode: 0o640 })
  await execa('chgrp', ['atelier', file])
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: {
        method: 'openid',
        oauth_service: 'gitea',
        oauth_organisations: ['lab'],
        openid_issuer: gitea.url,
        openid_client_id: client_id,
        openid_client_secret_file: file,
        admin_group: 'lab:admins',
      },
    },
  })
  front.leadTo({ port: Number(new URL((cluster.nodes[0] as TestNode).address).port) })
  const { page, context } = await openBrowser(t)
  const signIn = async (name: string) => {
    await context.clearCookies()
    await page.goto(site)
    await page.locator('#user_name').fill(name)
    await page.locator('#password').fill(GITEA_PASSWORD)
    await page.keyboard.press('Enter')
    await page.locator('#authorize-app').click()
  }
  const me = () => context.request.get(`${site}/api/v1/me`)
  const renew = async () => {
    const stored = 'select refresh_token from atelier.users where user_name = $1'
    const token = async () => JSON.stringify(await cluster.db.query(stored, [ada]))
    const before = await token()
    await cluster.db.query(`update atelier.users set renewal_tried_at = now() - interval '1 hour'`)
    await until(async () => (await token()) !== before)
  }

  await signIn(bob)
  await page.getByText('Only members of lab may sign in here.').waitFor()

  await signIn(ada)
  await page.getByRole('heading', { name: 'Sessions', exact: true }).waitFor()
  t.has(await (await me()).json(), { user: ada, role: 'administrator' })
  const { id } = await gitea.ask(ada, 'GET', 'user')
  t.strictSame(
    await cluster.db.query('select subject from atelier.users where issuer is not null'),
    [{ subject: String(id) }],
  )

  await renew()
  await renew()
  t.equal((await me()).status(), 200, 'renewals follow refresh tokens that work once')
  await gitea.ask('owner', 'DELETE', `orgs/Lab/members/${ada}`)
  await renew()
  await until(async () => (await me()).status() === 401)
  t.strictSame(await leaksOf(cluster, [client_secret]), [])
})
