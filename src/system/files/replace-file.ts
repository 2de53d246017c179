import { renameSync, rmSync, writeFileSync } from 'node:fs'

/** Replaces a private file atomically. Throws the errors of node:fs, and then leaves no draft behind. */
export function replaceFile(file: string, text: string): void {
  try {
    writeFileSync(draftOf(file), text, { mode: 0o600 })
    renameSync(draftOf(file), file)
  } catch (error) {
    discardDraft(file)
    throw error
  }
}

/** Removes what a process has left that was killed while it replaced this file. */
export function discardDraft(file: string): void {
  rmSync(draftOf(file), { force: true })
}

function draftOf(file: string): string {
  return `${file}.new`
}
