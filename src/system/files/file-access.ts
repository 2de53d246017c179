import { accessSync, constants, readFileSync } from 'node:fs'
import { succeeds, tryOr } from '../fallbacks.ts'

/** Returns the text of a file, or undefined if the file cannot be read. */
export function readText(file: string): string | undefined {
  return tryOr(() => readFileSync(file, 'utf8'), undefined)
}

export function isWritable(path: string): boolean {
  return succeeds(() => accessSync(path, constants.W_OK))
}
