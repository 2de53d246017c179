import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { execa } from 'execa'
import t from 'tap'
import type { UsageJson } from '../../../src/api/admin/usage-json.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { untilStatus } from '../../fixtures/identity/user-access.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'

t.test('at the end of a term, an administrator locks and erases a class', async (t) => {
  const place = await dataDirectory(t)
  const [admins, students] = [`admins-${process.pid}`, `students-${process.pid}`]
  const boss = await makeAccount(t, { groups: [admins, students] })
  const ada = await makeAccount(t, { groups: [students] })
  const bob = await makeAccount(t, { groups: [students] })
  const cyd = await makeAccount(t, { options: ['--comment', 'Test Person,,,'] })
  const { nodes, db } = await startTestCluster(t, {
    nodes: 2,
    settings: {
      auth: { method: 'pam', admin_group: admins },
      launcher: { pam_service: makePamService(t) },
      api: { sign_ins_per_minute: 1000 },
    },
  })
  const [one, two] = nodes as [TestNode, TestNode]
  const signIn = (account: TestAccount) => signInByPassword(one.address, account)
  const atelier = (...args: string[]) => {
    const port = `server.port=${new URL(two.address).port}`
    const where = ['--config', join(two.directory, 'atelier.toml'), '--set', port]
    const options = { extendEnv: false, reject: false }
    return execa(process.execPath, [BUILT_PROGRAM, ...args, ...where], options)
  }
  const locked = async () =>
    (await db.query('select user_name from atelier.users where locked_at is not null'))
      .map((row) => String(row['user_name']))
      .toSorted()
  const [admin, student] = [await signIn(boss), await signIn(ada)]
  await signIn(bob)
  await signIn(cyd)
  const script = await (await JobScripts.in(place)).write('homework.sh', 'sleep 4')
  const job = await submit(student, { script, environment: { KEY: 'a-secret' } })
  await untilJob(student, job.id, { state: 'Finished' })
  const hoursOfClass = async () =>
    (await admin.request<UsageJson>('GET', `/api/v1/usage?group=${students}`)).body.total.jobHours
  const hours = await hoursOfClass()
  t.ok(hours > 0)

  await t.test('with the command, after a preview', async (t) => {
    const lock = (...args: string[]) => atelier('user', 'lock', '--group', students, ...args)
    t.match((await lock()).stdout, /skipped: administrator[^]*2 of 3 would be locked/)
    t.equal((await lock('--inactive-since', '1d', '--yes')).stdout, 'No user matches.')
    t.match(await lock(ada.name), { exitCode: 1, stderr: /Give either/ })
    t.match(
      (await lock('--inactive-since', '3m')).stderr,
      /without activity since[^]*m means minutes/,
    )
    t.match(await lock('--inactive-since', '2999-01-01', '--yes'), {
      exitCode: 2,
      stderr: /future/,
    })
    t.match(await lock('--group', 'studnets', '--yes'), { exitCode: 1, stderr: /studnets/ })
    t.match((await lock('--group', `@${cyd.name}`)).stdout, '3 of 4 would be locked')
    t.strictSame(await locked(), [])
    t.match((await lock('--yes')).stdout, /2 of 3 locked/)
    t.strictSame(await locked(), [ada.name, bob.name].toSorted())

    await execa('gpasswd', ['--delete', ada.name, students])
    t.equal(await hoursOfClass(), hours, 'past usage stays with the group')
    const { stdout } = await atelier('user', 'export', ada.name)
    t.match(JSON.parse(stdout).jobs[0], { script, environment: { 0: 'KEY' } })
    t.notMatch(stdout, 'a-secret')

    const list = join(place, 'leavers.csv')
    await writeFile(list, `\ufeffLogin\r\n${ada.name.toUpperCase()}\r\n${cyd.name}\r\ngone\r\n`)
    t.match(await atelier('user', 'erase', '--list', list, '--yes'), {
      exitCode: 0,
      stdout: /skipped: user with access[^]*1 of 2 erased/,
      stderr: /knows no user gone[^]*can sign in again/,
    })
    t.match(await atelier('user', 'erase', cyd.name, '--yes'), {
      exitCode: 1,
      stdout: /still has access/,
    })
    t.notMatch((await atelier('user', 'list')).stdout, ada.name)
    await untilStatus([one.address, two.address], { cookie: student.cookie }, 401)
    await until(async () => /:erased-.*eraseUser/.test((await atelier('audit', 'list')).stdout))
    t.notMatch((await atelier('audit', 'export')).stdout, ada.name)
    t.match(await atelier('audit', 'verify'), { exitCode: 0 })
    t.equal(await hoursOfClass(), hours)
    t.strictSame(await locked(), [bob.name], 'no node repeats the lock')
    t.ok(existsSync(ada.home))
  })

  await t.test('on the page', async (t) => {
    const { page, screenshot } = await openBrowser(t)
    await page.goto(`${one.address}/admin/users`)
    await page.getByLabel('User name').fill(boss.name)
    await page.getByLabel('Password', { exact: true }).fill(boss.password)
    await page.keyboard.press('Enter')
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    await page.getByRole('row', { name: cyd.name }).getByText('Test Person').waitFor()
    t.equal(await button('Lock…').isDisabled(), true, 'nothing is selected')
    await page.getByLabel('Group').fill(`@${students}`)
    await page.getByLabel('Select all 2').click()
    await button('Lock 1…').waitFor()
    await screenshot(page, 'selected-users')
    await page.getByLabel('Group').fill('')
    await page.locator('input[type=file]').setInputFiles({
      name: 'leavers.csv',
      mimeType: 'text/csv',
      buffer: Buffer.from(`\ufeff1;${cyd.name}\r\n2;gone\r\n`, 'utf16le'),
    })
    await page.getByLabel('Column with the users').selectOption('2')
    const note = page.getByText('Read 2 rows of column 2: 1 known, 1 unknown. Not found: gone')
    await page.getByLabel(`Select ${cyd.name}`).check()
    await checkPage(t, {
      screenshot,
      page,
      name: 'users-from-a-list',
      complete: () => note.waitFor(),
    })
    await button('Lock 1…').press('Enter')
    const complete = () => button('Lock').waitFor()
    await checkPage(t, { screenshot, page, name: 'lock-users', complete })
    await button('Lock').press('Enter')
    await button('Lock…').waitFor()
    t.strictSame(await locked(), [bob.name, cyd.name].toSorted())

    await page.getByRole('link', { name: cyd.name }).click()
    const download = page.waitForEvent('download')
    await page.getByRole('link', { name: 'Export' }).click()
    t.equal(JSON.parse(await text(await (await download).createReadStream())).name, cyd.name)
    await button('Erase…').click()
    await button('Erase').click()
    await page.getByText('can sign in again, as a new user').waitFor()
    await button('OK').click()
    await page.getByLabel('Select all 2').waitFor()
    t.equal(await page.getByRole('link', { name: cyd.name }).count(), 0)
  })

  await t.test('a locked administrator stays locked', async (t) => {
    await atelier('user', 'lock', boss.name)
    for (const verb of ['unlock', 'erase'])
      t.match(
        (await atelier('user', verb, '--group', admins, '--yes')).stdout,
        'skipped: administrator',
      )
    t.match(await atelier('user', 'erase', boss.name, '--yes'), {
      exitCode: 1,
      stdout: /end the lock/,
    })
    t.match(await atelier('user', 'release', boss.name), { exitCode: 1, stderr: /end the lock/ })
    t.ok((await locked()).includes(boss.name))
  })
})
