import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import type { TeamJson } from '../../../src/api/teams/team-json.ts'
import { SignInLinks } from '../../../src/database/stores/auth/sign-in-links.ts'
import { checkPage } from '../../browser/scene-check.ts'
import { type ApiUser, signIn } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { BUILT_PROGRAM, startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, runAs, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde, runInSession } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'

t.test('users share team folders on two nodes', async (t) => {
  const base = await dataDirectory(t)
  const [directory, group] = [join(base, 'teams'), `t-${crypto.randomUUID().slice(0, 8)}`]
  // Outside the range of useradd, so that no other test gets the uid of the leaver.
  const leaversUid = String(200_000 + process.pid)
  const owner = await makeAccount(t)
  const editor = await makeAccount(t, { options: ['--uid', leaversUid] })
  const reader = await makeAccount(t, { groups: [group] })
  const stranger = await makeAccount(t, { groups: [`${group}-admins`] })
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      ides: { directory: await placePlainIde(base) },
      auth: { method: 'pam', admin_group: `${group}-admins` },
      teams: { directory },
    },
  })
  const [first, second] = cluster.nodes as [TestNode, TestNode]
  const signInAs = async ({ name }: TestAccount): Promise<ApiUser> => {
    const token = await new SignInLinks({ database: cluster.db }).create(name, 600_000)
    return signIn(`${first.address}/sign-in#${token}`)
  }
  const [ann, bob, cat] = [await signInAs(owner), await signInAs(editor), await signInAs(reader)]
  const admin = await signInAs(stranger)
  const folder = join(directory, 'survey')
  const members = '/api/v1/teams/survey/members'
  const settled = (team = 'survey') =>
    until(async () => {
      const { body } = await admin.request<{ items: TeamJson[] }>('GET', '/api/v1/teams?all=true')
      return body.items.find(({ name, state }) => name === team && state === 'ready')
    })
  const scopes = ['read', 'files', 'admin']
  const created = await admin.request<{ token: string }>('POST', '/api/v1/tokens', {
    name: 'a',
    expiresInDays: 1,
    scopes,
  })
  const env = { ATELIER_ADDRESS: first.address, ATELIER_TOKEN: created.body.token }
  const teamCommand = (...words: string[]) =>
    execa(process.execPath, [BUILT_PROGRAM, 'team', ...words], { env, reject: false })
  const TRY = `cat ${folder}/data >/dev/null 2>&1 && echo reads; { true >>${folder}/data; } 2>/dev/null && echo writes`
  const inShell = async (account: TestAccount) => (await runAs(account, ['sh', '-c', TRY])).output

  await t.test('an owner creates a folder and adds members in a terminal', async (t) => {
    const session = await ann.start('jupyterlab')
    const lines = [
      'create survey',
      `add survey ${editor.name}`,
      `add survey @${group} --role reader`,
    ]
    for (const line of lines)
      t.match(await runInSession(ann, session, `atelier team ${line}`), folder)
    t.match(await runInSession(ann, session, 'atelier team add survey none 2>&1'), 'no user none')
    await settled()
    await runInSession(ann, session, `umask 077; echo 1 >${folder}/data`)
  })

  await t.test('the ACL is the one that setfacl gives', async (t) => {
    const twin = join(base, 'twin')
    const users = [owner.uid, editor.uid, statSync(folder).uid].map((uid) => `u:${uid}:rwx`)
    const entries = ['u::rwx', ...users, `g:${group}:rx`, 'g::-', 'o::-']
    await execa('mkdir', [twin])
    await execa('setfacl', ['-m', entries.flatMap((each) => [each, `d:${each}`]).join(), twin])
    const aclOf = async (path: string) => (await execa('getfacl', ['-cn', path])).stdout
    t.equal(await aclOf(folder), await aclOf(twin))
  })

  await t.test('each account has its role in a job, and in a shell without Atelier', async (t) => {
    const script = join(base, 'try.sh')
    writeFileSync(script, `${TRY}; true`, { mode: 0o755 })
    const cases = [
      [bob, editor, 'reads\nwrites'],
      [cat, reader, 'reads'],
      [admin, stranger, ''],
    ] as const
    for (const [user, account, expected] of cases) {
      const { id } = await submit(user, { script })
      await untilJob(user, id, { state: 'Finished' })
      t.equal(
        (await user.request<string>('GET', `/api/v1/jobs/${id}/output`)).body.trim(),
        expected,
      )
      t.equal(await inShell(account), expected)
    }
  })

  await t.test('only owners manage members, and the last one cannot leave', async (t) => {
    const statusOf = async (user: ApiUser, method: string, path: string, body?: object) =>
      (await user.request(method, path, body)).status
    t.equal(await statusOf(bob, 'PUT', `${members}/${editor.name}`, { role: 'owner' }), 403)
    t.equal(await statusOf(cat, 'POST', '/api/v1/teams/survey/repair'), 403)
    t.equal(await statusOf(ann, 'DELETE', `${members}/${owner.name}`), 403)
    t.equal(await statusOf(admin, 'DELETE', `${members}/${owner.name}`), 403)
    t.equal(await statusOf(bob, 'POST', '/api/v1/teams/survey/repair', { copy: true }), 403)
    t.equal(await statusOf(ann, 'PUT', `${members}/root`, { role: 'reader' }), 400)
    t.equal(await statusOf(bob, 'POST', '/api/v1/teams', { name: 'survey' }), 409)
    t.equal(await statusOf(bob, 'POST', '/api/v1/teams', { name: '../x' }), 400)
    t.equal(await statusOf(ann, 'DELETE', '/api/v1/teams/survey'), 409)
  })

  await t.test(
    'on the page Files, a user creates, shares, repairs and opens a folder',
    async (t) => {
      const browser = await openBrowser(t)
      const { page, screenshot } = browser
      await browser.signIn(ann)
      await page.goto(`${first.address}/files`)
      await page.getByRole('button', { name: 'Team folders…' }).click()
      await page.getByLabel('New team folder').fill('paper')
      await page.keyboard.press('Enter')
      const team = page.getByRole('region', { name: 'paper' })
      await team.getByLabel('New member', { exact: true }).fill(reader.name)
      await page.keyboard.press('Enter')
      await team.getByLabel(`Role of ${reader.name}`).waitFor()
      const complete = () => team.getByText('The permissions are applied.').waitFor()
      await complete()
      const moved = join(directory, 'paper/moved')
      await runAs(owner, [
        'sh',
        '-c',
        `umask 077; : >${owner.home}/moved; mv ${owner.home}/moved ${moved}`,
      ])
      const writes = async () => (await runAs(reader, ['test', '-w', moved])).exitCode === 0
      t.notOk(await writes())
      await team.getByRole('button', { name: 'Repair permissions' }).click()
      await until(writes)
      await runAs(owner, ['sh', '-c', `cd ${owner.home}; : >linked; ln linked ${directory}/paper`])
      await team.getByRole('button', { name: 'Repair permissions' }).click()
      await team.getByText('These have hard links outside').click()
      await team.getByRole('button', { name: 'Replace with copies…' }).click()
      const listed = () => team.getByText('linked', { exact: true }).waitFor()
      await checkPage(t, { screenshot, page, name: 'team-folders', complete: listed })
      await team.getByRole('button', { name: 'Replace', exact: true }).click()
      await complete()
      t.equal(statSync(join(directory, 'paper/linked')).nlink, 1)
      await page.keyboard.press('Escape')
      await page.getByRole('link', { name: 'paper', exact: true }).click()
      await page.getByRole('link', { name: 'moved', exact: true }).waitFor()
      await screenshot(page, 'team-folder')

      await runAs(owner, ['sh', '-c', `: >${owner.home}/draft`])
      await page.goto(`${first.address}/files`)
      await page.getByRole('button', { name: 'Actions for draft' }).click()
      await page.getByRole('menuitem', { name: 'Move…' }).click()
      await page.getByRole('group', { name: 'Your teams' }).getByText('paper').click()
      await page.getByRole('dialog').getByText('No folders here').waitFor()
      await screenshot(page, 'move-to-team')
      await page.getByRole('button', { name: 'Move here' }).click()
      await page.getByText(`Moved draft to ${directory}/paper.`).waitFor()
      await ann.request('POST', '/api/v1/files/remove', { paths: [join(directory, 'paper/draft')] })

      await page.getByRole('button', { name: 'Team folders…' }).click()
      await team.getByRole('button', { name: `Remove ${reader.name}` }).click()
      await team.getByText(`Remove ${reader.name} from paper?`).waitFor()
      await screenshot(page, 'team-remove-member')
      await team.getByRole('button', { name: 'Cancel' }).click()
      await team.getByLabel(`Role of ${reader.name}`).selectOption('reader')
      await until(async () => !(await writes()))
      await settled('paper')

      await browser.signIn(cat)
      await page.goto(`${first.address}/files?path=${directory}/paper`)
      await page.getByRole('button', { name: 'Actions for moved' }).click()
      await page.getByRole('menuitem', { name: 'Copy…' }).waitFor()
      t.equal(await page.getByRole('menuitem', { name: /^(Rename|Move|Remove)/ }).count(), 0)
      await page.getByRole('button', { name: 'Bin' }).click()
      await page.getByRole('dialog').getByText('draft').first().waitFor()
      await until(() => page.getByRole('button', { name: 'Empty bin…' }).isDisabled())
      t.equal(await page.getByRole('button', { name: 'Restore draft' }).count(), 0)
    },
  )

  await t.test('a removal succeeds while the folder is still busy', async (t) => {
    await ann.request('PUT', `${members}/${stranger.name}`, { role: 'editor' })
    await settled()
    await execa('tar', ['--acls', '-C', directory, '-cf', join(base, 'backup.tar'), 'survey'])
    const hold = (time: string) =>
      cluster.db.query(`update atelier.teams set held_until = ${time} where name = 'survey'`)
    await hold(`'infinity'`)
    const removed = await teamCommand('remove', 'survey', stranger.name)
    await hold('null')
    t.match(removed, { exitCode: 0, stdout: /Updating the permissions/ })
    await settled()
  })

  await t.test('a restore of old ACLs brings no removed member back', async (t) => {
    await execa('tar', ['--acls', '-C', directory, '-xpf', join(base, 'backup.tar')])
    await until(async () => (await inShell(stranger)) === '')
    await settled()
    t.notMatch((await execa('getfacl', ['-Rp', folder])).stdout, stranger.name)
  })

  await t.test("an administrator adopts a group's folder after a preview", async (t) => {
    const lab = join(directory, 'lab')
    await execa('install', ['-d', '-m', '2770', '-g', group, lab, `${lab}/data`])
    await runAs(reader, ['sh', '-c', `cd ${lab}; umask 007; : >data/a; umask 077; : >diary`])
    const writes = async (account: TestAccount) =>
      (await runAs(account, ['test', '-w', `${lab}/data/a`])).exitCode === 0
    const { stdout } = await teamCommand('adopt', 'lab', '--owner', editor.name)
    for (const text of [`@${group} (editor)`, 'Files and folders: 3', `${lab}/diary`])
      t.match(stdout, text)
    t.notOk(await writes(editor))
    t.match(await teamCommand('adopt', 'lab', '--owner', editor.name, '--apply'), { exitCode: 0 })
    await settled('lab')
    t.strictSame(await Promise.all([editor, reader, stranger].map(writes)), [true, true, false])
  })

  await t.test("a deleted team's name is not free for other users", async (t) => {
    const create = async (user: ApiUser) =>
      (await user.request('POST', '/api/v1/teams', { name: 'old' })).status
    await create(ann)
    await ann.request('DELETE', '/api/v1/teams/old')
    t.strictSame([await create(bob), await create(admin), await create(ann)], [409, 409, 201])
    await ann.request('DELETE', '/api/v1/teams/old')
    await execa('install', [
      '-d',
      '-m',
      '700',
      '-o',
      String(statSync(folder).uid),
      `${directory}/old`,
    ])
    t.strictSame([await create(bob), await create(admin)], [409, 201])
  })

  await t.test('a renamed account keeps its files', async (t) => {
    const account = await makeAccount(t)
    await ann.request('PUT', `${members}/${account.name}`, { role: 'editor' })
    await settled()
    await runAs(account, ['touch', `${folder}/thesis`])
    await execa('usermod', ['--login', `${account.name}-new`, account.name])
    await until(async () => (await settled()).members.some(({ isAbsent }) => isAbsent))
    await execa('usermod', ['--login', account.name, `${account.name}-new`])
    await until(async () => (await inShell(account)) === 'reads\nwrites')
    t.equal(statSync(`${folder}/thesis`).uid, account.uid)
    await ann.request('DELETE', `${members}/${account.name}`)
    await settled()
  })

  await t.test('another node finishes a change whose node was killed', async (t) => {
    const many = `mkdir ${folder}/many; cd ${folder}/many; seq 20000 | xargs touch`
    await execa('setpriv', [`--reuid=${owner.uid}`, 'sh', '-c', many])
    const at = ann.at(second.address)
    const change = at
      .request('PUT', `${members}/@${group}`, { role: 'editor' })
      .catch(() => undefined)
    await until(async () => (await runAs(reader, ['test', '-w', folder])).exitCode === 0)
    await second.kill()
    await change
    await settled()
    const closed = await runAs(reader, ['find', folder, '!', '-writable'])
    t.strictSame(closed, { exitCode: 0, output: '' })
    await execa('rm', ['-r', `${folder}/many`])
  })

  await t.test("a newcomer with a leaver's uid or name inherits nothing", async (t) => {
    await execa('pkill', ['-KILL', '-u', editor.name], { reject: false })
    await execa('userdel', ['--remove', '--force', editor.name])
    const withUid = await makeAccount(t, { options: ['--uid', leaversUid] })
    await until(async () => (await inShell(withUid)) === '')
    await execa('userdel', ['--remove', withUid.name])
    const released = await admin.request('POST', `/api/v1/users/${editor.name}/release`, {})
    t.equal(released.status, 200)
    t.match(JSON.stringify(released.body), 'The team lab has lost its last owner.')
    t.match((await settled('lab')).note, 'This team has no owner.')
    t.notOk((await settled()).members.some(({ name }) => name === editor.name))
  })

  await t.test(
    'an administrator gives the folder a new owner, and the log has it all',
    async (t) => {
      t.equal(
        (await admin.request('PUT', `${members}/${reader.name}`, { role: 'owner' })).status,
        200,
      )
      t.equal((await cat.request('DELETE', `${members}/${owner.name}`)).status, 200)
      await settled()
      t.equal(await inShell(owner), '')
      t.equal(readFileSync(join(folder, 'data'), 'utf8'), '1\n')
      for (const [action, user] of [
        ['member-suspended', editor],
        ['member-changed', reader],
        ['member-removed', owner],
      ] as const) {
        const entries = await auditEntries(admin, { action: `team.${action}`, user: user.name })
        t.match(entries.at(-1), { details: { team: 'survey' } })
      }
    },
  )

  await t.test('a change that the file system refuses is shown, and follows later', async (t) => {
    await execa('mount', ['--bind', '-o', 'ro', directory, directory])
    const path = `${members}/${owner.name}`
    const change = await cat.request('PUT', path, { role: 'reader' })
    const note = `The file system reports EROFS for ${folder}.`
    await until(async () =>
      JSON.stringify((await cat.request('GET', '/api/v1/teams')).body).includes(note),
    )
    await execa('umount', [directory])
    t.equal(change.status, 200)
    await settled()
    t.equal(await inShell(owner), 'reads')
  })

  await t.test('the dashboard has the file system of the teams', async (t) => {
    const listed = async () =>
      JSON.stringify((await admin.request('GET', '/api/v1/dashboard/disks')).body)
    await t.resolves(until(async () => (await listed()).includes(`${directory} (team folders)`)))
  })

  await t.test('the doctor tries ACLs, and names a file system without them', async (t) => {
    const keys = { 'data.directory': first.directory, 'teams.directory': directory }
    const found = async () => (await examined(['team-folders'], keys)).of('team-folders')
    t.match(await found(), /^ok: ACLs work in/)
    await execa('mount', ['-t', 'ramfs', 'ramfs', directory])
    // A Launcher may just be checking the folder.
    t.teardown(() => execa('umount', ['--lazy', directory]))
    chmodSync(directory, 0o755)
    t.match(await found(), /^failed: ACLs do not work on the file system of .* \(ENOTSUP\)/)
    t.equal((await cat.request('POST', '/api/v1/teams', { name: 'none' })).status, 409)
    t.notOk(existsSync(join(directory, 'none')))
  })
})
