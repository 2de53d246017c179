import t from 'tap'
import { usagePeriod } from '../../../src/database/history/usage-report.ts'
import { detailsFilter, parseUsageFilter, usageQuery } from '../../../src/web/usage/usage-filter.ts'
import { parseUserFilter, shownUsers, userQuery } from '../../../src/web/users/user-filter.ts'
import { manyUsers } from '../../browser/user-scenes.ts'

const shown = (query: string) =>
  shownUsers(manyUsers(), parseUserFilter(query), Date.now()).map(({ name }) => name)

t.test('users can be filtered by access and activity, and sorted', async (t) => {
  t.strictSame(shown('activity=running'), ['user250'])
  t.equal(shown('activity=week').length, 7)
  t.strictSame(shown('activity=inactive-90').slice(0, 2), ['user000', 'user091'])
  t.strictSame(shown('access=locked&activity=inactive-30&sort=-active').slice(0, 2), [
    'user039',
    'user049',
  ])
  t.equal(shown('sort=-sessions')[0], 'user250')
  t.equal(shown('sort=active').at(-1), 'user000', 'an unknown time comes last')
})

t.test('an address keeps a filter, without its invalid values', async (t) => {
  const query = 'text=a%26b&access=locked&sort=-active'
  t.equal(userQuery(parseUserFilter(query)), query)
  t.equal(userQuery(parseUserFilter('access=x&activity=y&sort=constructor')), '')
  t.equal(usageQuery(parseUsageFilter('by=x&from=2026-13&to=2026-02&sort=y')), 'by=user&to=2026-02')
})

t.test('a row of usage leads to its details', async (t) => {
  const details = (query: string, name: string) =>
    usageQuery(detailsFilter(parseUsageFilter(query), name))
  t.equal(details('by=group&from=2026-01', 'lab'), 'by=user&from=2026-01&group=lab')
  t.equal(details('by=user&sort=-gpuHours', 'ann'), 'by=month&user=ann')
  t.equal(details('by=month', '2026-03'), 'by=user&from=2026-03&to=2026-03')
})

t.test('a report covers the current month in UTC, or 12 months if it is by month', async (t) => {
  const now = new Date('2026-03-31T23:59Z')
  t.strictSame(usagePeriod({ by: 'user' }, now), { from: '2026-03', to: '2026-03' })
  t.strictSame(usagePeriod({ by: 'month' }, now), { from: '2025-04', to: '2026-03' })
})
