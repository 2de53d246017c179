import t from 'tap'
import { idesFor } from '../../../src/web/projects/project-words.ts'

t.test('suggests the best available IDE for a project', (t) => {
  const all = ['jupyterlab', 'vscode', 'rstudio'] as const
  t.equal(idesFor('rstudio', all, 'vscode')[0], 'rstudio')
  t.equal(idesFor('git', all, null)[0], 'vscode')
  t.equal(idesFor('git', all, 'rstudio')[0], 'rstudio')
  t.strictSame(idesFor('rstudio', ['jupyterlab'], null), ['jupyterlab'])
  t.strictSame(idesFor('git', [], 'vscode'), [])
  t.end()
})
