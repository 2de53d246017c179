import { gunzipSync } from 'fflate'
import { decompress } from 'fzstd'
import {
  type AsyncBuffer,
  type Compressors,
  type FileMetaData,
  parquetMetadataAsync,
  parquetReadObjects,
  parquetSchema,
  type RowGroup,
  type SchemaTree,
} from 'hyparquet'
import { formatBytes } from '../../../../system/formats/format-usage.ts'
import { MIB, type RangedFile, UnreadableFile } from '../ranged-file.ts'
import { MAX_COLUMNS, MAX_ROWS, type Table } from '../table/table.ts'
import { withArrowTypes } from './arrow-types.ts'
import { firstPages } from './first-pages.ts'
import { asStored, formatValue, typeName } from './parquet-values.ts'

const MAX_UNPACKED_BYTES = 128 * MIB
const CODECS = new Set(['UNCOMPRESSED', 'SNAPPY', 'GZIP', 'ZSTD'])
/** hyparquet has Snappy itself. Its companion package needs WebAssembly, which the content security policy forbids. */
const COMPRESSORS: Compressors = {
  GZIP: (input, length) => gunzipSync(input, { out: new Uint8Array(length) }),
  ZSTD: (input, length) => decompress(input, new Uint8Array(length)),
}

/** Reads the first rows of a Parquet file. Columns that exceed the limit are left out, and a note names them. */
export async function readParquet(file: RangedFile, limit = MAX_UNPACKED_BYTES): Promise<Table> {
  const end = new TextDecoder().decode(await file.read(Math.max(0, file.size - 4), file.size))
  if (end !== 'PAR1') {
    throw new UnreadableFile(
      'This file does not end like a Parquet file. It may be incomplete or encrypted.',
    )
  }
  const metadata = await parquetMetadataAsync(bufferOf(file), { geoparquet: false })
  const trees = parquetSchema({ schema: withArrowTypes(metadata) }).children
  const rowCount = Number(metadata.num_rows)
  const rows = Math.min(rowCount, MAX_ROWS)
  const columns: { tree: SchemaTree; values: readonly (string | null)[] }[] = []
  const tooLarge: string[] = []
  let budget = limit
  for (const tree of trees.slice(0, MAX_COLUMNS)) {
    const { groups, memory } = await firstGroups(file, metadata, { tree, rows, budget })
    if (memory > budget) tooLarge.push(tree.element.name)
    else {
      budget -= memory
      columns.push({
        tree,
        values: await readColumn(file, { ...metadata, row_groups: groups }, tree),
      })
    }
    // Looking for a further column that fits also loads parts of the file.
    if (tooLarge.length >= 3) break
  }
  const reason = `This page unpacks at most ${formatBytes(limit)}, which is not enough for: ${tooLarge.join(', ')}.`
  return {
    columns: columns.map(({ tree }) => ({ name: tree.element.name, type: typeName(tree) })),
    rows: Array.from({ length: rows }, (_, n) => ({
      number: n + 1,
      cells: columns.map(({ values }) => values[n] ?? null),
    })),
    rowCount,
    columnCount: trees.length,
    notes: tooLarge.length > 0 ? [reason] : [],
  }
}

/** Returns row groups that describe only the first rows of one column. */
async function firstGroups(
  file: RangedFile,
  metadata: FileMetaData,
  { tree, rows, budget }: { tree: SchemaTree; rows: number; budget: number },
): Promise<{ groups: RowGroup[]; memory: number }> {
  const isFlat = tree.children.length === 0 && tree.element.repetition_type !== 'REPEATED'
  const groups: RowGroup[] = []
  let memory = 0
  let left = rows
  for (const group of metadata.row_groups) {
    if (left <= 0) break
    const columns: RowGroup['columns'] = []
    for (const column of group.columns) {
      const chunk = column.meta_data
      if (chunk?.path_in_schema[0] !== tree.element.name) continue
      if (!CODECS.has(chunk.codec)) {
        throw new UnreadableFile(
          `This file is compressed with ${chunk.codec}, but this page reads only Snappy, gzip and Zstandard.`,
        )
      }
      const pages = await firstPages(file, chunk, { rows: left, isFlat, budget: budget - memory })
      memory += pages.memory
      columns.push({
        ...column,
        meta_data: { ...chunk, total_compressed_size: BigInt(pages.length) },
      })
    }
    groups.push({ ...group, columns })
    left -= Number(group.num_rows)
  }
  return { groups, memory }
}

async function readColumn(
  file: RangedFile,
  metadata: FileMetaData,
  tree: SchemaTree,
): Promise<readonly (string | null)[]> {
  const { name } = tree.element
  const rows = await parquetReadObjects({
    file: bufferOf(file),
    metadata: { ...metadata, schema: metadata.schema.map(asStored) },
    columns: [name],
    rowEnd: MAX_ROWS,
    compressors: COMPRESSORS,
    utf8: false,
    parsers: { timestampFromNanoseconds: (nanoseconds) => nanoseconds },
  })
  return rows.map((row) => formatValue(row[name], tree))
}

function bufferOf({ size, read }: RangedFile): AsyncBuffer {
  return { byteLength: size, slice: async (from, to = size) => (await read(from, to)).buffer }
}
