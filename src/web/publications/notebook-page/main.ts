// The script of the page that shows a published notebook. The page is in a sandbox, so the notebook's scripts may run.
import {
  type Json,
  objectOf,
  outputsOf,
  readNotebook,
  textOf,
} from '../../../system/formats/notebook-json.ts'
import {
  latexHtml,
  markdownHtml,
  type Markup,
  splitAtFormulas,
} from '../../files/view/notebook/markdown-html.ts'
import {
  type Cell,
  type CellOutput,
  outputOf,
  parseNotebook,
} from '../../files/view/notebook/parse-notebook.ts'
import { typeset } from '../../files/view/notebook/typeset.ts'
import { highlight } from '../../files/view/text/highlight.ts'
import { tryOr } from '../../../system/fallbacks.ts'
import './main.css'

declare const Plotly: { newPlot: (element: Element, figure: unknown) => Promise<unknown> }

const PLOTLY_TYPE = 'application/vnd.plotly.v1+json'
const PLOTLY_SCRIPT = new URL('plotly.js', document.querySelector('script')?.src).href
const main = document.querySelector('main') ?? document.body
const figures: { readonly element: Element; readonly figure: Json }[] = []

void show()
  .catch((error: unknown) =>
    main.append(note(`This notebook could not be shown. ${String(error)}`)),
  )
  .finally(() => main.removeAttribute('aria-busy'))

async function show(): Promise<void> {
  const response = await fetch(location.pathname)
  if (!response.ok) throw new Error('Reload the page.')
  const text = await response.text()
  const { cells = [], language = '' } = parseNotebook(text) ?? {}
  const outputs = readNotebook(text)?.cells.map(outputsOf) ?? []
  for (const [index, cell] of cells.entries())
    main.append(
      create(
        'section',
        ...sourceElements(cell, language),
        ...(outputs[index] ?? []).flatMap(outputElements),
      ),
    )
  for (const link of main.querySelectorAll('a[href]:not([href^="#"])'))
    link.setAttribute('target', '_blank')
  const scripts = [...main.querySelectorAll('script')]
  if (figures.length > 0)
    await load(
      Object.assign(create('script'), { src: PLOTLY_SCRIPT }),
      main.appendChild(create('span')),
    )
  for (const { element, figure } of figures)
    Plotly.newPlot(element, {
      ...figure,
      config: { responsive: true, ...objectOf(figure['config']) },
    }).catch(() => element.replaceWith(note('Not shown here: a Plotly figure')))
  for (const script of scripts) await run(script)
}

function sourceElements({ kind, source, attachments }: Cell, language: string): readonly Element[] {
  if (source === '') return []
  if (kind !== 'markdown') {
    const code = create('pre', source)
    code.className = 'code'
    code.innerHTML = highlight(source, kind === 'code' ? language : '') ?? code.innerHTML
    return [code]
  }
  const text = fromMarkup(markdownHtml(source))
  for (const picture of text.querySelectorAll<HTMLImageElement>('img[src^="attachment:"]'))
    picture.src =
      attachments.get(
        tryOr(() => decodeURIComponent(picture.src.slice('attachment:'.length)), ''),
      ) ?? ''
  for (const heading of text.querySelectorAll('h1, h2, h3, h4, h5, h6'))
    heading.id ||= heading.textContent.replaceAll(' ', '-')
  return [text]
}

/** Prefers the forms with scripts, which the page Files leaves out. */
function outputElements(output: Json): readonly Element[] {
  const data = objectOf(output['data'])
  const html = textOf(data['text/html'])
  if (PLOTLY_TYPE in data) {
    const element = create('div')
    figures.push({ element, figure: objectOf(data[PLOTLY_TYPE]) })
    return [element]
  }
  // R sends an htmlwidget as a whole page.
  if (objectOf(objectOf(output['metadata'])['text/html'])['isolated'] === true)
    return [Object.assign(create('iframe'), { srcdoc: html, title: 'Output' })]
  if (html !== '') return [fromMarkup({ html, formulas: [] })]
  const script = textOf(data['application/javascript'])
  if (script !== '') return [fromMarkup({ html: create('script', script).outerHTML, formulas: [] })]
  return outputOf(output).map(plainElement)
}

function plainElement(output: CellOutput): Element {
  switch (output.kind) {
    case 'picture':
      return Object.assign(create('img'), { src: output.url, alt: 'Output' })
    case 'omitted':
      return note(`Not shown here: ${output.what}`)
    case 'markdown':
      return fromMarkup(markdownHtml(output.text))
    case 'latex':
      return fromMarkup(latexHtml(output.text))
    case 'html':
      return create('pre', output.plain)
    case 'text':
      return Object.assign(create('pre', output.text), { className: output.isError ? 'error' : '' })
  }
}

function fromMarkup(markup: Markup): Element {
  const parts = splitAtFormulas(markup.html, markup).map((part) =>
    typeof part === 'string'
      ? part
      : (typeset(part, 'mathml') ?? create('code', part.source).outerHTML),
  )
  return Object.assign(create('div'), { className: 'rich', innerHTML: parts.join('') })
}

/** Runs a script, which browsers do not do for one that came from `innerHTML`. */
async function run(inert: HTMLScriptElement): Promise<void> {
  const script = create('script', inert.text)
  for (const { name, value } of inert.attributes) script.setAttribute(name, value)
  if (script.src === '' || !/^(?:|module|.*javascript)$/.test(script.type))
    inert.replaceWith(script)
  else await load(script, inert)
}

function load(script: HTMLScriptElement, place: Element): Promise<unknown> {
  return new Promise((resolve) => {
    for (const event of ['load', 'error']) script.addEventListener(event, resolve)
    place.replaceWith(script)
  })
}

function note(text: string): Element {
  return Object.assign(create('p', text), { role: 'note' })
}

function create<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag)
  element.append(...children)
  return element
}
