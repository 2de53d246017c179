import type { Cell, CellOutput } from './parse-notebook.ts'

/** How much the page draws in one step, in characters of source and markup. That is about four tables of pandas. */
const STEP_SIZE = 40_000
/** What a part costs beyond its characters, so that a step has at most 100 parts. */
const BASE_SIZE = 400
/** The browser decodes a picture in the background, so its bytes do not count. */
const PICTURE_SIZE = 2000

/** A cell, and the index of its source among the parts. Its outputs are the next parts. */
export interface PlacedCell {
  readonly cell: Cell
  readonly firstPart: number
}

/** A notebook as a sequence of sources and outputs, because a single cell may have hundreds of outputs. */
export interface NotebookParts {
  readonly cells: readonly PlacedCell[]
  readonly sizes: readonly number[]
}

export function splitIntoParts(cells: readonly Cell[]): NotebookParts {
  const sizes: number[] = []
  const placed = cells.map((cell) => {
    const firstPart = sizes.push(cell.source.length) - 1
    for (const output of cell.outputs) sizes.push(sizeOf(output))
    return { cell, firstPart }
  })
  return { cells: placed, sizes }
}

/** Returns the number of parts that are drawn after the next step. */
export function countAfterStep({ sizes }: NotebookParts, drawnCount: number): number {
  let count = drawnCount
  for (let size = 0; size < STEP_SIZE && count < sizes.length; count++)
    size += BASE_SIZE + (sizes[count] ?? 0)
  return count
}

function sizeOf(output: CellOutput): number {
  if (output.kind === 'picture') return PICTURE_SIZE
  if (output.kind === 'omitted') return 0
  return output.kind === 'html' ? output.html.length : output.text.length
}
