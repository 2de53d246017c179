import t, { type Test } from 'tap'
import type { LauncherClient } from '../../../src/launcher/service/client.ts'
import { shellJob, until } from './fixtures/launcher-fixture.ts'
import { twoClusters } from './fixtures/two-clusters.ts'

const NEVER = new AbortController().signal

async function firstOf<T>(values: AsyncIterable<T>): Promise<T | undefined> {
  for await (const value of values) return value
  return undefined
}

/** Waits until the cluster "Odd" has this state. Returns its status. */
const odd = (client: LauncherClient, state: string) =>
  until(async () => {
    const { status, clusters } = await client.status()
    const found = clusters.find(({ name }) => name === 'Odd')
    return found?.state === state ? { ...found, launcher: status } : undefined
  })

/** Asserts that the other Launcher cluster still works. */
async function othersWork(t: Test, client: LauncherClient): Promise<void> {
  t.same(
    (await client.list(['a'])).map(({ id }) => id),
    ['one', 'two', 'bobs'],
    'the other Launcher cluster works',
  )
}

for (const [behaviour, problem] of [
  ['dies', /exited with code 3/],
  ['too new', /uses version 4 of the API instead of 3/],
] as const) {
  t.test(
    `a cluster with an unusable plugin is unavailable, with the reason: ${behaviour}`,
    async (t) => {
      const { client, notes } = await twoClusters(t, behaviour)
      const { launcher, ...cluster } = await odd(client, 'Unavailable')
      t.match(cluster, { isDefault: false, problem })
      t.equal(launcher, 'Yellow')
      t.ok(
        notes().filter((line) => line === 'start').length >= 5,
        'the Launcher keeps restarting the plugin',
      )
      await t.rejects(client.get('Odd:one'), { code: 'LAUNCHER_UNAVAILABLE' })
      await othersWork(t, client)
      const found = await client.find({ cluster: '*' })
      t.same(found.unavailable, ['Odd'], 'a list of all jobs names the unavailable cluster')
      t.equal(found.jobs.length, 3)
    },
  )
}

for (const behaviour of ['oversized', 'wrong answer']) {
  t.test(`a plugin is restarted after an invalid response: ${behaviour}`, async (t) => {
    const { client, notes } = await twoClusters(t, behaviour)
    await odd(client, 'Available')
    await client.get('Odd:one').catch(() => undefined)
    const job = await until(() => client.get('Odd:one').catch(() => undefined))
    t.match(job, { id: 'Odd:one', cluster: 'Odd' })
    t.equal(notes().filter((line) => line === 'start').length, 2)
    await othersWork(t, client)
    t.notOk((await client.status()).clusters[0]?.restarts, 'the other plugin is not restarted')
  })
}

t.test('a plugin that does not read its input is restarted', async (t) => {
  const { client, notes } = await twoClusters(t, 'deaf', { requestTimeout: 60_000 })
  await odd(client, 'Available')
  // The requests do not fit into the pipe and the read buffer of the plugin.
  const long = (i: number) => `Odd:${'x'.repeat(10_000)}${i}`
  const asked = Array.from({ length: 60 }, (_, i) => client.get(long(i)))
  const refused = await Promise.allSettled(asked)
  t.same(
    new Set(refused.map((each) => each.status === 'rejected' && each.reason.code)),
    new Set(['LAUNCHER_UNAVAILABLE']),
  )
  await until(() => notes().filter((line) => line === 'start').length > 1)
  await othersWork(t, client)
})

t.test('a request fails if the plugin returns another job than requested', async (t) => {
  const { client } = await twoClusters(t, 'wrong job')
  await odd(client, 'Available')
  for (const user of ['ada', '*']) {
    await t.rejects(client.as(user).get('Odd:one'), { code: 'INTERNAL' })
    await t.rejects(firstOf(client.as(user).follow('Odd:one', NEVER)), { code: 'INTERNAL' })
  }
  await othersWork(t, client)
})

