import t from 'tap'
import { PostgresJobStore } from '../../src/database/stores/jobs/job-store.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { newJob } from '../fixtures/jobs/job.ts'
import { BOSS, type Credential, Site } from './fixtures/site.ts'

const database = await sharedDatabase(t)
const site = new Site(t, database)
const ANN = { name: 'ann', subject: '7d3c1a52-the-subject-of-ann' }
const RENAMED = { ...ANN, name: 'anna' }
const NEWCOMER = { name: 'ann', subject: '0b9e44f1-another-subject' }
const admin = () => site.node.userAdministration
const refused = (message: RegExp) => ({ code: 'ACCOUNT_REFUSED', message })
const usersOf = (credentials: readonly Credential[]) =>
  Promise.all(credentials.map((each) => each()))
const warningOf = async (name: string) => site.node.accounts.warningOf(await admin().findUser(name))

/** Returns the token and the schedule of ann, who has signed in to a new site. */
async function begin(method: Site['method'] = 'openid', person = ANN) {
  await site.reset({ ann: { uid: 2000 }, anna: { uid: 2001 } }, method)
  await site.signIn(person)
  return [await site.token('ann'), await site.schedule('ann')] as const
}

async function change(changes: Partial<Pick<Site, 'method' | 'issuer'>>): Promise<void> {
  await Object.assign(site, changes).restart()
}

t.test(
  'after a new name of the issuer, users keep everything and only sign in again',
  async (t) => {
    const own = await begin()
    await change({ issuer: `${site.issuer}/new` })
    t.match(await warningOf('ann'), /auth\.openid_issuer changed/)
    t.ok(site.node.accounts.accessEnd('ann'), 'the user sees when access ends')
    await admin().rebindUser('ann', BOSS)
    await site.signIn(ANN)
    t.strictSame(await usersOf(own), ['ann', 'ann'])
    t.equal(await warningOf('ann'), null)
    await t.rejects(site.signIn(NEWCOMER), refused(/another identity/), 'the rebind is used up')
  },
)

t.test('a short subject counts only at its own issuer', async (t) => {
  await begin('openid', { name: 'ann', subject: '42' })
  await change({ issuer: `${site.issuer}/new` })
  await t.rejects(site.signIn({ name: 'ann', subject: '42' }), refused(/another identity/))
  t.match(await site.signIn({ name: 'anna', subject: '42' }), { user: 'anna' })
})

t.test('after a rebind, credentials last until another subject signs in', async (t) => {
  const own = await begin()
  await admin().rebindUser('ann', BOSS)
  t.strictSame(await usersOf(own), ['ann', 'ann'])
  await site.signIn(NEWCOMER)
  t.strictSame(await usersOf(own), [undefined, undefined])
})

t.test('a lock refuses a rebind, and takes back an earlier one', async (t) => {
  await begin()
  await admin().rebindUser('ann', BOSS)
  await admin().lockUser('ann', null, BOSS)
  await t.rejects(admin().rebindUser('ann', BOSS), { code: 'USER_LOCKED' })
  await t.rejects(site.signIn(NEWCOMER), refused(/another identity/))
  await t.rejects(site.signIn(RENAMED), refused(/has locked this user/))
})

t.test('a renamed person is refused, and continues with the renamed account', async (t) => {
  const own = await begin()
  await t.rejects(site.signIn(RENAMED), refused(/ user rename ann anna$/))
  await t.rejects(admin().renameUser('ann', 'anna', BOSS), { message: /another uid/ })
  Object.assign(site.accounts, { ann: undefined, anna: { uid: 2000 } })
  const job = await new PostgresJobStore(site).insert(newJob({ user: 'ann' }), null)
  await t.rejects(admin().renameUser('ann', 'anna', BOSS), { code: 'USER_HAS_WORK' })
  await database.query(`update atelier.jobs set state = 'Finished', ended_at = now()`)
  await site.sessionToken('bob')
  const apps = (users: string[]) => [{ port: 8050, epoch: 1, users }]
  await database.query('update atelier.sessions set shared_apps = $1', [
    JSON.stringify(apps(['ann', 'cyd'])),
  ])

  await admin().renameUser('ann', 'anna', BOSS)
  await site.restart()
  t.strictSame(await usersOf(own), ['anna', 'anna'])
  t.equal((await new PostgresJobStore(site).get(job.id))?.user, 'anna')
  t.strictSame(await database.query('select shared_apps from atelier.sessions'), [
    { shared_apps: apps(['cyd', 'anna']) },
  ])
  t.match(await site.signIn(RENAMED), { user: 'anna' })
})

t.test('a renamed person can keep the account, and renewals continue', async (t) => {
  const own = await begin()
  await admin().aliasUser('ann', 'anna', BOSS)
  await site.renew(() => RENAMED)
  t.strictSame(await usersOf(own), ['ann', 'ann'])
  t.match(await site.signIn(RENAMED), { user: 'ann' })
})

t.test('a lock cancels the jobs that wait in Atelier or in a cluster', async (t) => {
  await begin()
  const jobs = new PostgresJobStore(site)
  const submit = (id: string) => jobs.insert(newJob({ id, user: 'ann' }), null)
  for (const id of ['waits', 'queued', 'runs']) await submit(id)
  for (const id of ['queued', 'runs']) await jobs.handOver(id, 1, null)
  await jobs.update('runs', 2, { state: 'Running' })
  await admin().lockUser('ann', null, BOSS)
  const stopped = `select id from atelier.jobs where desired = 'stopped' order by id`
  t.strictSame(await database.query(stopped), [{ id: 'queued' }, { id: 'waits' }])
  await submit('late')
  t.equal(await jobs.handOver('late', 1, null), undefined, 'a node has missed the lock')
})

t.test('after a change from PAM to a provider, unconfirmed credentials expire', async (t) => {
  const own = await begin('pam')
  await change({ method: 'openid' })
  t.strictSame(await usersOf(own), ['ann', 'ann'])
  t.match(await warningOf('ann'), /auth\.method changed/)
  await site.passMonth()
  await site.restart()
  t.strictSame(await usersOf(own), [undefined, undefined], 'a restart extends nothing')
})

t.test(
  'an upgrade lets credentials expire only if a password shows an earlier method',
  async (t) => {
    for (const [signedInBy, wanted] of [
      ['link', 'ann'],
      [null, 'ann'],
      ['pam', undefined],
    ] as const) {
      const [token] = await begin('pam')
      await database.query('delete from atelier.sign_in_method')
      await database.query('update atelier.users set signed_in_by = $1', [signedInBy])
      await change({ method: 'openid' })
      await site.passMonth()
      t.equal(await token(), wanted, `the last sign-in was by ${signedInBy}`)
    }
  },
)

t.test('a time with PAM costs the users of the provider nothing', async (t) => {
  const own = await begin()
  await change({ method: 'pam' })
  await change({ method: 'openid' })
  await site.signIn(ANN)
  t.strictSame(await usersOf(own), ['ann', 'ann'])
})

t.test('a refusal ends no access if the answer before it was lost', async (t) => {
  const lose = () => site.renew(() => 'lost')
  const refuse = () => site.renew(() => ({ ...ANN, isDisabled: true }))
  const [token] = await begin()
  await lose()
  await refuse()
  t.equal(await token(), 'ann')
  t.equal((await admin().findUser('ann')).renewal, null)

  await site.signIn(ANN)
  await lose()
  await site.renew(() => ANN)
  await refuse()
  t.equal(await token(), undefined, 'an answer in between shows that the token was valid')
})
