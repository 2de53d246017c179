import type { ColumnMetaData, PageHeader } from 'hyparquet'
import { parquetHeader } from 'hyparquet/src/column.js'
import type { RangedFile } from '../ranged-file.ts'

/** A header is short, unless its statistics contain long values. */
const HEADER_BYTES = 64 * 1024
/** A page of a few bytes can stand for millions of equal values. */
const BYTES_PER_VALUE = 8

/**
 * Finds the pages that hold the first rows of a column in one row group. hyparquet would load the column of the whole
 * group, often a million rows. Returns their length in the file, and the memory that they need when they are unpacked.
 * Stops when the memory exceeds `budget`.
 */
export async function firstPages(
  file: RangedFile,
  chunk: ColumnMetaData,
  { rows, isFlat, budget }: { rows: number; isFlat: boolean; budget: number },
): Promise<{ readonly length: number; readonly memory: number }> {
  const from = Number(chunk.dictionary_page_offset || chunk.data_page_offset)
  const to = from + Number(chunk.total_compressed_size)
  let at = from
  let memory = 0
  for (let found = 0; found < rows && at < to && memory <= budget;) {
    const bytes = await file.read(at, Math.min(at + HEADER_BYTES, to))
    const reader = { view: new DataView(bytes.buffer), offset: 0 }
    const header = parquetHeader(reader)
    const { compressed_page_size: packed, uncompressed_page_size: unpacked } = header
    const values = valuesIn(header)
    if (!(packed >= 0 && unpacked >= 0 && values >= 0)) throw new Error('a page has no valid size')
    at += reader.offset + packed
    memory += Math.max(packed, unpacked, values * BYTES_PER_VALUE)
    // The first version of pages counts the items of lists, not the rows. Such a column is read whole.
    found +=
      header.data_page_header_v2?.num_rows ?? (isFlat && header.data_page_header ? values : 0)
  }
  return { length: at - from, memory }
}

function valuesIn(header: PageHeader): number {
  const page =
    header.data_page_header ?? header.data_page_header_v2 ?? header.dictionary_page_header
  return page?.num_values ?? 0
}
