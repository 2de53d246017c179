import { execFileSync } from 'node:child_process'
import { appendFileSync } from 'node:fs'
import { chmod, chown } from 'node:fs/promises'
import { join } from 'node:path'
import t from 'tap'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { BY_PASSWORD, byCode, makePamService } from '../../fixtures/identity/pam-service.ts'
import { examined } from './doctor.ts'

t.test('problems with accounts and home directories', async (t) => {
  const directory = await dataDirectory(t)
  const service = makePamService(t, ...BY_PASSWORD)
  const set = {
    'data.directory': directory,
    'auth.method': 'pam',
    'launcher.pam_service': service,
  }
  const account = await makeAccount(t)
  const { name: user, home, password } = account
  const look = (only: string, more: object = {}, asked: object = {}) =>
    examined([only], { ...set, ...more }, { user, ...asked })

  t.test('a healthy account, with its password', async (t) => {
    const found = await examined(['users'], set, { user, password })
    t.strictSame(found.failed, [])
    t.equal(found.of('user-sign-in'), `ok: ${user} can sign in with this password.`)
  })

  t.test('a wrong password, which is not printed', async (t) => {
    const found = await look('user-sign-in', {}, { password: 'guess-me' })
    t.match(found.of('user-sign-in'), `failed: ${user} cannot sign in: Authentication failure.`)
    t.notMatch(found.of('user-sign-in'), 'guess-me')
  })

  t.test('a second prompt, which only the sign-in page can answer', async (t) => {
    const asksTwice = makePamService(t, ...BY_PASSWORD, `auth required ${byCode(t, user)}`)
    const found = await look('user-sign-in', { 'launcher.pam_service': asksTwice }, { password })
    t.match(
      found.of('user-sign-in'),
      /^skipped: PAM needs more than a password .*One-time password/,
    )
  })

  t.test('a missing PAM service', async (t) => {
    const found = await look('pam-service', {
      'launcher.pam_service': 'atelier-missing',
      'database.url': 'postgres://atelier@db.example.com/atelier',
    })
    t.match(found.of('pam-service'), /^failed: The PAM service atelier-missing does not exist/)
    t.match(found.of('pam-service'), 'npm run atelier -- pam install')
  })

  t.test('an account outside the required group', async (t) => {
    const found = await look('user', { 'auth.required_group': 'daemon' })
    t.match(
      found.of('user'),
      `failed: ${user} is not in the group daemon, so this account may not sign in. Add the account: gpasswd --add ${user} daemon`,
    )
  })

  t.test('system accounts and missing accounts', async (t) => {
    const system = await examined(['user'], set, { user: 'daemon' })
    t.match(
      system.of('user'),
      /^failed: daemon has the uid 1\. System accounts cannot have sessions/,
    )
    const nobody = await examined(['user'], set, { user: 'no-such-account' })
    t.match(
      nobody.of('user'),
      /^failed: The account no-such-account does not exist on this server\./,
    )
  })

  t.test('a home directory with the wrong owner or without write permission', async (t) => {
    await chown(home, 1, 1)
    t.match(
      (await look('home')).of('home'),
      `failed: The home directory ${home} of ${user} belongs to another account`,
    )
    await chown(home, account.uid, account.gid)
    await chmod(home, 0o500)
    t.match(
      (await look('home')).of('home'),
      `failed: ${user} cannot write to its home directory ${home}`,
    )
    await chmod(home, 0o700)
    t.match((await look('home')).of('home'), /^(ok|warning): .* locks work/)
    t.equal(execFileSync('find', [home, '-name', '.atelier-doctor*'], { encoding: 'utf8' }), '')
  })

  t.test('a umask that is looser than that of a login', async (t) => {
    appendFileSync(join(home, '.profile'), 'echo Welcome; umask 027\n')
    const finding = async (umask: string) =>
      (await look('umask', { 'launcher.umask': umask })).of('umask')
    t.match((await look('umask')).of('umask'), 'skipped: launcher.umask is not set')
    const login = `and a login of ${user} has 0027.`
    t.match(await finding('0022'), `warning: launcher.umask is 0022, ${login}`)
    t.equal(await finding('077'), `ok: launcher.umask is 077, ${login}`)
  })

  t.test('home directories that are not mounted', async (t) => {
    const marker = join(directory, 'mounted')
    const found = await look('home-marker', { 'launcher.home_marker': marker })
    t.match(found.of('home-marker'), `failed: ${marker} is missing, so sessions cannot start.`)
  })

  t.test('an expired account', async (t) => {
    execFileSync('chage', ['--expiredate', '2020-01-01', user])
    const found = await look('user-sign-in')
    t.match(found.of('user-sign-in'), `failed: PAM does not accept ${user}: `)
    t.match(found.of('user-sign-in'), `chage --list ${user}`)
  })
})
