import type { BinEntry } from '../../../files/protocol.ts'
import type { Api } from '../../api/api.ts'

/** The largest page that the API allows. */
const MAX_ENTRIES = 10_000

/** A page of the bin. A node of release 0.5.0 sends no total. */
export interface BinResponse {
  readonly items: readonly BinEntry[]
  readonly total?: number
}

interface BinSearch {
  readonly near: string | null
  readonly filter: string
}

export function binPath({
  near,
  filter,
  offset,
  limit,
}: BinSearch & { readonly offset: number; readonly limit: number }): string {
  const query = {
    ...(near !== null && { near }),
    filter,
    offset: String(offset),
    limit: String(limit),
  }
  return `/files/bin?${new URLSearchParams(query).toString()}`
}

/** Returns all entries that match, the last removed one first. */
export async function readWholeBin(api: Api, search: BinSearch): Promise<readonly BinEntry[]> {
  const entries = new Map<string, BinEntry>()
  for (let offset = 0; ; offset += MAX_ENTRIES) {
    const { items, total } = await api.request<BinResponse>(
      'GET',
      binPath({ ...search, offset, limit: MAX_ENTRIES }),
    )
    // Without a total, the server has ignored the search, and would name entries that do not match.
    if (total === undefined && search.filter !== '')
      throw new Error('This server cannot search the bin until it is upgraded.')
    for (const entry of items) entries.set(entry.path, entry)
    if (offset + MAX_ENTRIES >= (total ?? 0)) return [...entries.values()]
  }
}
