import t from 'tap'
import type { VersionView } from '../../../src/environments/language-version.ts'
import { offeredVersions } from '../../../src/web/new-session/offered-versions.ts'
import { strictly } from '../../fixtures/strictly.ts'

const python = (id: string, kernel: boolean): VersionView => ({
  id,
  language: 'python',
  version: id,
  label: `Python ${id}`,
  kernel,
})
const r = (id: string): VersionView => ({
  id,
  language: 'r',
  version: id,
  label: `R ${id}`,
  kernel: true,
})

for (const [what, ide, language, versions, offered] of [
  ['no versions before an IDE is chosen', null, 'r', [r('1'), r('2')], []],
  ['no choice if there is only one version', 'vscode', 'python', [python('1', true)], []],
  ['several versions', 'vscode', 'python', [python('1', true), python('2', false)], ['1', '2']],
  [
    'only versions with a kernel for Jupyter',
    'jupyterlab',
    'python',
    [python('1', true), python('2', false)],
    ['1'],
  ],
  [
    'no versions for Jupyter if none has a kernel',
    'jupyter-notebook',
    'python',
    [python('2', false)],
    [],
  ],
  [
    'versions of one language at a time',
    'jupyterlab',
    'r',
    [python('1', true), r('2'), r('3')],
    ['2', '3'],
  ],
  ['no Python for RStudio', 'rstudio', 'python', [python('1', true), python('2', true)], []],
] as const) {
  t.test(`a new session is offered ${what}`, async (t) => {
    const { options, note } = offeredVersions(ide, language, versions)
    t.strictSame(
      options.map(({ value }) => value),
      offered,
    )
    t.ok(options.length === 0 || note === null, 'there is no note if there is a choice')
  })
}

for (const [what, ide, language, versions, said] of [
  ['there is only one', 'vscode', 'r', [r('4.5')], /R 4\.5 is the only version/],
  ['there is no Python', 'vscode', 'python', [r('1'), r('2')], /No Python/],
  ['there is no other Python for Jupyter', 'jupyterlab', 'python', [], /own.*No other/],
  ['none has a kernel', 'jupyterlab', 'python', [python('1', false)], /ipykernel/],
  [
    'pip refuses to install a kernel',
    'jupyterlab',
    'python',
    [{ ...python('1', false), managed: true }],
    /own.*server's packages/,
  ],
  ['RStudio has no R', 'rstudio', 'r', [], /No R/],
] as const) {
  t.test(`explains why there is no choice: ${what}`, async (t) => {
    t.match(offeredVersions(ide, language, versions), strictly({ options: [], note: said }))
  })
}

t.test('an option says so if pip refuses to install packages there', async (t) => {
  const versions = [python('1', true), { ...python('2', true), managed: true as const }]
  const { options } = offeredVersions('vscode', 'python', versions)
  t.strictSame(
    options.map(({ label }) => label),
    ['Python 1', 'Python 2, without pip install'],
  )
})

t.test('RStudio is offered only the Rs that it can run, and a note names the others', async (t) => {
  const tooNew = ['4.5', '4.6'].map((id) => ({ ...r(id), rstudioProblem: 'it needs 4.4' }))
  const why = 'R 4.5 and R 4.6 are not offered, because it needs 4.4.'
  t.strictSame(offeredVersions('rstudio', 'r', [r('4.2'), r('4.4'), ...tooNew]), {
    options: ['4.2', '4.4'].map((id) => ({ value: id, label: `R ${id}` })),
    note: why,
  })
  t.strictSame(offeredVersions('rstudio', 'r', [...tooNew, r('4.4')]), {
    options: [],
    note: `RStudio uses R 4.4. ${why}`,
  })
  t.strictSame(offeredVersions('rstudio', 'r', tooNew), { options: [], note: why })
  t.equal(offeredVersions('jupyterlab', 'r', tooNew).options.length, 2)
})

t.test('the only R can be chosen if sessions would not find it in the PATH', async (t) => {
  for (const ide of ['jupyterlab', 'rstudio'] as const) {
    const { options } = offeredVersions(ide, 'r', [{ ...r('4.4'), outsidePath: true }])
    t.strictSame(options, [{ value: '4.4', label: 'R 4.4' }], ide)
  }
  const tooNew = { ...r('4.6'), rstudioProblem: 'it needs 4.5' }
  const { options } = offeredVersions('rstudio', 'r', [tooNew, { ...r('4.5'), outsidePath: true }])
  t.strictSame(options, [{ value: '4.5', label: 'R 4.5' }], 'also beside one that is too new')
})
