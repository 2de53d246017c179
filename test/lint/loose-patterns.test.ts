import t from 'tap'
import { strictly } from '../fixtures/strictly.ts'
import { refusedBy } from './fixtures.ts'

t.test('the linter refuses patterns that accept more than they seem to', async (t) => {
  const refused = {
    'constant.ts': 'const wanted = { a: [1] }; t.match(x, { ...wanted })',
    'date.ts': 't.match(x, { at: new Date(0) })',
    'empty-list.ts': 't.match(x, [])',
    'empty-object.ts': 't.match(x, strictly({ a: {} }))',
    'empty-set.ts': 't.has(x, new Set())',
    'mapped.ts': 't.match(x, ids.map(String))',
    'nested-list.ts': 't.rejects(x, { problems: ["one"] })',
  }
  const accepted = {
    'fields.ts': 't.match(x, { a: 1, b: /b/, c: Object })',
    'same.ts': 't.strictSame(x, [{}])',
    'strictly.ts': 't.match(x, strictly({ a: [], at: new Date(0) }))',
  }
  t.strictSame(refusedBy(t, 'no-loose-patterns', { ...refused, ...accepted }), Object.keys(refused))
})

t.test(
  'a strict pattern refuses extra elements and other dates, but no extra fields',
  async (t) => {
    t.notMatch([1], strictly([]))
    t.notMatch({ a: [{ b: [1, 2] }] }, strictly({ a: [{ b: [1] }] }))
    t.notMatch({ at: new Date(1) }, strictly({ at: new Date(2) }))
    t.match([{ at: new Date(1), text: 'ab', more: 1 }], strictly([{ at: new Date(1), text: /a/ }]))
  },
)

t.test('an empty text in a pattern refuses other texts', async (t) => {
  t.notMatch({ stderr: 'warning' }, { stderr: '' })
})
