import assert from 'node:assert/strict'
import { fc, runs } from '../../../fixtures/properties.ts'
import t from 'tap'
import { argumentsText, parseArguments } from '../../../../src/web/jobs/new/arguments.ts'

t.test('splits arguments like a shell', async (t) => {
  const cases: [text: string, args: string[]][] = [
    ['', []],
    ['  \n\t ', []],
    ['a  b\nc', ['a', 'b', 'c']],
    ['--title "A report" --empty ""', ['--title', 'A report', '--empty', '']],
    [`'it''s' "a \\"b\\" \\n"`, ['its', 'a "b" \\n']],
    [`a\\ b c\\`, ['a b', 'c\\']],
    [`x='$HOME *'`, ['x=$HOME *']],
  ]
  for (const [text, args] of cases) t.same(parseArguments(text), { args, problem: null }, text)
})

t.test('reports an unclosed quote', async (t) => {
  t.match(parseArguments('a "b c').problem, /double quote/)
  t.match(parseArguments("a 'b c").problem, /single quote/)
})

t.test('parses any arguments back from their text', async (t) => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary' })), (args) => {
      assert.deepEqual(parseArguments(argumentsText(args)), { args, problem: null })
    }),
    { numRuns: runs(100) },
  )
  t.equal(
    argumentsText(['--year', 'A report', '']),
    '--year "A report" ""',
    'quotes only where needed',
  )
})

t.test('a list or dictionary of a parameter keeps its quotes', async (t) => {
  const args = ['genes=["1001", "a]\\""]', 'by={"a": [1]}', 'n=1']
  t.strictSame(parseArguments(args.join(' '), true), { args, problem: null })
  t.strictSame(parseArguments(argumentsText([...args, 'x=[']), true).args, [...args, 'x=['])
  t.equal(parseArguments('genes=["A"', true).problem, 'A bracket is not closed.')
})
