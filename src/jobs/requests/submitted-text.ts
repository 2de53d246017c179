import { z } from 'zod'
import type { JobKind } from '../workbench-job.ts'

/** The largest text that a job carries. In base64, it must fit into a Secret of Kubernetes, which holds 1 MiB. */
export const TEXT_BYTES = 512 * 1024
/** The largest notebook that is read. Most of a notebook is output, which its job does not need. */
const NOTEBOOK_BYTES = 16 * 1024 * 1024

/** Stores the texts of scripts as they were submitted. Both methods throw DATABASE_UNAVAILABLE. */
export interface JobTexts {
  /** Stores a text, and returns its digest. */
  store(text: Buffer): Promise<string>
  get(digest: string | undefined): Promise<Buffer | undefined>
}

const notebookSchema = z.looseObject({
  cells: z
    .array(z.unknown())
    .max(10_000)
    .pipe(z.array(z.looseObject({ metadata: z.looseObject({}) }))),
})

/** Returns how many bytes of a file `textToRun` needs. The last byte shows that the file is too large. */
export function bytesToRead(kind: JobKind): number {
  return (kind === 'notebook' ? NOTEBOOK_BYTES : TEXT_BYTES) + 1
}

/** Returns the text that a job carries for the beginning of its file; undefined if the file is too large. */
export function textToRun(kind: JobKind, head: Buffer): Buffer | undefined {
  const text = kind === 'notebook' ? withoutOutputs(head) : head
  return text.length > TEXT_BYTES ? undefined : text
}

/** Removes the output of the cells that will run. An invalid notebook stays as it is, so that its job names the error. */
function withoutOutputs(file: Buffer): Buffer {
  try {
    const json = new TextDecoder('utf-8', { fatal: true }).decode(file)
    const notebook = notebookSchema.parse(JSON.parse(json))
    const cells = notebook.cells.map((cell) => {
      const isSkipped = [cell.metadata['tags']].flat().includes('skip-execution')
      const runs = cell['cell_type'] === 'code' && !isSkipped
      return runs ? { ...cell, outputs: [], execution_count: null } : cell
    })
    return Buffer.from(JSON.stringify({ ...notebook, cells }, null, 1))
  } catch {
    return file
  }
}
