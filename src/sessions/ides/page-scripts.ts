import { readFileSync } from 'node:fs'

let api: string | undefined

/** Returns a script for the pages of an IDE, preceded by the functions of page-api.js and by `SESSION`, the id of the session. */
export function withPageApi(sessionId: string, script: string): string {
  api ??= readFileSync(new URL('page-api.js', import.meta.url), 'utf8')
  return `const SESSION = ${JSON.stringify(sessionId)}\n${api}\n${script}`
}
