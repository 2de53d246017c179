import type { RunAs } from '../../environments/versions.ts'
import { TEXT_BYTES } from './submitted-text.ts'

const PRINT_FILE = `[ -f "$ATELIER_FILE" ] && [ "$(wc -c <"$ATELIER_FILE")" -le ${TEXT_BYTES} ] &&
  printf '<' && base64 <"$ATELIER_FILE" && printf '>'`

/** Reads a small file with a shell, which costs far less than the start of a file server. Returns undefined if that fails. */
export async function readSmallScript(
  runAs: RunAs,
  user: string,
  path: string,
): Promise<Buffer | undefined> {
  const printed = await runAs(user, PRINT_FILE, { ATELIER_FILE: path }).catch(() => '')
  const encoded = /<([\w+/=\s]*)>$/.exec(printed)?.[1]
  return encoded === undefined ? undefined : Buffer.from(encoded, 'base64')
}
