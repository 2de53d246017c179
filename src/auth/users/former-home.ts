/** Prints when each entry of the home last changed, in seconds since 1970, and then a word that proves success. */
export const LIST_CHANGES = 'find . -mindepth 1 -maxdepth 1 -exec stat -c %Z {} + && echo listed'

/**
 * Returns whether a home may still be that of the person who last used its name at `usedAt`. `listing` is the output of
 * LIST_CHANGES. All entries of a new home are younger, even if the account has the earlier uid.
 */
export function isFormerHome(listing: string, usedAt: Date): boolean {
  const lines = listing.trim().split('\n')
  return lines.pop() !== 'listed' || lines.some((time) => Number(time) * 1000 <= usedAt.getTime())
}
