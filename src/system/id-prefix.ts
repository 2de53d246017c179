/** A shorter text is more likely a mistyped name than the beginning of an id. */
const MIN_PREFIX_LENGTH = 4

/** Returns whether a user may mean an id by typing this text, which is its beginning. */
export function isIdPrefix(text: string, id: string): boolean {
  return text.length >= MIN_PREFIX_LENGTH && id.startsWith(text)
}
