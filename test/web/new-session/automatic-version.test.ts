import t from 'tap'
import type { VersionView } from '../../../src/environments/language-version.ts'
import { automaticLabel } from '../../../src/web/new-session/automatic-version.ts'

const version = (label: string, ...automaticIn: string[]): VersionView => ({
  id: label,
  language: label.startsWith('R') ? 'r' : 'python',
  version: '1.0',
  label,
  kernel: true,
  ...(automaticIn.length > 0 && { automaticIn }),
})

const PYTHONS = [
  version('personal', '/'),
  version('home', '~', '/h'),
  version('thesis', '/h/thesis'),
]

t.test('the automatic choice names the Python of the nearest project', async (t) => {
  for (const [folder, name] of [
    ['', 'home'],
    ['/h/thesis', 'thesis'],
    [' /h/thesis/notes/ ', 'thesis'],
    ['/h/thesis-2', 'home'],
    ['/srv', 'personal'],
  ] as const) {
    t.equal(automaticLabel('python', PYTHONS, { folder }), `${name}, automatic`, folder)
  }
})

t.test('the automatic choice names no version that would not run', async (t) => {
  const tooNew = [{ ...version('R 4.6', '/'), rstudioProblem: 'it needs 4.4' }]
  t.equal(automaticLabel('r', tooNew, { folder: '' }), 'R 4.6, automatic')
  t.match(
    automaticLabel('r', tooNew, { folder: '', isRstudio: true }),
    'RStudio was installed with',
  )
  t.match(automaticLabel('r', tooNew, { folder: '', isElsewhere: true }), 'cluster or image')
  t.match(automaticLabel('r', [...PYTHONS, version('R 4.4')], { folder: '' }), 'No R in PATH')
  t.equal(
    automaticLabel('r', [version('R 4.4')], { folder: '' }),
    'Automatic',
    'no version is known to be automatic',
  )
})
