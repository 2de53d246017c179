import { readFile, stat } from 'node:fs/promises'
import { kindOfFile } from '../../jobs/requests/file-kinds.ts'
import { bytesToRead, textToRun } from '../../jobs/requests/submitted-text.ts'
import type { JobKind } from '../../jobs/workbench-job.ts'

/** Returns the text of a job's file in base64; undefined if it is too large or cannot be read. The server then tries itself. */
export async function readSentText(
  path: string,
  chosenKind?: JobKind,
): Promise<string | undefined> {
  const kind = chosenKind ?? kindOfFile(path)
  try {
    const stats = await stat(path)
    if (kind === null || !stats.isFile() || stats.size >= bytesToRead(kind)) return undefined
    return textToRun(kind, await readFile(path))?.toString('base64')
  } catch {
    return undefined
  }
}
