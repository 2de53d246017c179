import t from 'tap'
import { highlight } from '../../../src/web/files/view/text/highlight.ts'
import { chooseView } from '../../../src/web/files/view/choose-view.ts'

t.test('the extension decides how a file is shown', async (t) => {
  t.strictSame(['a.PNG', 'b.csv', 'b.xlsx', 'c', 'a.constructor', 'x.html'].map(chooseView), [
    'picture',
    'table',
    'table',
    'text',
    'text',
    'page',
  ])
})

t.test('code is highlighted by its extension, and escaped', async (t) => {
  t.equal(
    highlight('x <- "<b>"', 'R'),
    'x <span class="hljs-operator">&lt;-</span> <span class="hljs-string">&quot;&lt;b&gt;&quot;</span>',
  )
  t.equal(highlight('pass', 'py'), '<span class="hljs-keyword">pass</span>')
  t.equal(highlight('pass', 'unknown'), null)
  t.equal(highlight('pass\n'.repeat(50_000), 'py'), null)
})
