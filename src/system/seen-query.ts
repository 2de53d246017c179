/** Adds to a path of the API the state that the client has seen. Values that an older node has not sent are left out. */
export function withSeen(
  path: string,
  seen: Readonly<Record<string, string | number | undefined>>,
): string {
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(seen)) {
    if (value !== undefined) query.set(name, String(value))
  }
  return query.size === 0 ? path : `${path}?${query.toString()}`
}
