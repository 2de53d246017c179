import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { parameterNotebook } from '../fixtures/jobs/parameter-notebook.ts'

const PROGRAM = join(import.meta.dirname, '../../src/jobs/scripts/parameters.py')

/** Returns the new cell, followed by the warnings. */
async function cellOf(t: Test, notebook: string, ...given: string[]): Promise<string> {
  const file = join(t.testdir({ 'a.ipynb': notebook }), 'a.ipynb')
  const { stdout, stderr } = await execa('python3', ['-I', PROGRAM, 'notebook', file, ...given])
  return JSON.parse(stdout) + stderr
}

t.test('values get the types of their defaults, and stay data', async (t) => {
  const cases = [
    ['a = 0.5', 'a=1', 'a = 1.0'],
    ['b = 3', 'b=010', 'b = 10'],
    ['c = "x"', 'c=007', "c = '007'"],
    ['d = ""', 'd=\'"\nimport os', String.raw`d = '\'"\nimport os'`],
    ['e = True', 'e=no', 'e = False'],
    ['f = []', 'f=["A", null]', "f = ['A', None]"],
    ['g = None', 'g=exit()', "g = 'exit()'"],
    ['h: str = None', 'h=1', "h = '1'"],
    ['i = None', 'i=false', 'i = False'],
    ['k: str | None = "x"', 'k=None', 'k = None'],
    ['l = "x"', 'l=None', "l = 'None'"],
    ['j = list("ab")', 'j=[1]', 'j = [1]'],
  ] as const
  const notebook = parameterNotebook(cases.map(([line]) => line).join('\n'))
  const cell = await cellOf(t, notebook, ...cases.map(([, given]) => given))
  t.strictSame(
    cell.split('\n').slice(1, -1),
    cases.map(([, , line]) => line),
  )
})

t.test('an unknown name, a wrong type and a missing tag are refused', async (t) => {
  const notebook = parameterNotebook('alpha = 0.5\ngenes = []')
  await t.rejects(cellOf(t, notebook, 'alhpa=1'), /no parameter alhpa. It has: alpha, genes/)
  await t.rejects(cellOf(t, notebook, 'alpha=0,1'), /must be a number/)
  await t.rejects(cellOf(t, notebook, 'genes=[exit()]'), /must be a list/)
  await t.rejects(cellOf(t, notebook.replace('"parameters"', ''), 'alpha=1'), /needs one cell/)
})

t.test(
  'a range of R is a vector, and a text in place of a computed default causes a warning',
  async (t) => {
    const notebook = parameterNotebook(
      'years <- 2020:2022\nsizes <- c(1, 2)\nday <- Sys.Date()',
      '',
      'R',
    )
    t.match(
      await cellOf(t, notebook, 'years=[2023]', 'sizes=[100000, null]', 'day=2026-06-01'),
      /c\(2023L\)\nsizes = c\(100000, NA\)\nday = "2026-06-01"\n.*Warning: The parameter day/,
    )
  },
)
