import { readFileSync } from 'node:fs'

const API = readFileSync(new URL('page-api.js', import.meta.url), 'utf8')

/** Returns a script for the pages of an IDE, preceded by the functions of page-api.js and by `SESSION`, the id of the session. */
export function withPageApi(sessionId: string, script: string): string {
  return `const SESSION = ${JSON.stringify(sessionId)}\n${API}\n${script}`
}
