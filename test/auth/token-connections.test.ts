import t from 'tap'
import { TokenConnections } from '../../src/auth/token-connections.ts'
import { skipTimers } from './fixtures/clock.ts'

t.test(
  'a token that outlasts the longest timer sets none, which would expire at once',
  async (t) => {
    const connections = new TokenConnections()
    const delays = skipTimers(t)
    for (const left of [2 ** 31 - 1, 2 ** 31, Infinity]) connections.add('a', left, () => {})
    t.strictSame(delays, [2 ** 31 - 1])
  },
)

t.test('leaving a connection twice does not hide a later one', async (t) => {
  const connections = new TokenConnections()
  const leave = connections.add('a', Infinity, () => t.fail('ended after it was left'))
  leave()
  let ends = 0
  connections.add('a', Infinity, () => (ends += 1))
  leave()
  connections.end('a')
  t.equal(ends, 1)
})
