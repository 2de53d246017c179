import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { warningsIn } from '../../src/jobs/output/job-warnings.ts'
import { programText } from '../../src/system/program-text.ts'

const PROGRAM = programText(new URL(`file://${process.cwd()}/src/jobs/scripts/parameters.py`))
const cell = [
  '```{python}',
  '#| tags: [parameters]',
  'zip: str = "1"',
  'n = 1',
  'draft = True',
  'free = None',
  'code: str = None',
  'rate = 0.5',
  '```',
]
const document = ['```{python}', 'other = 1', '```', ...cell].join('\r\n')

function convert(t: Test, ...given: string[]) {
  const file = join(t.testdir({ 'a.qmd': document }), 'a.qmd')
  return spawnSync('python3', ['-I', '-c', PROGRAM, 'report', file, ...given], { encoding: 'utf8' })
}

t.test('a value gets the type of its default', async (t) => {
  const { stdout, stderr } = convert(t, 'zip=01234', 'n=010', 'draft=no', 'free=[1, 2]')
  t.strictSame([stdout, stderr], ['"zip": "01234"\n"n": 10\n"draft": false\n"free": [1, 2]\n', ''])
  t.equal(convert(t, 'code=123', 'rate=-inf').stdout, '"code": "123"\n"rate": -.inf\n')
  t.match(convert(t, 'n=0,5'), { status: 126, stderr: /n must be a number/ })
})

t.test('an unknown name is refused, and lost zeros are a warning', async (t) => {
  t.match(convert(t, 'other=1'), {
    status: 126,
    stderr: /no parameter other\. It has: zip, n, draft, free, code, rate .*--allow-fallback/,
  })
  t.match(warningsIn(convert(t, 'free=007').stderr).join(), /free loses its leading zeros/)
})
