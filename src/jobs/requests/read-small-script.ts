import type { RunAs } from '../../environments/versions.ts'
import { TEXT_BYTES } from './submitted-text.ts'

/**
 * Shell commands that print a small file for `parseSmallScript`. `FILE_VARIABLE` has its path. Other commands may follow
 * them, with a PATH of the user's choice.
 */
export const PRINT_FILE = `(PATH=/usr/bin:/bin:$PATH && [ -f "$ATELIER_FILE" ] && [ "$(wc -c <"$ATELIER_FILE")" -le ${TEXT_BYTES} ] &&
  printf 'atelier-file <' && base64 <"$ATELIER_FILE" && echo '>') || echo '!'`

export const FILE_VARIABLE = 'ATELIER_FILE'

/** Reads a small file with a shell, which costs far less than the start of a file server. Returns undefined if that fails. */
export async function readSmallScript(
  runAs: RunAs,
  user: string,
  path: string,
): Promise<Buffer | undefined> {
  return parseSmallScript(await runAs(user, PRINT_FILE, { [FILE_VARIABLE]: path }).catch(() => ''))
}

/** Returns the file in the output of `PRINT_FILE`; undefined unless it is complete. */
export function parseSmallScript(printed: string): Buffer | undefined {
  const encoded = /atelier-file <([\w+/=\s]*)>/.exec(printed)?.[1]
  return encoded === undefined ? undefined : Buffer.from(encoded, 'base64')
}
