// Two nodes whose accounts come from a real slapd through a real sssd, with pam_oath as the second factor.
import t from 'tap'
import { ApiUser } from '../../fixtures/api.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { OATH } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword, tryPassword } from '../../fixtures/identity/sign-in.ts'
import { until } from '../../fixtures/until.ts'
import { directoryHost } from './directory/directory-host.ts'

t.test('users of a directory', async (t) => {
  const { nodes, balancer, run } = await directoryHost(t)
  const [first] = nodes
  const { page, context } = await openBrowser(t)
  const passwordOf = (name: string) => `secret-of-${name.toLowerCase()}`
  const signIn = (name: string) => signInByPassword(first, { name, password: passwordOf(name) })
  const attempt = (user: string) => tryPassword(first, { user, password: passwordOf(user) })
  /** Returns the name and role of a signed-in user at each node, or the status. */
  const standing = (cookie: string) =>
    Promise.all(
      nodes.map(async (address) => {
        const { status, body } = await new ApiUser({ address, cookie }).request<{
          user: string
          role: string
        }>('GET', '/api/v1/me')
        return status === 200 ? `${body.user} ${body.role}` : status
      }),
    )
  const logged = async (text: string) => {
    const logs = await Promise.all([1, 2].map((at) => run(`journalctl -o cat -u node-${at}`)))
    return logs.every((log) => log.includes(text))
  }
  const reloadWith = (seconds: number) =>
    run(`sed -i '/^outage/c outage_grace_seconds = ${seconds}' /etc/atelier/node-?.toml
      systemctl kill --kill-whom=main -s HUP node-1 node-2`)
  const ADMINISTRATOR = ['Alice administrator', 'Alice administrator']
  let alice = ''

  await t.test('enter a code at another node than their password', async (t) => {
    const enter = async (code: string) => {
      await page.getByLabel('Password', { exact: true }).fill(passwordOf('alice'))
      await page.keyboard.press('Enter')
      await page.getByLabel('One-time password (OATH)').fill(code)
      await page.keyboard.press('Enter')
    }
    await page.goto(`${balancer}/settings`)
    await page.getByLabel('User name').fill('ALICE')
    await enter('000000')
    await page.getByRole('alert').getByText('The user name, password or code is wrong.').waitFor()
    await enter(OATH.codes[0])
    await page.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
    alice = (await context.cookies()).map(({ name, value }) => `${name}=${value}`).join('; ')
    t.strictSame(await standing(alice), ADMINISTRATOR, 'name and groups resolve in any letter case')
  })

  await t.test('need one of the required groups', async (t) => {
    t.strictSame(await standing((await signIn('BOB')).cookie), ['bob user', 'bob user'])
    t.match(await attempt('carol'), {
      status: 403,
      message: /the group faculty, students, or local/,
    })
  })

  await t.test('keep their access while sssd is stopped, also across a reload', async (t) => {
    await run('systemctl stop sssd')
    const seen = new Set<string | number>()
    const watch = async (isOver: () => Promise<boolean> | boolean) =>
      until(async () => {
        for (const each of await standing(alice)) seen.add(each)
        return isOver()
      })
    await watch(() => logged('the name service is unavailable'))
    await reloadWith(7200)
    // Longer than an account may be missing.
    const end = Date.now() + 15_000
    await watch(() => Date.now() > end)
    t.strictSame([...seen], ['Alice administrator'])
    await page.reload()
    await page.getByRole('heading', { name: 'Settings', exact: true }).waitFor()
    t.match(await attempt('dave'), { status: 401, message: /directory that does not answer/ })
    t.strictSame(await standing((await signIn('local')).cookie), ['local user', 'local user'])
    const doctor = 'atelier doctor --config /etc/atelier/node-1.toml --only user || true'
    t.match(await run(doctor), /sssd does not answer/)
  })

  await t.test('lose their access after the configured time, until sssd is back', async (t) => {
    await reloadWith(20)
    await until(async () => (await standing(alice)).every((each) => each === 503))
    await reloadWith(3600)
    await run('systemctl start sssd')
    await until(async () => (await standing(alice)).every((each) => each !== 503))
    t.strictSame(await standing(alice), ADMINISTRATOR)
    t.ok(await logged('the name service is available again'))
  })

  await t.test('keep their access while slapd is stopped, because sssd knows them', async (t) => {
    await run('systemctl stop slapd')
    // The reload causes new lookups, and this is longer than an account may be missing.
    const end = Date.now() + 12_000
    const seen = new Set<string | number>()
    await reloadWith(7200)
    await until(async () => {
      for (const each of await standing(alice)) seen.add(each)
      return Date.now() > end
    })
    t.strictSame([...seen], ['Alice administrator'])
    await run('systemctl start slapd')
  })

  await t.test('lose their access when their account is deleted', async (t) => {
    await run('ldapdelete -x -D cn=admin,dc=test -w admin uid=Alice,dc=test')
    await until(async () => (await standing(alice)).every((each) => each === 401))
    await page.reload()
    await page.getByRole('heading', { name: 'Sign in to Atelier' }).waitFor()
    t.notMatch(await run('journalctl -o cat -u "node-*" -u "launcher-*"'), /secret-of-|"755224"/)
  })
})
