import { basename } from 'node:path'
import type { Protections, Reader } from '../protections.ts'
import { WATCHERS } from './front/forward.ts'
import { SCRIPT_PATH } from './front/page.ts'

/** Checks that RStudio's page gets Atelier's script, and makes the calls that the front watches. */
export async function rstudioProtections(read: Reader): Promise<Protections> {
  const page = await read('/')
  // RStudio Server redirects a client without its cookie.
  if (page === undefined) return {}
  return {
    'warnings in the page': page.includes(SCRIPT_PATH),
    'checked saves and uploads': await hasWatchedCalls(read),
  }
}

/** Searches the code of the page, which GWT names by its hash and splits into numbered fragments. */
async function hasWatchedCalls(read: Reader): Promise<boolean> {
  const hash = (await read('/rstudio/rstudio.nocache.js'))?.match(/\b[0-9A-F]{32}\b/)?.[0]
  if (hash === undefined) return false
  let missing = [...WATCHERS.keys()].map((path) => new RegExp(`\\b${basename(path)}\\b`))
  for (let fragment = 0; missing.length > 0; fragment++) {
    const name = fragment === 0 ? hash : `deferredjs/${hash}/${fragment}`
    const code = await read(`/rstudio/${name}.cache.js`)
    if (code === undefined) return false
    missing = missing.filter((call) => !call.test(code))
  }
  return true
}