t.test('if a plugin returns two jobs with the same ID, the first one counts', async (t) => {
  const { client } = await twoClusters(t, 'two of one')
  await odd(client, 'Available')
  const { jobs } = await client.find({ cluster: 'Odd' })
  t.same(
    jobs.map(({ id, user }) => [id, user]),
    [
      ['Odd:one', 'ada'],
      ['Odd:two', 'ada'],
      ['Odd:bobs', 'bob'],
    ],
  )
})

t.test(
  'the final status of a job never changes, even if the plugin reports another one',
  async (t) => {
    const { client } = await twoClusters(t, 'takes back')
    await odd(client, 'Available')
    for (let asked = 0; asked < 8; asked++) {
      t.match(await client.get('Odd:two'), { status: 'Finished', exitCode: 3 })
    }
  },
)

t.test('the owner of a job never changes, even if the plugin reports another one', async (t) => {
  const { client } = await twoClusters(t, 'gives away')
  await odd(client, 'Available')
  for (let asked = 0; asked < 8; asked++) {
    await client.find({ cluster: 'Odd' })
    t.equal(
      await client
        .as('bob')
        .get('Odd:one')
        .catch(() => undefined),
      undefined,
    )
  }
  const { jobs } = await client.as('bob').find({ cluster: 'Odd' })
  t.same(
    jobs.map(({ id }) => id),
    ['Odd:bobs'],
  )
})

t.test('a submission fails if the plugin starts the job for another user', async (t) => {
  const { client } = await twoClusters(t, 'steals')
  await odd(client, 'Available')
  const job = { ...shellJob('exit 0'), user: 'ada', cluster: 'Odd' }
  await t.rejects(client.submit(job, 'k'), { code: 'INTERNAL' })
})

t.test('an output stream is cancelled if the client reads too slowly', async (t) => {
  const { client, notes } = await twoClusters(t, 'endless')
  await odd(client, 'Available')
  const output = client.output('Odd:one', NEVER)[Symbol.asyncIterator]()
  t.match(await output.next(), { done: false, value: { type: 'stdout' } })
  await until(() => notes().includes('cancel 6'))
  await othersWork(t, client)
  await t.rejects(
    async () => {
      while (!(await output.next()).done);
    },
    { code: 'LAUNCHER_UNAVAILABLE' },
    'the client gets an error instead of a normal end',
  )
  t.ok((await client.tail('Odd:one', 1000)).length > 0, 'reading a tail has a time limit')
})

t.test(
  'a request that is too large for a plugin is refused without a restart of the plugin',
  async (t) => {
    const { client, notes } = await twoClusters(t, 'nothing', { maxMessageBytes: 70_000 })
    await odd(client, 'Available')
    const large = { ...shellJob('exit 0', { TEXT: 'x'.repeat(80_000) }), cluster: 'Odd' }
    await t.rejects(client.submit(large, 'k'), { code: 'BAD_REQUEST', message: /too large/ })
    t.match(await client.get('Odd:one'), { id: 'Odd:one' })
    t.equal(notes().filter((line) => line === 'start').length, 1)
  },
)

t.test('a plugin that crashes at each request for output still reports its jobs', async (t) => {
  const { client } = await twoClusters(t, 'crashes at output', { isForeign: true })
  for (const restarts of [0, 1, 2, 3, 3]) {
    t.match(await odd(client, 'Available'), { restarts })
    await t.rejects(firstOf(client.output('Odd:one', NEVER)), { code: 'LAUNCHER_UNAVAILABLE' })
  }
  t.match(await client.get('Odd:two'), { status: 'Finished', exitCode: 3 })
})

t.test('the end of an output is complete although its first byte comes late', async (t) => {
  const { client } = await twoClusters(t, 'slow output')
  await odd(client, 'Available')
  t.equal(await client.tail('Odd:one', 100), 'stdout\nstderr\n')
})
