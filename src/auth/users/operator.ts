/**
 * The name under which commands on the server itself manage users. No account can have it, and only a sign-in link
 * leads to it, which needs write access to the database.
 */
export const OPERATOR = ':root'

/** Returns the name under which people know a user or actor. Commands that use the database directly store `root` too. */
export function displayName(name: string): string {
  return name === OPERATOR ? 'root' : name
}
