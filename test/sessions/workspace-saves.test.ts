import t from 'tap'
import {
  isSaving,
  losesWorkspace,
  savingSentence,
  withReport,
} from '../../src/sessions/workspace-saves.ts'

const MINUTE = 60_000

t.test('a save gets time as long as it grows', async (t) => {
  t.equal(isSaving(withReport(undefined, 0, 0), 0), false, 'R has not begun')
  const begun = withReport(undefined, 5, 0)
  t.equal(isSaving(begun, MINUTE), true)
  t.equal(isSaving(withReport(begun, 5, 2 * MINUTE), 2 * MINUTE), false, 'it has stalled')
  t.equal(isSaving(withReport(begun, 6, 90 * MINUTE), 90 * MINUTE), true)
  t.equal(isSaving(withReport(begun, 7, 121 * MINUTE), 121 * MINUTE), false, 'but not forever')
})

t.test('the owner sees how much is saved', async (t) => {
  const sentence = (bytes: number) => savingSentence({ bytes, beganAt: 0, grewAt: 0 })
  t.equal(sentence(12), 'R is saving its workspace: 1 MB so far.')
  t.equal(sentence(1_940_000_000), 'R is saving its workspace: 1.9 GB so far.')
})

t.test('only an RStudio that was ready and did not exit with 0 has lost a workspace', async (t) => {
  const location = { kind: 'socket', path: '/s' } as const
  for (const exitCode of [74, 137, null]) {
    t.equal(losesWorkspace({ ide: 'rstudio', location }, { exitCode }), true)
  }
  t.equal(losesWorkspace({ ide: 'rstudio', location }, { exitCode: 0 }), false)
  t.equal(losesWorkspace({ ide: 'rstudio', location: null }, { exitCode: 143 }), false)
  t.equal(losesWorkspace({ ide: 'vscode', location }, { exitCode: 137 }), false)
})
