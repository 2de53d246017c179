import { objectOf, readNotebook, textOf } from '../../../../system/formats/notebook-json.ts'
import { MAX_LINES, plainText } from '../../../start/output-text.ts'

/** An output of a cell. `omitted` stands for one that the page cannot show. */
export type CellOutput =
  | { readonly kind: 'text'; readonly text: string; readonly isError: boolean }
  | { readonly kind: 'picture'; readonly url: string }
  | { readonly kind: 'markdown' | 'latex'; readonly text: string }
  | { readonly kind: 'html'; readonly html: string; readonly plain: string }
  | { readonly kind: 'omitted'; readonly what: string }

export interface Cell {
  readonly kind: 'markdown' | 'code' | 'raw'
  readonly source: string
  readonly count: number | null
  readonly outputs: readonly CellOutput[]
  /** The data URLs of the pictures that were pasted into the cell, by their names. */
  readonly attachments: ReadonlyMap<string, string>
}

export interface Notebook {
  readonly language: string
  readonly cells: readonly Cell[]
}

const PICTURES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/svg+xml'] as const
const INTERACTIVE = [
  [/plotly/, 'a Plotly figure'],
  [/widget-view/, 'a widget'],
  [/vega/, 'a Vega chart'],
  [/bokeh|holoviews/, 'a Bokeh figure'],
  [/javascript/, 'a script'],
] as const

/** Parses a Jupyter notebook of format 4; null if it is something else. */
export function parseNotebook(text: string): Notebook | null {
  const notebook = readNotebook(text)
  if (notebook === undefined) return null
  const { kernelspec, language_info: info } = objectOf(notebook['metadata'])
  return {
    language: textOf(objectOf(info)['name'] ?? objectOf(kernelspec)['language']) || 'python',
    cells: notebook.cells.map(cellOf),
  }
}

function cellOf(value: unknown): Cell {
  const { cell_type: type, source, execution_count: count, outputs, attachments } = objectOf(value)
  const pictures = Object.entries(objectOf(attachments)).map(
    ([name, data]) => [name, pictureOf(objectOf(data)) ?? ''] as const,
  )
  return {
    kind: type === 'markdown' || type === 'code' ? type : 'raw',
    source: textOf(source),
    count: typeof count === 'number' ? count : null,
    outputs: Array.isArray(outputs) ? outputs.flatMap(outputOf) : [],
    attachments: new Map(pictures),
  }
}

/** Returns an output in forms that need no script. */
export function outputOf(value: unknown): readonly CellOutput[] {
  const output = objectOf(value)
  const type = output['output_type']
  if (type === 'stream') return textOutput(textOf(output['text']), output['name'] === 'stderr')
  if (type !== 'error') return richOutput(objectOf(output['data']))
  const trace = Array.isArray(output['traceback']) ? output['traceback'].map(textOf).join('\n') : ''
  return textOutput(trace || `${textOf(output['ename'])}: ${textOf(output['evalue'])}`, true)
}

/** Chooses the best of the forms that the kernel has sent. */
function richOutput(data: Readonly<Record<string, unknown>>): readonly CellOutput[] {
  const url = pictureOf(data)
  if (url !== undefined) return [{ kind: 'picture', url }]
  const plain = textOf(data['text/plain'])
  const types = Object.keys(data).filter(
    (type) => !/^text\/(plain|html|markdown|latex)$/.test(type),
  )
  const what = INTERACTIVE.find(([name]) => types.some((type) => name.test(type)))?.[1]
  if (what !== undefined) return [{ kind: 'omitted', what }, ...textOutput(plain, false)]
  const html = textOf(data['text/html'])
  if (html !== '') return [{ kind: 'html', html, plain: plainText(plain) }]
  for (const kind of ['markdown', 'latex'] as const) {
    const text = textOf(data[`text/${kind}`])
    if (text !== '') return [{ kind, text }]
  }
  const json = data['application/json']
  if (json !== undefined) return textOutput(JSON.stringify(json, undefined, 2), false)
  const others = types.map((type): CellOutput => ({
    kind: 'omitted',
    what: `output of type ${type}`,
  }))
  return [...others, ...textOutput(plain, false)]
}

function pictureOf(data: Readonly<Record<string, unknown>>): string | undefined {
  const type = PICTURES.find((each) => data[each] !== undefined)
  if (type === undefined) return undefined
  const content = textOf(data[type])
  // A lone surrogate cannot be part of a URL.
  return type === 'image/svg+xml'
    ? `data:${type},${encodeURIComponent(content.replaceAll(/\p{Cs}/gu, '\ufffd'))}`
    : `data:${type};base64,${content.replaceAll(/\s/g, '')}`
}

function textOutput(text: string, isError: boolean): readonly CellOutput[] {
  if (text === '') return []
  const shown: CellOutput = { kind: 'text', text: plainText(text), isError }
  const isCut = text.split('\n').length > MAX_LINES + 1
  return isCut ? [{ kind: 'omitted', what: 'the first lines of a long output' }, shown] : [shown]
}
