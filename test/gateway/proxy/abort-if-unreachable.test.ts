import { Socket } from 'node:net'
import t from 'tap'
import type { AtelierError } from '../../../src/errors.ts'
import { abortIfUnreachable } from '../../../src/gateway/proxy/exchange.ts'
import type { Target } from '../../../src/gateway/proxy/target.ts'
import { until } from '../../fixtures/until.ts'
import { strictly } from '../../fixtures/strictly.ts'

const EVERY_MS = 5
const peer = { name: 'node-2', url: 'http://node-2', failed: false }

/** Returns a pending request to a target that `connect` reaches, and the errors that end the request. */
function underWay(connect: () => Promise<Socket>, more: Partial<Target> = { peer }) {
  const told: AtelierError[] = []
  const exchange = {
    target: { connect, ...more } as Target,
    isEnded: false,
    giveUp: (error: AtelierError) => void told.push(error),
  }
  return { told, exchange }
}

t.test('a request is aborted when its node becomes unreachable', async (t) => {
  let looks = 0
  const { told, exchange } = underWay(async () => {
    looks++
    if (looks > 2) throw new Error('there is no way')
    return new Socket()
  })
  abortIfUnreachable(exchange, EVERY_MS)
  await until(() => told.length > 0)
  t.equal(looks, 3, 'the request continues while the node is reachable')
  t.match(told, strictly([{ code: 'IDE_UNREACHABLE' }]), 'this error prevents a retry')
})

t.test(
  'a request is not aborted if it has a response, has ended or goes to no other node',
  async (t) => {
    let looks = 0
    const unreachable = async () => {
      looks++
      throw new Error('there is no way')
    }
    const answered = underWay(unreachable)
    answered.exchange.isEnded = true
    abortIfUnreachable(answered.exchange, EVERY_MS)
    abortIfUnreachable(underWay(unreachable).exchange, EVERY_MS)()
    abortIfUnreachable(underWay(unreachable, {}).exchange, EVERY_MS)
    // When this request is aborted, the others would also have been aborted.
    const cut = underWay(unreachable)
    abortIfUnreachable(cut.exchange, EVERY_MS)
    await until(() => cut.told.length > 0)
    t.equal(looks, 1)
  },
)
