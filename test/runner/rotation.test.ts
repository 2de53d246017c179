import t from 'tap'
import { rotation } from './rotation.ts'

const [A1, A2, B, C] = ['a/1.test.ts', 'a/2.test.ts', 'b', 'c/1.test.ts'].map(
  (name) => `test/long/${name}`,
) as [string, string, string, string]

t.test('each test comes first once in as many commits as there are tests', async (t) => {
  const firsts = [40, 41, 42, 43].map((count) => rotation([C, A2, B, A1], count)[0]?.[0])
  t.strictSame(firsts, [A1, A2, B, C])
})

t.test('the rotation has every test once, and keeps neighbours together', async (t) => {
  t.strictSame(rotation([A1, A2, B, C], 2), [[B], [C], [A1, A2]])
  t.strictSame(rotation([A1, A2, B, C], 1), [[A2], [B], [C], [A1]])
})
