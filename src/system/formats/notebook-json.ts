// Reads the JSON of Jupyter notebooks, in which any field may have any type.
import { tryJson } from '../fallbacks.ts'

export type Json = Readonly<Record<string, unknown>>

export interface Notebook extends Json {
  readonly cells: readonly Json[]
}

/** Returns undefined unless the text is a Jupyter notebook of format 4. */
export function readNotebook(text: string): Notebook | undefined {
  const notebook = objectOf(tryJson(text.replace(/^\ufeff/, '')))
  const { cells } = notebook
  return Array.isArray(cells) ? { ...notebook, cells: cells.map(objectOf) } : undefined
}

export function outputsOf({ outputs }: Json): readonly Json[] {
  return Array.isArray(outputs) ? outputs.map(objectOf) : []
}

/** Notebooks store text as a string or as a list of lines. */
export function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join('')
  return typeof value === 'string' ? value : ''
}

export function objectOf(value: unknown): Json {
  return typeof value === 'object' && value !== null ? (value as Json) : {}
}
