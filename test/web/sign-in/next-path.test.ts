import assert from 'node:assert/strict'
import { fc } from '../../fixtures/properties.ts'
import t from 'tap'
import { nextPath } from '../../../src/web/sign-in/next-path.ts'

t.test('redirects only to paths of this site after sign-in', async (t) => {
  const cases: [wanted: string | null, next: string | null][] = [
    ['/', '/'],
    ['/sessions/abc', '/sessions/abc'],
    ['/s/abc/lab?reset=1#top', '/s/abc/lab?reset=1#top'],
    ['/a/../b', '/b'],
    [null, null],
    ['', null],
    ['sessions', null],
    ['//evil.example', null],
    ['/\\evil.example', null],
    ['/\t/evil.example', null],
    ['/\n/evil.example', null],
    ['/x/..//evil.example', null],
    ['https://evil.example/', null],
    ['javascript:alert(1)', null],
    ['/sign-in', null],
    ['/sign-in?next=/sign-in', null],
  ]
  for (const [wanted, next] of cases) {
    t.equal(nextPath(wanted, 'https://workbench.example'), next, JSON.stringify(wanted))
  }
})

t.test('the next page is always on this site and never the sign-in page', async () => {
  const origin = 'https://workbench.example'
  const piece = fc.constantFrom(
    '/',
    '//',
    '\\',
    '\t',
    '\n',
    '.',
    '..',
    '@',
    ':',
    '?',
    '#',
    'sign-in',
    'evil.example',
    '%2f',
    'https:',
    'javascript:',
    origin,
    'x',
    ' ',
    '\u00a0',
    '%5c',
  )
  const pieces = fc.array(piece, { maxLength: 8 }).map((each) => each.join(''))
  await fc.assert(
    fc.property(fc.oneof(pieces, fc.webPath(), fc.string({ unit: 'binary' })), (wanted) => {
      const next = nextPath(wanted, origin)
      if (next === null) return
      const url = new URL(next, origin)
      assert.equal(url.origin, origin)
      assert.match(next, /^\/(?![/\\])/)
      assert.ok(!url.pathname.startsWith('/sign-in'))
      const { pathname, search, hash } = new URL(wanted, origin)
      // Compare the parts, because the full URL may keep an empty query or fragment.
      assert.deepEqual([url.pathname, url.search, url.hash], [pathname, search, hash])
      assert.equal(nextPath(next, origin), next, 'a second call returns the same path')
    }),
    { numRuns: 1000 },
  )
})
