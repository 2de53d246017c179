import { createHmac, randomBytes } from 'node:crypto'
import t from 'tap'
import { ClusterKey } from '../../../src/auth/cluster-key.ts'
import { retryWait } from '../../../src/deliveries/delivery-queue.ts'
import { shownSecret, signatureHeaders } from '../../../src/deliveries/webhooks/signature.ts'
import { WebhookSecrets } from '../../../src/deliveries/webhooks/webhook-secrets.ts'

t.test('signs the example of the Standard Webhooks specification correctly', async (t) => {
  const shown = 'MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw'
  const secret = Buffer.from(shown, 'base64')
  const headers = signatureHeaders(
    {
      id: 'msg_p5jXN8AQM9LWM0D4loKWxJek',
      sentAt: new Date(1614265330_999),
      body: '{"test": 2432232314}',
    },
    [secret],
  )
  t.strictSame(headers, {
    'webhook-id': 'msg_p5jXN8AQM9LWM0D4loKWxJek',
    'webhook-timestamp': '1614265330',
    'webhook-signature': 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=',
  })
  t.equal(shownSecret(secret), `whsec_${shown}`)
})

t.test('signs a message with each of two secrets', async (t) => {
  const secrets = [randomBytes(32), randomBytes(32)]
  const sentAt = new Date(5000)
  const headers = signatureHeaders({ id: 'm', sentAt, body: 'ü' }, secrets)
  const wanted = secrets.map(
    (secret) => `v1,${createHmac('sha256', secret).update('m.5.ü').digest('base64')}`,
  )
  t.equal(headers['webhook-signature'], wanted.join(' '))
})

t.test('each user has a separate secret, which also depends on the cluster key', async (t) => {
  let seeds: { seed: string; before: string | null } = { seed: 's', before: null }
  const store = {
    of: async () => seeds,
    replace: async () => (seeds = { seed: 'new', before: 's' }),
  }
  const clusterKey = new ClusterKey(randomBytes(32))
  const secrets = new WebhookSecrets({ store, clusterKey })
  const [ann] = await secrets.of('ann')
  t.equal(ann.length, 32)
  t.strictSame(await secrets.of('ann'), [ann], 'the secret does not change')
  t.notSame(await secrets.of('bob'), [ann])
  const elsewhere = new WebhookSecrets({ store, clusterKey: new ClusterKey(randomBytes(32)) })
  t.notSame(await elsewhere.of('ann'), [ann])
  const replaced = await secrets.replace('ann')
  t.equal(replaced.length, 2)
  t.notSame(replaced[0], ann)
  t.strictSame(replaced[1], ann, 'the previous secret remains valid for a time')
})

t.test('retries up to ten attempts within about a day, with increasing delays', async (t) => {
  let total = 0
  let before = 0
  for (let attempts = 1; attempts < 10; attempts++) {
    const wait = retryWait(attempts, 0) ?? 0
    t.ok(wait > before, `${wait} ms after ${attempts}`)
    t.ok((retryWait(attempts, 1) ?? 0) > wait)
    total += before = wait
  }
  t.equal(retryWait(10, 0), null)
  t.equal(retryWait(1, 0, 90_000), 90_000, 'the receiver can ask for a longer wait')
  t.equal(retryWait(3, 0, 1000), retryWait(3, 0), 'but not for a shorter one')
  t.equal(retryWait(10, 0, 90_000), null, 'and not for more attempts')
  const hours = total / 3_600_000
  t.ok(hours > 20 && hours < 25, `${hours} hours`)
})
