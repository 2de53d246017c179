import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { execa } from 'execa'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { GITEA_PASSWORD, startGitea } from '../../fixtures/credentials/gitea.ts'
import { writeScript, runJob } from '../../fixtures/credentials/services.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { until } from '../../fixtures/until.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'

const TOKEN_SECONDS = 20

t.test('a user connects a real Gitea once, and Git works in her jobs', async (t) => {
  const place = await dataDirectory(t)
  const scripts = await JobScripts.in(place)
  const [ada, bob] = [await makeAccount(t), await makeAccount(t)]
  const front = await tcpRelay(t, { to: { port: 1 } })
  const site = `http://127.0.0.1:${front.port}`
  const gitea = await startGitea(t, { users: ['ada', 'bob'], tokenSeconds: TOKEN_SECONDS })
  const { client_id, client_secret } = await gitea.application(`${site}/settings`)
  await gitea.ask('ada', 'POST', 'user/repos', { name: 'secret', private: true, auto_init: true })
  await gitea.ask('bob', 'POST', 'user/repos', { name: 'secret', private: true, auto_init: true })
  const client_secret_file = join(place, 'secret')
  writeFileSync(client_secret_file, client_secret, { mode: 0o640 })
  await execa('chgrp', ['atelier', client_secret_file])
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam' },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD, 'session required pam_unix.so') },
      credentials: {
        forge: {
          kind: 'gitea',
          url: gitea.url,
          scopes: ['write:repository'],
          client_id,
          client_secret_file,
        },
      },
      log: { level: 'debug' },
    },
  })
  const [one, two] = cluster.nodes as [TestNode, TestNode]
  front.leadTo({ port: Number(new URL(one.address).port) })
  const [user, colleague] = [await signInByPassword(site, ada), await signInByPassword(site, bob)]
  for (const account of [ada, bob]) {
    await runAs(account, [
      'sh',
      '-c',
      'printf "[credential]\\nhelper=store\\n[user]\\nname=A\\nemail=a@example.org\\n" > "$0"/.gitconfig',
      account.home,
    ])
  }
  const push = (owner: string) =>
    writeScript(
      scripts.directory,
      `${owner}.sh`,
      `cd "$(mktemp -d)"; git clone -q ${gitea.url}/${owner}/secret.git . && git commit -q --allow-empty -m x && git push -q 2>/dev/null && echo pushed`,
    )
  const [ofAda, ofBob] = [push('ada'), push('bob')]
  t.match(await runJob(user, { script: ofAda }), /You have not connected forge. Choose "Connect"/)

  const { page, signIn, screenshot } = await openBrowser(t)
  await signIn(user)
  await page.goto(`${site}/settings`)
  await page.getByRole('button', { name: 'Connect forge' }).press('Enter')
  await page.locator('#user_name').fill('ada')
  await page.locator('#password').fill(GITEA_PASSWORD)
  await page.keyboard.press('Enter')
  await page.locator('#authorize-app').click()
  const disconnect = page.getByRole('button', { name: 'Disconnect forge' })
  await checkPage(t, {
    page,
    screenshot,
    name: 'credentials',
    complete: () => disconnect.waitFor(),
  })
  t.equal(page.url(), `${site}/settings`)

  t.equal(await runJob(user, { script: ofAda }), 'pushed\n')
  t.notMatch(await runJob(user, { script: ofBob }), 'pushed')
  t.notOk(existsSync(join(ada.home, '.git-credentials')), 'her own helper has not stored the token')

  await t.test('DVC finds the helper too', async (t) => {
    const get = `${TEST_CACHE}/data-clients/bin/dvc get -q ${gitea.url}/ada/secret.git README.md`
    const script = writeScript(
      scripts.directory,
      'dvc.sh',
      `cd "$(mktemp -d)"; DVC_NO_ANALYTICS=1 DVC_SITE_CACHE_DIR=$PWD ${get} && head -n 1 README.md`,
    )
    t.equal(await runJob(user, { script }), '# secret\n')
    // DVC passes the token to each helper of the user.
    await runAs(ada, ['rm', '-f', join(ada.home, '.git-credentials')])
  })

  await t.test('a stored password still works for a user who has not connected', async (t) => {
    const line = gitea.url.replace('//', `//bob:${GITEA_PASSWORD}@`)
    await runAs(bob, ['sh', '-c', `echo ${line} > ${bob.home}/.git-credentials`])
    t.equal(await runJob(colleague, { script: ofBob }), 'pushed\n')
  })

  await t.test('after an expiry, requests at both nodes use the refresh token once', async (t) => {
    // A busy node may answer 503. The helper of Git then asks again too.
    const ask = (address: string) =>
      `curl -s --retry 5 -H "Authorization: Bearer $(cat "$ATELIER_CREDENTIAL_DIR/.key")" -o "$(mktemp -p ~)" -w '%{http_code}\\n' ${address}/credentials/files/forge &`
    const script = writeScript(
      scripts.directory,
      'many.sh',
      `for _ in 1 2 3; do ${ask(one.address)} ${ask(two.address)} done; wait`,
    )
    await delay(TOKEN_SECONDS * 1000)
    // Gitea would refuse a second use, and the connection would lapse.
    t.equal(await runJob(user, { script }), '200\n'.repeat(6))
    await delay(TOKEN_SECONDS * 1000)
    t.equal(await runJob(user, { script: ofAda }), 'pushed\n')
  })

  await t.test('a job and the page say that the connection has lapsed', async (t) => {
    await gitea.revokeGrants()
    await delay(TOKEN_SECONDS * 1000)
    t.match(await runJob(user, { script: ofAda }), /Your connection to forge has lapsed/)
    await page.goto(site)
    await page.getByRole('link', { name: 'Connect again' }).click()
    await page.getByRole('button', { name: 'Connect forge' }).click()
    await page.locator('#authorize-app').click()
    await disconnect.click()
    await page.getByText('Not connected.').waitFor()
    const entries = `select action from atelier.audit_log where action like 'credential.%'`
    for (const action of ['credential.connected', 'credential.disconnected']) {
      await until(async () =>
        (await cluster.db.query(entries)).some((row) => row.action === action),
      )
    }
    t.strictSame(await leaksOf(cluster, [client_secret]), [])
  })
})
