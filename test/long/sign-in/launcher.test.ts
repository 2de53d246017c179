// Tests PAM sign-in with real accounts. Needs root and src/system/pam/authenticate.ts as built in dist/.
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { LauncherService } from '../../../src/launcher/service/service.ts'
import type { Log } from '../../../src/log.ts'
import { readStat } from '../../../src/launcher/plugins/kit/processes.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import {
  clientOf,
  keyPath,
  localPlugin,
  pidsWith,
  socketPath,
  shortDirectory,
  SILENT,
} from '../../launcher/service/fixtures/launcher-fixture.ts'
import {
  PROGRAM,
  remoteHost,
  signInBy,
  signInWith,
} from '../../launcher/service/fixtures/sign-in-by.ts'

/** Returns the PIDs of the PAM programs that this process has started. */
const asking = () => pidsWith(PROGRAM).filter((pid) => readStat(pid)?.parent === process.pid)

/** Returns a log and the lines that were written to it. */
function recorded(): { log: Log; lines: () => string } {
  const all: unknown[] = []
  const write = (...what: unknown[]) =>
    void all.push(
      what.map((each) => (each instanceof Object && 'err' in each ? String(each.err) : each)),
    )
  const log = { debug: write, info: write, warn: write, error: write }
  return { log, lines: () => JSON.stringify(all) }
}

t.test('only the correct password is accepted', async (t) => {
  const { name: user, password } = await makeAccount(t)
  const { log, lines } = recorded()
  const authenticate = signInBy(makePamService(t, ...BY_PASSWORD), { log })
  t.match(password, / .*é/)
  t.strictSame(await authenticate(user, password), { user })
  const wrong = ['é', ' ', '\0', `${password}\0`, `${password} `, password.replace('é', 'e')]
  for (const each of wrong) await t.rejects(authenticate(user, each), { code: 'SIGN_IN_FAILED' })
  await t.rejects(authenticate(`${user}\0x`, password), { code: 'SIGN_IN_FAILED' })
  t.match(lines(), user)
  t.notMatch(lines(), password, 'no password is in the log')
})

t.test('an unknown account gets the same error as a wrong password', async (t) => {
  const { name, password } = await makeAccount(t)
  const authenticate = signInBy(makePamService(t, ...BY_PASSWORD))
  const told = (user: string) =>
    authenticate(user, `not ${password}`).catch((error: unknown) => JSON.stringify(error))
  const answer = await told(name)
  t.match(answer, /SIGN_IN_FAILED/)
  for (const user of [`${name}x`, '../etc', '0', '-u', 'root', 'daemon']) {
    t.equal(await told(user), answer, user)
  }
})

t.test('locked and expired accounts cannot sign in', async (t) => {
  const authenticate = signInBy(makePamService(t, ...BY_PASSWORD))
  const states = [
    ['SIGN_IN_FAILED', 'usermod', '--lock'],
    ['ACCOUNT_REFUSED', 'chage', '--expiredate', '0'],
    ['ACCOUNT_REFUSED', 'usermod', '--expiredate', '1'],
    ['PASSWORD_EXPIRED', 'chage', '--lastday', '0'],
  ] as const
  for (const [code, program, ...args] of states) {
    const { name, password } = await makeAccount(t)
    await execa(program, [...args, name])
    await t.rejects(authenticate(name, password), { code }, [program, ...args].join(' '))
    await t.rejects(
      authenticate(name, 'wrong'),
      { code: 'SIGN_IN_FAILED' },
      'a wrong password does not reveal the state of the account',
    )
  }
})

t.test('root and system accounts cannot sign in', async (t) => {
  const service = makePamService(t, 'auth required pam_permit.so', 'account required pam_permit.so')
  const authenticate = signInBy(service)
  for (const user of ['root', 'daemon']) {
    await t.rejects(authenticate(user, 'any'), { code: 'SIGN_IN_FAILED' }, user)
  }
  const account = await makeAccount(t, { options: ['--system', '--shell', '/usr/sbin/nologin'] })
  await t.rejects(authenticate(account.name, account.password), { code: 'SIGN_IN_FAILED' })
  const { name } = await makeAccount(t, { options: ['--shell', '/usr/sbin/nologin'] })
  t.strictSame(
    await authenticate(name, 'any'),
    { user: name },
    'an account without a login shell can sign in',
  )
})

