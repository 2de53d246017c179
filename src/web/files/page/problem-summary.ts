/** Returns the first problem of a change of several files, and the number of the others, whose causes may differ. */
export function summarizeProblems([first, ...others]: readonly string[]): string | undefined {
  return others.length === 0 ? first : `${first} ${others.length} more also failed.`
}
