import { setImmediate as nextTurn } from 'node:timers/promises'
import t from 'tap'
import { SignInQueue } from '../../../src/api/sign-in/sign-in-queue.ts'
import { AtelierError } from '../../../src/errors.ts'
import { until } from '../../fixtures/until.ts'

const NEVER_MS = 2 ** 30

/** Enters sign-ins that finish when the test calls their function in `begun`. */
function enterAll(queue: SignInQueue, names: readonly string[]) {
  const begun: (() => void)[] = []
  let isOver = false
  const tickets = names.map((name) =>
    queue.enter(name, async () => {
      if (!isOver) await new Promise<void>((resolve) => begun.push(resolve))
      return `cookie of ${name}`
    }),
  )
  const finishAll = () => {
    isOver = true
    for (const finish of begun) finish()
  }
  return { begun, tickets, finishAll }
}

const students = (count: number) => Array.from({ length: count }, (_, index) => `student${index}`)

t.test('four sign-ins run at once, and the others learn their position', async (t) => {
  const queue = new SignInQueue({ response: 1, turn: NEVER_MS })
  const { begun, tickets, finishAll } = enterAll(queue, students(7))
  t.teardown(finishAll)
  const [first = '', last = ''] = [tickets[0], tickets.at(-1)]
  t.equal(await queue.position(last), 6)
  t.equal(begun.length, 4)
  begun[0]?.()
  t.equal(await queue.redeem(first), 'cookie of student0')
  t.equal(await queue.position(last), 5)
  t.equal(begun.length, 5)
  finishAll()
  await until(async () => (await queue.position(last)) === undefined)
  t.equal(await queue.redeem(last), 'cookie of student6')
})

t.test('a sign-in that hangs does not hold up the others', async (t) => {
  const { begun, finishAll } = enterAll(new SignInQueue({ turn: 1 }), students(7))
  t.teardown(finishAll)
  t.ok(await until(() => begun.length === 7))
})

t.test('a ticket gives its result once, and only for a limited time', async (t) => {
  const queue = new SignInQueue({ result: 1 })
  const refused = queue.enter('ann', () => Promise.reject(new AtelierError('ACCOUNT_REFUSED')))
  await t.rejects(queue.redeem(refused), { code: 'ACCOUNT_REFUSED' })
  await t.rejects(queue.redeem(refused), { code: 'SIGN_IN_TIMED_OUT' })
  const forgotten = queue.enter('bob', async () => 'cookie')
  const error = await until(() => queue.position(forgotten).catch((reason: unknown) => reason))
  t.match(error, { code: 'SIGN_IN_TIMED_OUT' })
})

t.test('one user cannot fill the queue', async (t) => {
  const queue = new SignInQueue({ turn: NEVER_MS })
  const names = Array.from({ length: 10 }, () => 'ann')
  t.teardown(enterAll(queue, names).finishAll)
  t.throws(() => queue.enter('ann', async () => 'cookie'), { code: 'TOO_MANY_REQUESTS' })
  t.doesNotThrow(() => queue.enter('bob', async () => 'cookie'))
})

t.test('ten requests go to the provider at once, and a long wait is refused', async (t) => {
  const queue = new SignInQueue({ confirmation: 1 })
  const begun: (() => void)[] = []
  const confirm = () => queue.confirm(() => new Promise<void>((resolve) => begun.push(resolve)))
  const running = students(10).map(confirm)
  await nextTurn()
  t.equal(begun.length, 10)
  let refusal: unknown
  confirm().catch((error: unknown) => (refusal = error))
  t.match(await until(() => refusal), { code: 'SIGN_IN_UNAVAILABLE' })
  for (const finish of begun) finish()
  await Promise.all(running)
})
