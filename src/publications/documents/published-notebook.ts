import {
  type Json,
  type Notebook,
  objectOf,
  outputsOf,
  textOf,
} from '../../system/formats/notebook-json.ts'

/**
 * Returns a notebook with only its text and its results. Tracebacks and warnings quote code, and metadata may have
 * parameters, so these go too.
 */
export function withoutCode({ cells }: Notebook): Notebook {
  const kept = cells.flatMap((cell): readonly Json[] => {
    const { cell_type: type, source, attachments } = cell
    if (type === 'markdown') return [{ cell_type: type, metadata: {}, source, attachments }]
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

function publicOutput(output: Json): readonly Json[] {
  const { output_type: type, name, ename } = output
  if (type === 'error') return [{ output_type: type, ename, evalue: '', traceback: [] }]
  return type === 'stream' && name === 'stderr' ? [] : [output]
}