t.test(
  'a sign-in fails if the PAM service denies it, or asks for more than the client can answer',
  async (t) => {
    const { name, password } = await makeAccount(t)
    const { log, lines } = recorded()
    const [auth = '', account = ''] = BY_PASSWORD
    const denies = signInBy(makePamService(t, auth, 'account required pam_deny.so'))
    await t.rejects(denies(name, password), { code: 'ACCOUNT_REFUSED' })
    const twice = [auth, 'auth optional pam_userdb.so db=/nowhere', account]
    const asksTwice = makePamService(t, ...twice)
    await t.rejects(signInBy(asksTwice, { log })(name, password), { code: 'SIGN_IN_UNAVAILABLE' })
    t.match(lines(), /asks for more than a password: .*Password/)
  },
)

t.test('the log reports a PAM service that is missing or accepts any password', async (t) => {
  const { name, password } = await makeAccount(t)
  const ask = async (service: string, why: RegExp) => {
    const { log, lines } = recorded()
    const answer = signInBy(service, { log })(name, password)
    await t.rejects(answer, { code: 'SIGN_IN_UNAVAILABLE', message: /administrator/ }, service)
    t.match(lines(), why)
  }
  const rootOk = ['auth sufficient pam_rootok.so', ...BY_PASSWORD]
  await ask('atelier-test-nowhere', /\/etc\/pam\.d\/atelier-test-nowhere is missing/)
  await ask('su', /PAM service su does not exist/)
  await ask(makePamService(t, ...rootOk), /accepts any password/)
})

t.test('a sign-in that hangs times out', async (t) => {
  const { name, password } = await makeAccount(t)
  const hang = `auth required pam_exec.so /bin/sleep 1000`
  const authenticate = signInBy(makePamService(t, hang), { limit: 500 })
  await t.rejects(authenticate(name, password), { code: 'SIGN_IN_UNAVAILABLE' })
  t.strictSame(asking(), [])
})

t.test('the password appears in no command line and no environment', async (t) => {
  const { name, password } = await makeAccount(t)
  const seenBy = 'cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ >"$1" 2>/dev/null'
  const folder = t.testdir({ spy: `#!/bin/sh\n${seenBy}\nexit 0\n` })
  chmodSync(join(folder, 'spy'), 0o755)
  const spied = join(folder, 'spied')
  const spy = `auth optional pam_exec.so ${folder}/spy ${spied}`
  // The spy runs while the program that has the password is still running.
  const service = makePamService(t, BY_PASSWORD[0] ?? '', spy, BY_PASSWORD[1] ?? '')
  await signInBy(service)(name, password)
  const seen = readFileSync(spied, 'latin1')
  t.match(seen, 'authenticate.js', 'the spy saw the PAM program')
  t.notMatch(seen, Buffer.from(password).toString('latin1'))
})

t.test('the number of concurrent sign-ins is limited, and each one gets a response', async (t) => {
  const { name, password } = await makeAccount(t)
  const authenticate = signInBy(makePamService(t, ...BY_PASSWORD), {
    atOnce: 2,
    turnLimit: 120_000,
  })
  let most = 0
  const watch = setInterval(() => (most = Math.max(most, asking().length)), 25)
  t.teardown(() => clearInterval(watch))
  const answers = await Promise.all(Array.from({ length: 5 }, () => authenticate(name, password)))
  t.equal(answers.length, 5)
  t.ok(most > 0 && most <= 2, `at most ${most}`)
})

t.test('the Launcher accepts sign-ins through its socket, if sign-in is configured', async (t) => {
  const { name: user, password } = await makeAccount(t)
  const service = makePamService(t, ...BY_PASSWORD)
  const ask = { user, password, remoteHost }
  const client = async (signIn: ReturnType<typeof signInWith> | undefined) => {
    const directory = shortDirectory(t)
    const launcher = new LauncherService({
      socket: socketPath(directory),
      keyFile: keyPath(directory),
      log: SILENT,
      signIn,
      plugin: localPlugin(join(directory, 's')),
    })
    await launcher.start()
    t.teardown(() => launcher.stop())
    const client = clientOf(directory)
    t.teardown(() => client.close())
    return client
  }
  const asked = await client(signInWith(service))
  t.strictSame(await asked.authenticate(ask), { user })
  await t.rejects(asked.authenticate({ ...ask, password: 'x' }), { code: 'SIGN_IN_FAILED' })
  await t.rejects((await client(undefined)).authenticate(ask), { code: 'SIGN_IN_UNAVAILABLE' })
})
