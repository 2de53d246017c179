/** Prints when each entry of the home last changed and was created, in seconds since 1970, and then a word that proves success. */
export const LIST_CHANGES =
  "find . -mindepth 1 -maxdepth 1 -exec stat -c '%Z %W' {} + && echo listed"

/**
 * Returns whether a home may still be that of the person who last used its name at `usedAt`. `listing` is the output of
 * LIST_CHANGES. All entries of a new home are younger, even if the account has the earlier uid. chown(1) counts as a
 * change, so the creation counts too. It is 0 or no number on a file system that does not store it.
 */
export function isFormerHome(listing: string, usedAt: Date): boolean {
  const times = listing.trim().split(/\s+/)
  const isOld = (seconds: number) => seconds > 0 && seconds * 1000 <= usedAt.getTime()
  return times.pop() !== 'listed' || times.map(Number).some(isOld)
}
