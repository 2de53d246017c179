import t from 'tap'
import { appsTable } from '../../../src/config/tables/apps-table.ts'
import { chooseApp, chooseAppAgain } from '../../../src/ides/apps/chosen-app.ts'

const FIELDS = [
  { name: 'mode', type: 'choice', choices: ['fast', 'exact'] },
  { name: 'size', type: 'number', min: 1, max: 8, default: 4 },
  { name: 'constructor', type: 'text' },
  { name: 'data', type: 'file', required: true },
]
const appsWith = (fields: readonly object[]) =>
  new Map(Object.entries(appsTable.parse({ notes: { command: 'x', fields } })))
const choose = (given: Record<string, string>) =>
  chooseApp(appsWith(FIELDS), 'notes', { data: '/d', ...given }, '')

t.test('a missing field gets its default', async (t) => {
  t.strictSame(choose({})?.values, { mode: 'fast', size: '4', constructor: '', data: '/d' })
  t.strictSame(
    [choose({ size: '1' })?.values['size'], choose({ size: '8' })?.values['size']],
    ['1', '8'],
  )
})

t.test('a wrong value is refused with its field', async (t) => {
  for (const [field, value, problem] of [
    ['mode', '', 'must be one of: fast, exact'],
    ['size', '0.5', 'must be at least 1'],
    ['size', '9', 'must be at most 8'],
    ['size', '0x2', 'must be a number, such as 4 or 0.5'],
    ['constructor', 'a\0', 'must not contain control characters'],
    ['constructor', 'a'.repeat(1001), 'must have at most 1000 characters'],
    ['data', '', 'needs a value'],
    ['data', '--help', 'must be an absolute path'],
    ['other', 'a', 'is unknown. The known fields are: mode, size, constructor, data'],
  ] as const) {
    t.throws(() => choose({ [field]: value }), {
      code: 'BAD_REQUEST',
      message: `fields.${field}: ${problem}.`,
    })
  }
})

t.test('a built-in IDE is no app, and has no fields', async (t) => {
  t.equal(chooseApp(new Map(), 'vscode', {}, ''), undefined)
  t.throws(() => chooseApp(new Map(), 'vscode', { a: '' }, ''), /fields\.a: is unknown/)
  t.notOk(appsTable.safeParse({ vscode: { command: 'x' } }).success)
})

t.test('a restart keeps the values whose fields still exist', async (t) => {
  const earlier = choose({ mode: 'exact' })
  t.strictSame(earlier && chooseAppAgain(appsWith(FIELDS.slice(0, 1)), earlier)?.values, {
    mode: 'exact',
  })
})
