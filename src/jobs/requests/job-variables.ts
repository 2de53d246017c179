import { AtelierError } from '../../errors.ts'

export type Variables = Readonly<Record<string, string>>

/** The variable in which a job names the secrets that it wants, with spaces between them. */
export const SECRETS_VARIABLE = 'ATELIER_SECRETS'

/**
 * Follows the name of a variable whose value is encrypted. That makes the name invalid: no request can contain it,
 * and a job whose value cannot be decrypted is refused.
 */
export const ENCRYPTED = ' (encrypted)'

/** Returns the name of a variable as its user has given it. */
export function plainName(name: string): string {
  return name.replace(ENCRYPTED, '')
}

/** Returns the names of the variables that are still encrypted after reading, because their cluster key is gone. */
export function lostVariables(variables: Variables): readonly string[] {
  return Object.keys(variables)
    .filter((name) => name.endsWith(ENCRYPTED))
    .map(plainName)
}

/** Throws BAD_REQUEST if the value of a variable is lost. */
export function requireValues(variables: Variables): void {
  const lost = lostVariables(variables)
  if (lost.length === 0) return
  throw new AtelierError(
    'BAD_REQUEST',
    `These variables were lost with an earlier cluster key: ${lost.join(', ')}. Set them again.`,
  )
}
