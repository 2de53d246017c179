import t from 'tap'
import { csvLine, HISTORY_CSV_HEAD, historyCsv } from '../../../src/api/admin/history-csv.ts'
import { historyJson, useJson } from '../../../src/api/admin/history-json.ts'
import { noticeBody, noticeChanges } from '../../../src/api/admin/notice-json.ts'
import { requestedUsers, requireAdministrator } from '../../../src/api/others.ts'
import type { HistoryEntry } from '../../../src/database/history/history-entry.ts'
import { fc } from '../../fixtures/properties.ts'
import { strictly } from '../../fixtures/strictly.ts'

const at = (minute: number) => new Date(Date.UTC(2026, 0, 1, 12, minute))
const entry: HistoryEntry = {
  kind: 'session',
  id: 'a',
  run: 'a.1',
  user: 'ann',
  name: 'thesis',
  ide: 'vscode',
  jobKind: null,
  node: 'n1',
  profile: null,
  createdAt: at(0),
  startedAt: at(1),
  endedAt: at(31),
  state: 'Stopped',
  reason: null,
  exitCode: null,
  cpuSeconds: 12.5,
  peakMemoryBytes: 2 ** 30,
  isPeakExact: false,
}

t.test('the CSV export quotes cells correctly and escapes formulas', (t) => {
  for (const evil of ['=1+1', '+1', '-1', '@SUM(A1)', '\t=1', '\r=1', ' =1', '|cmd', '%x', '＝1']) {
    const line = csvLine([evil, 'next'])
    t.match(line, /^"'/, JSON.stringify(evil))
    t.ok(line.endsWith(',next\r\n'))
  }
  t.equal(
    csvLine(['a,b', 'say "x"', 'two\nlines', null, 1.5, -3]),
    '"a,b","say ""x""","two\nlines",,1.5,-3\r\n',
  )
  t.equal(csvLine(['plain', 'a-b', 'x=y']), 'plain,a-b,x=y\r\n')
  t.end()
})

t.test('no cell is a formula in a spreadsheet that splits at semicolons or tabs', async (t) => {
  t.equal(csvLine(['x;=1+1;.csv', 'a; b']), `"x;'=1+1;.csv",a; b\r\n`)
  const text = fc.string({ unit: fc.constantFrom(...';\t\r\n", =+-@a'.split('')) })
  await fc.assert(
    fc.property(fc.array(text), (cells) =>
      csvLine(['first', ...cells])
        .split(/[;\t\r\n]/)
        .every((cell) => !/^[" ]*[=+\-@]/.test(cell)),
    ),
  )
})

t.test('the duration of a run starts when the session became ready', (t) => {
  t.match(historyJson(entry), { seconds: 1800, startedAt: at(1).toISOString(), run: 'a.1' })
  t.equal(historyJson({ ...entry, startedAt: null }).seconds, 0)
  t.ok(HISTORY_CSV_HEAD.startsWith('\ufeffkind,'), 'spreadsheets recognise UTF-8')
  const columns = HISTORY_CSV_HEAD.trim().split(',')
  const cells = historyCsv(historyJson(entry)).trimEnd().split(',')
  t.equal(cells.length, columns.length)
  t.equal(cells[columns.indexOf('seconds')], '1800')
  t.equal(cells[columns.indexOf('peakMemoryBytes')], String(2 ** 30))
  const use = { count: 1, seconds: 1.4, cpuSeconds: 2.6 }
  t.match(useJson({ session: use, job: use }, at(0), at(1)), {
    sessions: { seconds: 1, cpuSeconds: 3 },
  })
  t.end()
})

t.test(
  'only administrators with the admin scope can read the history of other users',
  async (t) => {
    const ann = { user: 'ann', role: 'user', scopes: ['read', 'admin'] } as const
    t.strictSame(await requestedUsers(ann), { user: 'ann' })
    t.strictSame(await requestedUsers(ann, 'ann'), { user: 'ann' })
    await t.rejects(requestedUsers(ann, 'bob'), { code: 'ADMINISTRATORS_ONLY' })
    await t.rejects(requestedUsers(ann, '*'), { code: 'ADMINISTRATORS_ONLY' })
    const root = { ...ann, role: 'administrator' } as const
    t.strictSame(await requestedUsers(root, 'bob'), { user: 'bob' })
    t.strictSame(await requestedUsers(root, '*'), { users: undefined })
    await t.rejects(requestedUsers({ ...root, scopes: ['read'] }, '*'), { code: 'FORBIDDEN_SCOPE' })
    t.throws(() => requireAdministrator(ann), { code: 'ADMINISTRATORS_ONLY' })
  },
)

t.test('a notice is plain text without control characters', (t) => {
  t.match(noticeBody.parse({ text: ' two\nlines ' }), {
    text: 'two\nlines',
    severity: 'info',
    from: null,
    until: null,
    dismissible: true,
  })
  for (const text of ['', '  ', 'a\u0000b', 'a\u001b[31m', 'x'.repeat(1001), '\ud800']) {
    t.equal(noticeBody.safeParse({ text }).success, false, JSON.stringify(text.slice(0, 9)))
  }
  t.equal(noticeBody.safeParse({ text: 'x', severity: 'fatal' }).success, false)
  t.equal(noticeBody.safeParse({ text: 'x', html: true }).success, false)
  t.match(
    noticeBody.parse({ text: 'x', until: '2026-01-01T10:00:00+02:00' }).until,
    strictly(new Date('2026-01-01T08:00:00Z')),
  )
  t.strictSame(noticeChanges.parse({ until: null }), { until: null })
  t.end()
})
