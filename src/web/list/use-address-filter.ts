import { useDebouncedCallback } from '@mantine/hooks'
import { useEffect, useState } from 'react'
import { useLocation, useSearch } from 'wouter'

// Browsers limit changes of the address to about 100 in 30 seconds.
const WRITE_AFTER_MS = 300

/** Converts a filter to the query of an address and back. */
interface AddressFilter<F> {
  readonly path: string
  readonly parse: (query: string) => F
  /** Returns the query without question mark; empty for the filter that hides nothing. */
  readonly write: (filter: F) => string
}

/** Keeps a filter in the address bar. The address changes a moment later and adds no entry to the browser's history. */
export function useAddressFilter<F extends object>({
  path,
  parse,
  write: queryOf,
}: AddressFilter<F>): [F, (changes: Partial<F>) => void] {
  const query = useSearch()
  const [, navigate] = useLocation()
  const [{ filter, seen }, setState] = useState(() => ({ filter: parse(query), seen: query }))
  const write = useDebouncedCallback(
    (wanted: string) => navigate(wanted === '' ? path : `${path}?${wanted}`, { replace: true }),
    WRITE_AFTER_MS,
  )
  useEffect(() => () => write.cancel(), [write])

  // The address was changed by Back or a link, or by `write`, perhaps after the next key press.
  if (query !== seen) {
    const ours = query === queryOf(filter) || write.isPending()
    setState({ filter: ours ? filter : parse(query), seen: query })
  }
  return [
    filter,
    (changes) => {
      const changed = { ...filter, ...changes }
      setState({ filter: changed, seen })
      write(queryOf(changed))
    },
  ]
}
