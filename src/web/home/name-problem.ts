const MAX_LENGTH = 100

/** Says that a name is too long; null if it is not. */
export function nameProblem(name: string): string | null {
  const { length } = name.trim()
  return length <= MAX_LENGTH
    ? null
    : `Use at most ${MAX_LENGTH} characters. This name has ${length}.`
}
