/** Lower ids belong to the system, and to the accounts that administrators create. */
export const LOWEST_ID = 65_536
/** Some programs read ids as signed numbers. */
export const HIGHEST_ID = 2 ** 31 - 1

/** User and group ids, including both ends. */
export interface IdRange {
  readonly first: number
  readonly last: number
}

/** Parses `accounts.uids`. Returns undefined if it is missing or invalid. */
export function idRange(text: string | undefined): IdRange | undefined {
  const [, first = 0, last = 0] = /^(\d+)-(\d+)$/.exec(text ?? '')?.map(Number) ?? []
  return LOWEST_ID <= first && first <= last && last <= HIGHEST_ID ? { first, last } : undefined
}

export function isInRange(id: number, { first, last }: IdRange): boolean {
  return first <= id && id <= last
}
