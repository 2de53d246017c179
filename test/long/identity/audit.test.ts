import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { AuditEntry } from '../../../src/audit/audit-entry.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { BUILT_PROGRAM, startTestCluster } from '../../fixtures/cluster.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword, tryPassword } from '../../fixtures/identity/sign-in.ts'
import { leaksOf } from '../../fixtures/secrets.ts'
import { placePlainIde } from '../../fixtures/sessions/plain-ide.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { until } from '../../fixtures/until.ts'

t.test('two nodes keep one audit log through an outage of Postgres and a kill', async (t) => {
  const admins = `t-audit-${process.pid}`
  const [ann, bob] = [await makeAccount(t, { groups: [admins] }), await makeAccount(t)]
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam', admin_group: admins },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD) },
      ides: { directory: await placePlainIde(await dataDirectory(t)) },
      log: { level: 'debug' },
    },
  })
  const [one, two] = cluster.nodes
  if (one === undefined || two === undefined) throw new Error('there are no two nodes')
  const config = join(one.directory, 'atelier.toml')
  const audit = (...args: string[]) =>
    execa(process.execPath, [BUILT_PROGRAM, 'audit', ...args, '--config', config], {
      reject: false,
    })
  const admin = await signInByPassword(one.address, ann)
  const user = await signInByPassword(one.address, bob)
  const session = await user.start('jupyterlab')
  await auditEntries(admin, { action: 'session.started' })

  await t.test('without Postgres, users sign in and use their sessions', async (t) => {
    await cluster.database.stop()
    t.equal(
      (await tryPassword(two.address, { user: bob.name, password: 'a-wrong-one' })).status,
      401,
    )
    t.equal((await tryPassword(one.address, { user: bob.password, password: 'x' })).status, 401)
    const again = await signInByPassword(two.address, bob)
    t.equal((await again.fetch(`${session.url}api/status`)).status, 200)
    await two.kill()
    await cluster.database.start()
    await two.start()
  })

  await t.test('afterwards, every entry is there once', async (t) => {
    await until(
      async () =>
        (await admin.at(two.address).request('DELETE', `/api/v1/sessions/${session.id}?force=true`))
          .status === 202,
    )
    await auditEntries(admin, { action: 'session.ended' })
    const script = join(await dataDirectory(t), 'fit.sh')
    await writeFile(script, 'exit 3', { mode: 0o755 })
    await user.request('POST', '/api/v1/jobs', {
      script,
      environment: { KEY: 'a-secret-of-the-job' },
    })
    await auditEntries(admin, { action: 'job.ended' })
    const entries = await auditEntries(admin, { user: bob.name })
    // A busy node may answer 503, and the repeated request has an entry of its own.
    const done = entries.filter(({ details }) => typeof details['result'] !== 'string')
    t.strictSame(done.map(({ action, node }) => `${action} ${node}`).toSorted(), [
      'admin.request node-2',
      'job.ended null',
      'job.started null',
      'job.submitted null',
      'session.ended null',
      'session.opened node-2',
      'session.started null',
      'session.stopped node-2',
      'sign-in.accepted node-1',
      'sign-in.accepted node-2',
      'sign-in.refused node-2',
    ])
    const refusals = await auditEntries(admin, { action: 'sign-in.refused' }, 2)
    t.match(
      refusals.filter((entry) => entry.user === null),
      strictly([{ node: 'node-1', details: { method: 'pam' } }]),
    )
  })

  await t.test('an administrator filters and downloads it with the keyboard', async (t) => {
    const { page, signIn, screenshot, ownErrors } = await openBrowser(t)
    await signIn(admin.at(two.address))
    await page.goto(`${two.address}/admin`)
    await page.getByRole('link', { name: 'Audit log' }).press('Enter')
    await page.getByLabel('User', { exact: true }).pressSequentially(bob.name)
    await page.keyboard.press('Tab')
    await page.keyboard.type('Sign-in refused')
    const rows = page.getByRole('table', { name: 'Audit log' }).locator('tbody tr')
    await until(async () => (await rows.count()) === 1)
    t.match(
      await rows.innerText(),
      new RegExp(`Sign-in refused.*${bob.name}.*127.0.0.1.*node-2`, 's'),
    )
    await page.waitForURL(/action=sign-in.refused/)
    const download = page.waitForEvent('download')
    await page.getByRole('link', { name: 'Download as JSON lines' }).press('Enter')
    const file = await readFile(await (await download).path(), 'utf8')
    t.match(JSON.parse(file), { action: 'sign-in.refused', user: bob.name })
    await page.getByRole('button', { name: 'Clear filters' }).press('Enter')
    await auditEntries(admin, { search: 'exportAudit' })
    await page.getByRole('button', { name: 'Refresh' }).press('Enter')
    const complete = () => rows.getByText('exportAudit').waitFor()
    await checkPage(t, { screenshot, page, name: 'audit', complete })
    t.strictSame(ownErrors, [])
  })

  await t.test('other users cannot read it', async (t) => {
    for (const path of ['/api/v1/audit', '/api/v1/audit/export']) {
      t.equal((await user.request('GET', path)).status, 403)
    }
  })

  await t.test('the logs of the nodes have the same entries, and no secret', async (t) => {
    const { stdout } = await audit('export')
    const exported = stdout.split('\n').map((line) => JSON.parse(line) as AuditEntry)
    const logged = () =>
      cluster.nodes.flatMap((node) =>
        node.log().map(({ audit: entry }) => entry as AuditEntry | undefined),
      )
    for (const entry of exported) {
      t.strictSame(await until(() => logged().find((each) => each?.number === entry.number)), entry)
    }
    t.strictSame(
      await leaksOf(cluster, [ann.password, bob.password, 'a-wrong-one', 'a-secret-of-the-job']),
      [],
    )
  })

  await t.test('verify accepts the log, and reports a removed end', async (t) => {
    t.match(await audit('verify'), { exitCode: 0, stdout: /complete and unchanged/ })
    await cluster.db.query(`alter table atelier.audit_log disable trigger user;
      delete from atelier.audit_log where number > 3; alter table atelier.audit_log enable trigger user`)
    await auditEntries(admin, { action: 'audit.cut' })
    t.match(await audit('verify'), { exitCode: 1, stdout: /the end of the log was removed/ })
  })
})
