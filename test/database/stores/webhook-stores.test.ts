import t from 'tap'
import { PostgresDeliveryStore } from '../../../src/database/stores/deliveries/delivery-store.ts'
import { PostgresJobStore } from '../../../src/database/stores/jobs/job-store.ts'
import { PostgresWebhookSecrets } from '../../../src/database/stores/deliveries/webhook-secrets.ts'
import type { WebhookDelivery as Delivery } from '../../../src/deliveries/webhooks/delivery-store.ts'
import { sharedDatabase } from '../../fixtures/database.ts'
import { until } from '../../fixtures/until.ts'
import { newJob } from '../../jobs/schedules/fixtures/schedules.ts'
import { strictly } from '../../fixtures/strictly.ts'

const db = await sharedDatabase(t)
const jobs = new PostgresJobStore({ database: db })
const store = new PostgresDeliveryStore({ database: db })
const url = 'https://hooks.example.org/x'

/** Inserts a job and ends it. */
async function ended(id: string, webhook: string | null = url): Promise<void> {
  await jobs.insert(newJob({ id, schedule: null, tick: null, webhook }))
  await jobs.update(id, 1, { state: 'Running' })
  await jobs.update(id, 2, { state: 'Finished', exitCode: 0 })
}

t.test('a job gets one webhook delivery when it ends', async (t) => {
  await jobs.insert(newJob({ id: 'unfinished', schedule: null, tick: null, webhook: url }))
  await jobs.update('unfinished', 1, { state: 'Running' })
  await jobs.update('unfinished', 2, { state: 'Lost' })
  t.strictSame(await store.ofJob('unfinished'), [], 'a lost job has not ended')
  await jobs.update('unfinished', 3, { state: 'Failed' })
  const [delivery, ...others] = await store.ofJob('unfinished')
  t.match(delivery, strictly({ user: 'ann', url, state: 'waiting', attempts: 0, tries: [] }))
  t.match(delivery?.id, /^msg_[0-9a-f]{32}$/)
  t.strictSame(others, [])
  await jobs.update('unfinished', 4, { outputBytes: 5 })
  t.strictSame(await store.ofJob('unfinished'), [delivery], 'later changes add no delivery')
  await ended('silent', null)
  t.strictSame(await store.ofJob('silent'), [])
  await db.query("delete from atelier.jobs where id = 'unfinished'")
  t.strictSame(await store.ofJob('unfinished'), [], 'the delivery is deleted with its job')
})

t.test(
  'one node at a time claims a delivery, and another can claim it after a timeout',
  async (t) => {
    for (const id of ['a', 'b', 'c']) await ended(id)
    const taken = (await Promise.all([1, 2, 3, 4, 5].map(() => store.claim(2, 5000)))).flat()
    t.strictSame(taken.map(({ job }) => job).toSorted(), ['a', 'b', 'c'])
    t.ok(taken.every(({ attempts }) => attempts === 1))
    const [first] = taken
    if (first === undefined) throw new Error('no delivery was claimed')
    const told = { at: new Date(0).toISOString(), status: 500, problem: 'It failed.' }
    await store.retry(first, 3_600_000, told)
    t.match(
      await store.ofJob(first.job),
      strictly([{ id: first.id, state: 'waiting', tries: [told] }]),
    )
    const again: Delivery[] = []
    await until(async () => again.push(...(await store.claim(10, 60_000))) >= 2)
    const silent = taken.map(({ job }) => job).filter((job) => job !== first.job)
    t.strictSame(
      again.map(({ job }) => job).toSorted(),
      silent.toSorted(),
      'a delivery that waits for its retry is not claimed',
    )
    const [second] = again
    if (second === undefined) throw new Error('no delivery was claimed')
    t.equal(second.attempts, 2)
    await store.finish({ ...second, attempts: 1 }, 'failed', told)
    t.match(
      await store.ofJob(second.job),
      strictly([{ state: 'waiting' }]),
      'ignores the result of an earlier attempt',
    )
    await store.finish(second, 'delivered', { ...told, status: 204, problem: null })
    await store.finish(second, 'failed', told)
    t.match(
      await store.ofJob(second.job),
      strictly([{ state: 'delivered', tries: [{ status: 204 }] }]),
    )
    const wait = (await store.untilDue()) ?? 0
    t.ok(wait > 0 && wait <= 60_000, `${wait} ms`)
  },
)

t.test('creates one secret per user, and keeps a replaced secret for a day', async (t) => {
  const secrets = new PostgresWebhookSecrets({ database: db })
  const made = await Promise.all([1, 2, 3].map(() => secrets.of('ann')))
  t.equal(new Set(made.map(({ seed }) => seed)).size, 1)
  t.equal(made[0]?.before, null)
  const replaced = await secrets.replace('ann')
  t.not(replaced.seed, made[0]?.seed)
  t.equal(replaced.before, made[0]?.seed)
  t.match(await secrets.of('ann'), replaced)
  await db.query("update atelier.webhook_secrets set made_at = now() - interval '25 hours'")
  t.match(await secrets.of('ann'), { seed: replaced.seed, before: null })
  t.match(await secrets.replace('bob'), { before: null })
})
