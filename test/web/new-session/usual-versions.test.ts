import t from 'tap'
import type { VersionView } from '../../../src/environments/language-version.ts'
import { usualVersions } from '../../../src/web/new-session/usual-versions.ts'

const versions = ['3.11', '3.12'].map((id): VersionView => ({
  id,
  language: 'python',
  version: id,
  label: id,
  kernel: true,
}))

t.test('without a dialog, a session uses the preferred version if it is available', async (t) => {
  for (const [ide, wish, python] of [
    ['vscode', '3.12', '3.12'],
    ['vscode', '', null],
    ['vscode', '2.7', null],
    ['rstudio', '3.12', null],
  ] as const) {
    t.same(
      usualVersions(ide, { data: versions, isPending: false }, () => wish),
      { python, r: null },
      `${wish} in ${ide}`,
    )
  }
})

t.test('while the versions are loading, a session asks for the preferred ones', async (t) => {
  const loading = { data: undefined, isPending: true }
  const first = (language: string) => (language === 'python' ? '3.12' : '')
  t.strictSame(usualVersions('vscode', loading, first), { python: '3.12', r: null })
  t.strictSame(usualVersions('rstudio', loading, first), { python: null, r: null })
})
