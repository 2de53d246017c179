import t from 'tap'
import { ClusterKey } from '../../src/auth/cluster-key.ts'
import { SecretBox } from '../../src/credentials/secrets/secret-box.ts'
import { secretProblem } from '../../src/credentials/secrets/secret-rules.ts'
import { Secrets } from '../../src/credentials/secrets/secrets.ts'
import { StoredVariables } from '../../src/credentials/secrets/stored-variables.ts'
import { resealSecrets } from '../../src/database/stores/credentials/reseal-secrets.ts'
import { secretStore } from '../../src/database/stores/credentials/secret-store.ts'
import { PostgresJobStore } from '../../src/database/stores/jobs/job-store.ts'
import { PostgresScheduleStore } from '../../src/database/stores/jobs/schedule-store.ts'
import { rewriteVariables } from '../../src/database/stores/jobs/variable-rows.ts'
import { PostgresUserChanges } from '../../src/database/stores/users/user-changes.ts'
import { PostgresUserStore } from '../../src/database/stores/users/user-store.ts'
import { checkRequest } from '../../src/jobs/requests/check-request.ts'
import { jobRequest } from '../../src/jobs/requests/job-request.ts'
import { siteVariables } from '../../src/placement/limits.ts'
import { sharedDatabase } from '../fixtures/database.ts'
import { newJob } from '../fixtures/jobs/job.ts'

const database = await sharedDatabase(t)
t.beforeEach(() =>
  database.query('truncate atelier.secrets, atelier.jobs, atelier.schedules cascade'),
)

const FORM = { name: 'KEY', isFile: false, isAutomatic: true }
const VARIABLES = { API_KEY: 'made-up-4711' }
const keyOf = (fill: number) => new ClusterKey(Buffer.alloc(32, fill))

/** Returns the parts of a node with this cluster key. Only ann is in the group class. */
function nodeWith(fill = 1) {
  const [box, store] = [new SecretBox(keyOf(fill)), secretStore(database)]
  const secrets = new Secrets({
    store,
    box,
    groupsOf: async (user) => (user === 'ann' ? ['class'] : []),
  })
  const variables = new StoredVariables({
    box,
    rewrite: (change) => rewriteVariables(database, 'clear', change),
  })
  const schedules = new PostgresScheduleStore({ database, variables })
  const timing = {
    cron: '* * * * *',
    timeZone: 'UTC',
    missed: 'skip',
    overlap: 'skip',
    enabled: true,
    nextAt: new Date(0),
  } as const
  return {
    box,
    secrets,
    schedules,
    jobs: new PostgresJobStore({ database, variables }),
    encrypt: () => variables.run(new AbortController().signal),
    got: async (user: string, own = {}) => (await secrets.ofRun(user, own)).variables,
    set: (owner: string, value: string, form = {}) =>
      secrets.set(
        owner.startsWith('@')
          ? { user: null, group: owner.slice(1) }
          : { user: owner, group: null },
        { ...FORM, ...form },
        Buffer.from(value),
      ),
    schedule: (user: string, environment = {}) =>
      schedules.insert(
        {
          ...timing,
          id: user,
          user,
          name: 'nightly',
          request: jobRequest({ script: '/a.sh', environment }),
        },
        null,
      ),
  }
}

async function clearRows(): Promise<number> {
  const tables = ['jobs', 'schedules', 'secrets'].map(
    (name) => `select from atelier.${name} as own where own::text like '%made-up%'`,
  )
  return (await database.query(tables.join(' union all '))).length
}

t.test("a run gets its own variable, else its user's secret, else that of a group", async (t) => {
  const { set, got, secrets } = nodeWith()
  await set('@class', 'of the class')
  t.strictSame([await got('ann'), await got('ben')], [{ KEY: 'of the class' }, {}])
  await set('ann', 'made-up')
  t.strictSame(
    [await got('ann'), await got('ben'), await got('ann', { KEY: 'own' })],
    [{ KEY: 'made-up' }, {}, {}],
  )
  t.equal(await clearRows(), 0)
  t.notMatch(JSON.stringify(await secrets.list('ann')), /sealed|made-up/)
  await secrets.remove({ user: 'ann', group: null }, 'KEY')
  await t.rejects(secrets.remove({ user: 'ann', group: null }, 'KEY'), { code: 'NOT_FOUND' })
  t.strictSame(await got('ann'), { KEY: 'of the class' })
})

t.test('a secret on request reaches only the runs that name it', async (t) => {
  const { set, got } = nodeWith()
  await set('ann', 'a', { isAutomatic: false })
  t.strictSame([await got('ann'), await got('ann', { ATELIER_SECRETS: 'KEY' })], [{}, { KEY: 'a' }])
  await t.rejects(got('ben', { ATELIER_SECRETS: 'KEY' }), /no secret KEY/)
})

