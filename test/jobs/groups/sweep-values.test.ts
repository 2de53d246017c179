import { execaSync } from 'execa'
import t from 'tap'
import {
  checkTable,
  combineLists,
  fillValues,
  resultLabel,
} from '../../../src/jobs/groups/sweep-values.ts'

const valuesOf = (list: string) => combineLists([list]).rows.flat()

t.test('lists combine in the order of the braces of bash', async (t) => {
  const byHand = execaSync('bash', ['-c', 'echo {0.1,a}/{08..11}/{1..-1}']).stdout
  const { rows } = combineLists(['a=0.1, a', 'b=08..11', 'c=1..-1'])
  t.equal(rows.map((row) => row.join('/')).join(' '), byHand)
})

t.test('brackets and quotes keep their commas', async (t) => {
  t.strictSame(valuesOf('genes=["A", "B"],[[1,2],[3]],"x, y",../data'), [
    '["A", "B"]',
    '[[1,2],[3]]',
    'x, y',
    '../data',
  ])
})

t.test('refuses lists that would not run what they seem to say', async (t) => {
  t.throws(() => valuesOf('alpha'), /as a name with its values/)
  for (const list of ['a=1,,2', 'a=1,', 'a=1, ,2'])
    t.throws(() => valuesOf(list), /empty value/, list)
  for (const list of ['a=0.1..0.5', 'a=1..10..2', 'a=1...5'])
    t.throws(() => valuesOf(list), /is no range/, list)
  t.throws(() => valuesOf('a=1..999999999999'), /more than 10,000 jobs/)
  t.throws(() => combineLists(['a=1..200', 'b=1..200']), /more than 10,000 jobs/)
  t.throws(() => checkTable(combineLists(['a=1', 'a=2'])), /a has values twice/)
})

const VALUES = [
  ['alpha', '{seed} $x'],
  ['seed', '7'],
] as const

t.test('a value replaces its place, or else follows the arguments', async (t) => {
  const fill = (kind: 'python' | 'notebook', args: string[], environment = {}) =>
    fillValues({ kind, args, environment }, VALUES)
  t.strictSame(fill('python', ['-v']).args, ['-v', '{seed} $x', '7'])
  t.strictSame(fill('python', ['--a={alpha}', '${HOME}', '{print}'], { SEED: '{seed}' }), {
    args: ['--a={seed} $x', '${HOME}', '{print}'],
    environment: { SEED: '7' },
  })
  t.strictSame(fill('notebook', ['n={seed}']).args, ['n=7', 'alpha={seed} $x'])
  t.throws(() => fill('python', ['{alhpa}', '{seed}']), /no value for \{alhpa\}/)
  t.throws(() => fill('notebook', ['seed=1']), /seed is also a fixed parameter/)
})

t.test("a result's name has its values, but no folder", async (t) => {
  t.equal(
    resultLabel([
      ['alpha', '0.1'],
      ['file', '../a b/c'],
    ]),
    'alpha=0.1,file=.._a_b_c',
  )
})
