import { errorMessage } from '../../../errors.ts'
import { checkTable, combineLists, type SweepTable } from '../../../jobs/groups/sweep-values.ts'

/** Parses the lists of a sweep, one on each line. Without any, there is neither a table nor a problem. */
export function readSweep(text: string): {
  readonly table?: SweepTable
  readonly problem?: string
} {
  const lists = text.split('\n').filter((line) => line.trim() !== '')
  if (lists.length === 0) return {}
  try {
    const table = combineLists(lists)
    checkTable(table)
    return { table }
  } catch (error) {
    return { problem: errorMessage(error).replace(/^sweep:/, 'Check the sweep:') }
  }
}
