import t from 'tap'
import { findNamed } from '../../../src/cli/client/find-named.ts'

t.test('an id wins over a name, and a name over the beginning of an id', async (t) => {
  const all = [
    { id: 'aaaa11', name: 'one' },
    { id: 'aaaa22', name: 'one' },
    { id: 'cccc33', name: 'aaaa11' },
    { id: 'dddd44', name: 'cccc' },
    { id: 'eeee55', name: null },
  ]
  const cases: [text: string, ids: string[]][] = [
    ['aaaa11', ['aaaa11']],
    ['one', ['aaaa11', 'aaaa22']],
    ['cccc', ['dddd44']],
    ['aaaa', ['aaaa11', 'aaaa22']],
    ['eeee', ['eeee55']],
    ['eee', []],
    ['e55', []],
    ['none', []],
    ['', []],
  ]
  for (const [text, ids] of cases) {
    t.strictSame(
      findNamed(all, text).map(({ id }) => id),
      ids,
      text,
    )
  }
})
