import type { ReactNode } from 'react'
import { NotLoaded, useFileQuery } from '../file-query.tsx'
import { MIB, openRanged } from '../ranged-file.ts'
import { TableView } from '../table/table-view.tsx'
import { readParquet } from './read-parquet.ts'

/** Each of 200 columns may need a block of its own beside the bytes that are unpacked. */
const MAX_LOADED_BYTES = 512 * MIB

/** The first rows of a Parquet file. */
export function ParquetView({ path }: { path: string }): ReactNode {
  const query = useFileQuery(path, 'parquet', async (readPart) =>
    readParquet(await openRanged(readPart, MAX_LOADED_BYTES)),
  )
  return query.data === undefined ? <NotLoaded query={query} /> : <TableView table={query.data} />
}
