import t from 'tap'
import { parseSweepTable, requireHeader } from '../../src/cli/jobs/sweep-table.ts'

const parse = (text: string) => parseSweepTable(text, 'runs.csv')
const TABLE = {
  names: ['alpha', 'label'],
  rows: [
    ['0,5', 'a b'],
    ['1', ''],
  ],
}

t.test('reads a table as spreadsheets, R and pandas save it', async (t) => {
  for (const text of [
    'alpha,label\n"0,5",a b\n1,\n',
    '\uFEFFalpha;label;\r\n0,5;a b;\r\n;;\r\n1;;\r\n',
    '\n\nalpha\tlabel\n0,5\t a b\n1\t',
    '"","alpha","label"\n"1","0,5","a b"\n"2",1,""\n',
  ])
    t.strictSame(parse(text), TABLE, text)
})

t.test('names what is wrong with another table', async (t) => {
  t.throws(() => parse('Runs of May\nalpha,label\n1,a\n'), /2 in row 2, but 1 in row 1.*no title/)
  t.throws(() => parse('Runs,\nalpha,label\n1,a\n'), /name of column 2/)
  t.throws(() => parse('0.1,7\n0.5,8\n'), /“0.1” as the name of column 1/)
  t.throws(() => parse('alpha\n'), /one row for each job/)
  t.throws(() => parse('alpha\n"1\n2\n'), /stray quote/)
})

t.test('a list without a header cannot lose its first row', async (t) => {
  t.throws(
    () => requireHeader(parse('a.csv\nb.csv\n'), 'runs.csv', []),
    /add \{a.csv\} to the arguments/,
  )
  t.doesNotThrow(() => requireHeader(TABLE, 'runs.csv', ['--alpha={alpha}']))
})
