import t from 'tap'
import { hopFigures } from '../../bench/cases/compared.ts'
import { peersOf } from '../../bench/contenders/bench-node.ts'
import type { Series } from '../../bench/report/result.ts'

const series = (contender: string, rates: readonly number[], cpu: number): Series => ({
  contender,
  samples: rates.map((perSecond) => ({ perSecond, cpuMicroseconds: cpu })),
})

t.test('two hops are compared with one hop within each round', async (t) => {
  const measured = [
    series('atelier', [1000, 100, 900], 50),
    series('two-hops', [500, 50, 450], 110),
  ]
  t.same(hopFigures(measured), [
    { name: 'two hops compared with one: rate', value: 0.5, unit: 'x' },
    { name: 'two hops compared with one: CPU', value: 2.2, unit: 'x' },
  ])
})

t.test('two proxies that only forward are compared with one of them', async (t) => {
  t.same(hopFigures([series('floor', [1000], 40), series('two-floors', [600], 100)]), [
    { name: 'two floors compared with one: rate', value: 0.6, unit: 'x' },
    { name: 'two floors compared with one: CPU', value: 2.5, unit: 'x' },
  ])
})

t.test('the node with the session is the only peer, and sessions do not move', async (t) => {
  const peers = peersOf({ name: 'holder', url: 'http://127.0.0.1:1' })
  t.match(peers.get('holder'), { name: 'holder', url: 'http://127.0.0.1:1', failed: false })
  t.equal(peers.get('other'), undefined)
  await t.rejects(peers.refresh('s'), /no session moves/)
})
