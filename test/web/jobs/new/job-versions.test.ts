import t from 'tap'
import type { VersionView } from '../../../../src/environments/language-version.ts'
import { jobVersions } from '../../../../src/web/jobs/new/job-versions.ts'

const version = (id: string, language: 'python' | 'r', kernel = false) =>
  ({ id, language, label: id, kernel }) as VersionView
const ALL = [version('p1', 'python', true), version('p2', 'python'), version('r1', 'r')]
const idsOf = (...[kind, language, all]: Parameters<typeof jobVersions>) =>
  jobVersions(kind, language, all).options.map(({ value }) => value)

t.test('offers only versions that the kind of job can use', async (t) => {
  t.same(idsOf('python', 'python', ALL), ['p1', 'p2'])
  t.same(idsOf('python', 'r', ALL), [])
  t.same(jobVersions('r', 'r', ALL).note, 'r1 is the only version.')
  t.same(idsOf('notebook', 'python', ALL), ['p1'], 'only versions with a kernel')
  t.same(idsOf('shell', 'python', ALL), ['p1', 'p2'])
  t.same(idsOf('command', 'python', ALL), [])
  t.same(idsOf(null, 'r', ALL), [])
})

t.test('the only R can be chosen if jobs would not find it in the PATH', async (t) => {
  t.same(idsOf('r', 'r', [{ ...version('r1', 'r'), outsidePath: true }]), ['r1'])
})
