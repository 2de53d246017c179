import t from 'tap'
import { marksIn, newMark } from './marks.ts'

t.test('a secret is found at any place of a text in Base64', async (t) => {
  const secret = newMark('secret', 'p1')
  for (const before of ['', 'KEY=', 'NAME=']) t.strictSame(marksIn(btoa(before + secret)), [secret])
})
