import t from 'tap'
import type { Span } from '../../../src/web/output/ansi-spans.ts'
import { markMatches } from '../../../src/web/output/mark-matches.ts'
import { parseLineNumber, sizeWords, toEndWords } from '../../../src/web/output/output-words.ts'

t.test('highlights matches, even across several colours', async (t) => {
  const span = (text: string, colour: string | null = null): Span => ({
    text,
    colour,
    styles: [],
    ink: null,
    ground: null,
  })
  const marked = (spans: readonly Span[], text: string, matchCase = false) =>
    markMatches(spans, text, matchCase).map((piece) =>
      piece.marked ? `[${piece.text}]` : piece.text,
    )
  t.strictSame(marked([span('one two one')], 'one'), ['[one]', ' two ', '[one]'])
  t.strictSame(marked([span('One one')], 'ONE'), ['[One]', ' ', '[one]'])
  t.strictSame(marked([span('One one')], 'one', true), ['One ', '[one]'])
  t.strictSame(marked([span('er', 'red'), span('ror')], 'error'), ['[er]', '[ror]'])
  t.strictSame(marked([span('aaaa')], 'aa'), ['[aa]', '[aa]'])
  t.strictSame(marked([span('text')], ''), ['text'])
  t.strictSame(
    marked([span('İx İ')], 'x'),
    ['İx İ'],
    'no highlight if lower case changes the length of the text',
  )
  t.strictSame(marked([], 'x'), [])
})

t.test('limits a line number to the existing lines', async (t) => {
  const cases: [text: string, lines: number, line: number | null][] = [
    ['1', 10, 0],
    [' 7 ', 10, 6],
    ['1,500,000', 2_000_000, 1_499_999],
    ['99', 10, 9],
    ['0', 10, 0],
    ['', 10, null],
    ['x', 10, null],
    ['1', 0, null],
  ]
  for (const [text, lines, line] of cases) t.equal(parseLineNumber(text, lines), line, text)
})

t.test('shows the size of the output and the number of new lines', async (t) => {
  t.equal(sizeWords({ lines: 1, bytes: 5 }), '1 line, 5 B')
  t.equal(sizeWords({ lines: 1_500_000, bytes: 100 * 2 ** 20 }), '1,500,000 lines, 100 MiB')
  t.equal(toEndWords(0), 'Jump to the end')
  t.equal(toEndWords(1), 'Jump to the end, 1 new line')
  t.equal(toEndWords(1234), 'Jump to the end, 1,234 new lines')
})
