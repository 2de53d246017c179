import t from 'tap'
import { isIncomplete } from '../../../src/web/files/view/is-incomplete.ts'

t.test('a page that needs other files or hosts is incomplete', async (t) => {
  for (const html of [
    '<img alt="a" src="figures/a.png">',
    "require.config({\n  paths: {\n    'plotly': ['https://cdn.example/plotly.min']",
    '  "vega": "https://cdn.example/vega",',
    'const js_urls = ["https://cdn.example/bokeh.js"]',
    '<script type="module">\n import "https://cdn.example/plotly.js"',
  ]) {
    t.equal(isIncomplete(html), true, html)
  }
})

t.test('embedded pictures and the scripts of formulas leave a page complete', async (t) => {
  const formulas = '<script src="https://cdn.example/katex.js"></script>'
  t.equal(isIncomplete(`<img src="data:image/png;base64,AA">${formulas}`), false)
})
