import { fc } from '../fixtures/properties.ts'
import t from 'tap'
import {
  bearerTokenHash,
  isBearer,
  isBearerOf,
  isOurBearer,
  newBearerToken,
  readBearer,
  tokenFingerprint,
} from '../../src/auth/bearer.ts'

const characters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
const token = fc
  .array(fc.constantFrom(...characters.split('')), { minLength: 43, maxLength: 43 })
  .map((letters) => `atl_${letters.join('')}`)
const scheme = fc
  .tuple(...'bearer'.split('').map((letter) => fc.constantFrom(letter, letter.toUpperCase())))
  .map((letters) => letters.join(''))

t.test('a token has 256 random bits and a prefix for secret scanners', (t) => {
  const tokens = Array.from({ length: 100 }, newBearerToken)
  for (const each of tokens) t.match(each, /^atl_[\w-]{43}$/)
  t.equal(new Set(tokens.map((each) => bearerTokenHash(each).toString('hex'))).size, 100)
  t.end()
})

t.test('reads a token from its header, with the scheme in any case', async (t) => {
  const spaces = fc.integer({ min: 1, max: 5 }).map((count) => ' '.repeat(count))
  await fc.assert(
    fc.property(scheme, spaces, token, (word, space, text) => {
      t.equal(readBearer(`${word}${space}${text}`), text)
      t.ok(isOurBearer(`${word}${space}${text}`))
    }),
  )
})

t.test('reads only well-formed tokens of Atelier from a header', async (t) => {
  const pieces = fc.constantFrom('Bearer', 'bearer', ' ', '\t', 'atl_', ',', '=', '"', 'token ')
  const anything = fc
    .array(fc.oneof(pieces, token, fc.string({ unit: 'binary', maxLength: 20 })), { maxLength: 8 })
    .map((parts) => parts.join(''))
  await fc.assert(
    fc.property(fc.oneof(anything, fc.string({ unit: 'binary' })), (header) => {
      const read = readBearer(header)
      if (read === undefined) return
      t.match(read, /^atl_[A-Za-z0-9_-]{43}$/)
      t.ok(header.includes(read))
      t.ok(isOurBearer(header), 'a token of Atelier is never forwarded to an IDE')
    }),
    { numRuns: 1000 },
  )
})

t.test(
  'rejects other schemes and damaged tokens, but recognizes damaged tokens of Atelier',
  (t) => {
    const good = newBearerToken()
    const cases: [header: string, isOurs: boolean][] = [
      ['', false],
      [good, false],
      [`Basic ${good}`, false],
      [`token ${good}`, false],
      ['Bearer', false],
      [`Basic Bearer ${good}`, false],
      [`Bearer x${good}`, false],
      ['Bearer of-the-browser', false],
      [`Bearer${good}`, false],
      [`Bearer ${good}x`, true],
      [`Bearer ${good.slice(0, -1)}`, true],
      [`Bearer ${good} ${good}`, true],
      [`Bearer ${good}, Bearer ${good}`, true],
      [`Bearer ${good.slice(0, -1)}é`, true],
      ['bEARER   atl_', true],
      [`Bearer\t${good}`, true],
    ]
    for (const [header, isOurs] of cases) {
      t.equal(readBearer(header), undefined, header)
      t.equal(isOurBearer(header), isOurs, header)
    }
    t.end()
  },
)

t.test('a secret counts only as the whole bearer token', async (t) => {
  const cases: [header: string, isBearer: boolean, hasSecret: boolean][] = [
    ['Bearer secret', true, true],
    [' bearer  secret ', true, true],
    ['Bearer Secret', true, false],
    ['Bearer secret more', true, false],
    ['Bearer', true, false],
    ['Bearers secret', false, false],
    ['Basic Bearer secret', false, false],
    ['secret', false, false],
  ]
  for (const [header, ...wanted] of cases) {
    t.strictSame([isBearer(header), isBearerOf(header, 'secret')], wanted, header)
  }
})

t.test('ignores white space around a header', async (t) => {
  const token = newBearerToken()
  t.equal(readBearer(` Bearer ${token} `), token)
  t.ok(isOurBearer(` Bearer ${token} `))
})

t.test('the fingerprint of a token is the beginning of its SHA-256', async (t) => {
  t.equal(tokenFingerprint('abc'), 'ba7816bf8f01')
})
