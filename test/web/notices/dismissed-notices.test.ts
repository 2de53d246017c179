import t from 'tap'
import type { NoticeJson } from '../../../src/api/admin/notice-json.ts'
import { shownNotices, withDismissed } from '../../../src/web/notices/use-notices.ts'

const notice = (id: string, changes: Partial<NoticeJson> = {}): NoticeJson => ({
  id,
  text: id,
  severity: 'info',
  from: '',
  until: null,
  dismissible: true,
  createdBy: 'root',
  createdAt: '',
  version: 1,
  ...changes,
})

t.test('a dismissed notice stays hidden until it changes', (t) => {
  const [a, b] = [notice('a'), notice('b')]
  const marks = withDismissed([], a)
  t.strictSame(shownNotices([a, b], marks), [b])
  const changed = notice('a', { version: 2 })
  t.strictSame(shownNotices([changed, b], marks), [changed, b])
  const kept = notice('a', { dismissible: false })
  t.strictSame(shownNotices([kept], marks), [kept])
  t.end()
})

t.test('remembers at most 200 dismissed notices', (t) => {
  let marks: readonly string[] = []
  for (let n = 0; n < 500; n++) marks = withDismissed(marks, notice(String(n)))
  t.equal(marks.length, 200)
  t.equal(marks.at(-1), '499.1')
  t.strictSame(withDismissed(['a.1', 'b.1'], notice('a')), ['b.1', 'a.1'])
  t.end()
})
