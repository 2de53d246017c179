import {
  type Json,
  type Notebook,
  objectOf,
  outputsOf,
  textOf,
} from '../../system/formats/notebook-json.ts'

/** A comment in Markdown. The group is code, in which the same characters are text. */
const COMMENT = /(```[^]*?(?:```|$)|`[^`\n]*`)|<!--[^]*?(?:-->|$)/g
/** The marks of Quarto, and the tags of Jupyter Book and nbconvert. */
const HIDING_OPTION = /^#\| *(?:include|output): *false\b/im
const HIDING_TAG = /^(?:remove|hide)[-_](?:cell|output)$/

/**
 * Returns a notebook with only its text and its results. Tracebacks and warnings quote code, and metadata may have
 * parameters, so these go too. So do comments, and the cells that the author has hidden.
 */
export function withoutCode({ cells }: Notebook): Notebook {
  const kept = cells.flatMap((cell): readonly Json[] => {
    const { cell_type: type, source, attachments } = cell
    if (isHidden(cell)) return []
    const text = textOf(source).replaceAll(COMMENT, '$1')
    if (type === 'markdown') return [{ cell_type: type, metadata: {}, source: text, attachments }]
    const outputs = outputsOf(cell).flatMap(publicOutput)
    if (type !== 'code' || outputs.length === 0) return []
    return [{ cell_type: type, metadata: {}, source: '', execution_count: null, outputs }]
  })
  return { nbformat: 4, nbformat_minor: 4, metadata: {}, cells: kept }
}

/** Returns whether a cell with code has not run. */
export function isIncomplete({ cells }: Notebook): boolean {
  return cells.some(
    (cell) =>
      cell['cell_type'] === 'code' &&
      cell['execution_count'] == null &&
      textOf(cell['source']).trim() !== '' &&
      !textOf(objectOf(cell['metadata'])['tags']).includes('skip-execution'),
  )
}

function isHidden({ cell_type: type, source, metadata }: Json): boolean {
  const { tags, jupyter } = objectOf(metadata)
  if (Array.isArray(tags) && tags.some((tag) => HIDING_TAG.test(textOf(tag)))) return true
  return (
    type === 'code' &&
    (objectOf(jupyter)['outputs_hidden'] === true || HIDING_OPTION.test(textOf(source)))
  )
}

function publicOutput(output: Json): readonly Json[] {
  const { output_type: type, name, ename } = output
  if (type === 'error') return [{ output_type: type, ename, evalue: '', traceback: [] }]
  return type === 'stream' && name === 'stderr' ? [] : [output]
}