t.test('names, bytes and sizes that a run could not get are refused', async (t) => {
  const problem = (form: object, value = Buffer.from('a'), others: number[] = []) =>
    secretProblem({ ...FORM, ...form }, value, others)
  for (const name of ['A=b', '1A', 'HOME', 'ATELIER_TOKEN']) t.ok(problem({ name }), name)
  for (const bytes of [[], [0], [255]]) t.ok(problem({}, Buffer.from(bytes)))
  t.equal(problem({ isFile: true }, Buffer.alloc(32_768), [98_304]), undefined)
  t.match(problem({ isFile: true }, Buffer.alloc(32_769)), '32 KiB')
  t.match(problem({}, undefined, [131_072]), '128 KiB')
})

t.test('secrets follow a rename, and never pass to an heir', async (t) => {
  const { set, got } = nodeWith()
  const changes = new PostgresUserChanges({ database })
  for (const name of ['cyd', 'heir'])
    await new PostgresUserStore({ database }).noteUse(name, { uid: 1000 })
  await set('cyd', 'a')
  await changes.rename('cyd', 'dan')
  t.strictSame([await got('cyd'), await got('dan')], [{}, { KEY: 'a' }])
  await changes.release('dan', 'heir', 'dan:former-1')
  t.strictSame([await got('dan'), await got('heir')], [{}, {}])
})

t.test(
  'variables are encrypted at once, and the task encrypts those of existing rows',
  async (t) => {
    const { encrypt, jobs, schedules, schedule, box } = nodeWith()
    await jobs.insert(newJob({ id: 'before', environment: VARIABLES }), null)
    const due = await schedule('ann', VARIABLES)
    t.equal(await clearRows(), 0)
    await rewriteVariables(database, 'encrypted', (variables) => box.openVariables(variables))
    t.equal(await clearRows(), 2, 'as release 0.3.0 has stored them')

    await encrypt()
    await jobs.insert(newJob({ id: 'after', environment: VARIABLES }), null)
    await schedule('ben', VARIABLES)
    const tick = newJob({ id: 'tick', environment: VARIABLES, schedule: due.id, tick: due.nextAt })
    t.has(await schedules.run(due, null, tick, null), { job: { environment: VARIABLES } })
    t.equal(await clearRows(), 0)
    const all = [
      ...(await jobs.unfinished()),
      ...(await schedules.list()).map(({ request }) => request),
    ]
    t.strictSame(
      all.map(({ environment }) => environment),
      Array.from({ length: 5 }, () => VARIABLES),
    )
  },
)

t.test(
  'values follow a new cluster key; without the old one, they are named and nothing runs without them',
  async (t) => {
    const [first, second, third] = [nodeWith(1), nodeWith(2), nodeWith(3)]
    await first.set('ann', 'a')
    await Promise.all([
      first.schedule('ann'),
      first.schedule('ben', VARIABLES),
      first.schedule('cyd'),
    ])
    t.strictSame(await resealSecrets(database, { current: keyOf(2), old: keyOf(1) }), {
      secrets: [],
      schedules: [],
    })
    t.strictSame(
      [await second.got('ann'), (await second.schedules.get('ben'))?.request.environment],
      [{ KEY: 'a' }, VARIABLES],
    )

    t.strictSame(await resealSecrets(database, { current: keyOf(3), old: undefined }), {
      secrets: ['KEY of ann'],
      schedules: ['nightly of ann (KEY)', 'nightly of ben (API_KEY)'],
    })
    const all = await third.schedules.list()
    t.strictSame(
      all.filter(({ enabled }) => enabled).map(({ user }) => user),
      ['cyd'],
    )
    t.throws(() => all.forEach(({ request }) => checkRequest(request, {})), /lost .*: API_KEY\./)
    await t.rejects(third.got('ann'), /KEY was lost/)
  },
)

t.test("the loss of a group's secret pauses the schedules of its members", async (t) => {
  const { set, schedule } = nodeWith(1)
  await Promise.all([set('@class', 'a'), schedule('ann'), schedule('ben')])
  const keys = { current: keyOf(2), old: undefined }
  t.strictSame(
    await resealSecrets(database, keys, async (user) => (user === 'ann' ? ['class'] : [])),
    {
      secrets: ['KEY of @class'],
      schedules: ['nightly of ann (KEY)'],
    },
  )
})

t.test("the site's variables of all tables add up", async (t) => {
  const limits = {
    '*': { variables: ['A=1', 'B=1'] },
    '@class': { variables: ['B=x=y'] },
    '@other': { variables: ['C=3'] },
  }
  t.strictSame(siteVariables(limits, 'ann', ['class']), { A: '1', B: 'x=y' })
})
