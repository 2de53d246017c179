import t from 'tap'
import { linkAddress, pictureAddress } from '../../../src/web/files/view/notebook/link-targets.ts'
import {
  latexHtml,
  markdownHtml,
  type Markup,
  splitAtFormulas,
} from '../../../src/web/files/view/notebook/markdown-html.ts'
import { parseNotebook } from '../../../src/web/files/view/notebook/parse-notebook.ts'
import { fc } from '../../fixtures/properties.ts'

function outputsOf(output: object) {
  return parseNotebook(JSON.stringify({ cells: [{ outputs: [output] }] }))?.cells[0]?.outputs
}

/** Returns the HTML with ‹inline› and «displayed» formulas. */
function shown(markup: Markup): string {
  return splitAtFormulas(markup.html.trim(), markup)
    .map((part) =>
      typeof part === 'string' ? part : part.isDisplay ? `«${part.tex}»` : `‹${part.tex}›`,
    )
    .join('')
}

t.test('each output appears in its best form, or is marked', async (t) => {
  const of = (data: object) => outputsOf({ output_type: 'display_data', data })
  const plain = { kind: 'text', text: 'x', isError: false }
  t.strictSame(of({ 'text/html': ['<b>', '1'], 'text/latex': '1', 'text/plain': 'x' }), [
    { kind: 'html', html: '<b>1', plain: 'x' },
  ])
  t.strictSame(of({ 'text/markdown': '**a**', 'text/plain': 'x' }), [
    { kind: 'markdown', text: '**a**' },
  ])
  t.strictSame(of({ 'text/latex': '$a$', 'text/plain': 'x' }), [{ kind: 'latex', text: '$a$' }])
  t.strictSame(of({ 'application/vnd.plotly.v1+json': {} }), [
    { kind: 'omitted', what: 'a Plotly figure' },
  ])
  t.strictSame(of({ 'application/vnd.plotly.v1+json': {}, 'image/png': 'AA\n' }), [
    { kind: 'picture', url: 'data:image/png;base64,AA' },
  ])
  t.strictSame(of({ 'application/vnd.jupyter.widget-view+json': {}, 'text/plain': 'x' }), [
    { kind: 'omitted', what: 'a widget' },
    plain,
  ])
  t.strictSame(of({ 'application/pdf': '', 'text/plain': 'x' }), [
    { kind: 'omitted', what: 'output of type application/pdf' },
    plain,
  ])
  t.strictSame(outputsOf({ output_type: 'stream', text: 'a\n'.repeat(6000) })?.[0], {
    kind: 'omitted',
    what: 'the first lines of a long output',
  })
})

t.test('formulas are safe from Markdown, and code and prices from formulas', async (t) => {
  const cases = {
    'So $y = a*x_1 + b*x_2$ and $$\\sum_{i=1}^n x_i$$':
      'So ‹y = a*x_1 + b*x_2› and «\\sum_{i=1}^n x_i»',
    '\\begin{align}a &= 1 \\\\\n- b\\end{align}': '«\\begin{align}a &= 1 \\\\\n- b\\end{align}»',
    '**$a<b$**': '<strong>‹a<b›</strong>',
    'From $5 to $6': 'From $5 to $6',
    '\\$a\\$': '$a$',
    '`df$a` and `df$b`': '<code>df$a</code> and <code>df$b</code>',
  }
  for (const [markdown, html] of Object.entries(cases)) {
    t.equal(shown(markdownHtml(markdown)), `<p>${html}</p>`)
  }
  t.equal(
    shown(markdownHtml('```r\na$b$c\n```\n$d$')),
    '<pre><code class="language-r">a$b$c\n</code></pre>\n<p>‹d›</p>',
  )
  t.equal(
    shown(latexHtml('If <a> \\(x\\): \\[y \\\\[1em] z\\]')),
    '<p>If &lt;a> ‹x›: «y \\\\[1em] z»</p>',
  )
})

t.test("pictures come from the notebook or the user's files, never from other hosts", async (t) => {
  const origin = { path: '/home/a/n.ipynb', attachments: new Map([['a b.png', 'data:image/png,']]) }
  t.equal(
    pictureAddress('../my%20plot.png', origin),
    '/api/v1/files/content?path=%2Fhome%2Fmy+plot.png',
  )
  t.equal(pictureAddress('attachment:a%20b.png', origin), 'data:image/png,')
  for (const source of ['https://example.org/a.png', '//example.org/a.png', '/api/v1/me', '']) {
    t.equal(pictureAddress(source, origin), null, source)
  }
  t.strictSame(
    ['https://example.org/', 'b.csv#x', 'javascript:alert(1)', '#top'].map((each) =>
      linkAddress(each, origin),
    ),
    ['https://example.org/', '/files/view?path=%2Fhome%2Fa%2Fb.csv', null, null],
  )
})

t.test('anything that claims to be a notebook can be parsed', async (t) => {
  await fc.assert(
    fc.property(fc.jsonValue(), fc.jsonValue(), (cell, output) => {
      parseNotebook(JSON.stringify({ cells: [cell, { cell_type: 'code', outputs: [output] }] }))
    }),
  )
  t.equal(parseNotebook('{'), null)
  t.equal(parseNotebook('{"worksheets":[]}'), null)
})
