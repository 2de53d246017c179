import { createReadStream } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { extname, join, normalize } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { constants, createGzip } from 'node:zlib'
import type { PackedFolder } from '../../static-files/packed.ts'
import { pathOf } from './forward.ts'
import { withScript } from './page.ts'

const TEXT_TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css',
  '.htm': 'text/html',
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
}
const OTHER_TYPES: Readonly<Record<string, string>> = {
  '.gif': 'image/gif',
  '.ico': 'image/x-icon',
  '.png': 'image/png',
  '.wasm': 'application/wasm',
  '.woff': 'font/woff',
}
const CSRF_COOKIE = 'rs-csrf-token'

/** Responses to requests that only RStudio Server, or the rsession that comes with it, understands. */
const FIXED: Readonly<Record<string, string>> = {
  // Atelier has its own notices and its own sign-in.
  '/meta/get_init_messages': '{"result":null}',
  '/auth-update-credentials': '{"result":null}',
  // The page encrypts what users type into password dialogs, but this rsession cannot decrypt it. So passwords travel like all
  // other input.
  '/rpc/get_public_key': '{"result":{"exponent":"","modulo":""}}',
  '/js/encrypt.min.js': 'window.encrypt = (text) => text',
}

/**
 * Returns a function that responds with the pages and files of RStudio's front end in a build. It returns false
 * for all other requests. rsession accepts requests whose header has the same token as their cookie.
 */
export function frontEnd(deps: {
  readonly build: string
  readonly prefix: string
  readonly csrfToken: string
}): (request: IncomingMessage, response: ServerResponse) => Promise<boolean> {
  const { build, prefix, csrfToken } = deps
  const www = join(build, 'env/lib/rstudio/www')
  const marks: Readonly<Record<string, string>> = {
    compiler_stack_mode: 'native',
    csrf_token_meta: CSRF_COOKIE,
    csrf_token: csrfToken,
  }
  const template = async (name: string) => {
    const text = await readFile(join(www, name), 'utf8')
    return text.replaceAll(/#!?([a-z_]+)#/g, (_, mark: string) => marks[mark] ?? '')
  }
  return async (request, response) => {
    const path = pathOf(request)
    const fixed = FIXED[path]
    if (fixed !== undefined) {
      const type = TEXT_TYPES[extname(path)] ?? 'application/json'
      response.writeHead(200, { 'content-type': type, 'cache-control': 'no-store' }).end(fixed)
      return true
    }
    if (request.method !== 'GET') return false
    if (path !== '/' && path !== '/progress') {
      const shared = await sharedPath(path, build)
      // The names of GWT's files contain a hash of their content.
      const isImmutable = shared !== undefined || path.includes('.cache.')
      return sendFile(join(www, normalize(shared ?? path)), isImmutable, request, response)
    }
    const offer = String(request.headers['atelier-files'] ?? '')
    const page =
      path === '/'
        ? withScript(await withSharedFiles(await template('index.htm'), build, offer))
        : await template('progress.htm')
    response.writeHead(200, {
      'content-type': 'text/html; charset=utf-8',
      'cache-control': 'no-store',
      'x-frame-options': 'SAMEORIGIN',
      'set-cookie': `${CSRF_COOKIE}=${csrfToken}; Path=${prefix}/; HttpOnly; SameSite=Lax`,
    })
    response.end(page)
    return true
  }
}

async function sendFile(
  file: string,
  isImmutable: boolean,
  request: IncomingMessage,
  response: ServerResponse,
) {
  const found = await stat(file).catch(() => undefined)
  if (!found?.isFile()) return false
  const text = TEXT_TYPES[extname(file)]
  const compresses = text !== undefined && /\bgzip\b/.test(request.headers['accept-encoding'] ?? '')
  const etag = `W/"${found.size}-${found.mtimeMs}"`
  const caching = {
    etag,
    vary: 'Accept-Encoding',
    'cache-control': isImmutable ? 'private, max-age=31536000, immutable' : 'no-cache',
  }
  if (request.headers['if-none-match'] === etag) {
    response.writeHead(304, caching).end()
    return true
  }
  response.writeHead(200, {
    ...caching,
    'content-type': text ?? OTHER_TYPES[extname(file)] ?? 'application/octet-stream',
    ...(compresses ? { 'content-encoding': 'gzip' } : { 'content-length': found.size }),
  })
  const steps = compresses ? [createGzip({ level: constants.Z_BEST_SPEED })] : []
  // Fails if the browser leaves the page.
  await pipeline([createReadStream(file), ...steps, response]).catch(() => undefined)
  return true
}

const FILE = /^\/static\/atelier-files\/(\w+)(\/.+)$/
/** The scripts and style sheets of RStudio's page. RStudio loads its other files from the folder of its first script. */
const IN_PAGE = /\b(src|href)="(?=(?:css|js|rstudio)\/)/g

/** Returns RStudio's page with addresses of its files that outlast the session (src/gateway/ide-files). */
async function withSharedFiles(page: string, build: string, offer: string): Promise<string> {
  const [own, ...shared] = offer.split(' ')
  const id = own ? await installedId(build) : undefined
  if (id === undefined) return page
  return page.replaceAll(IN_PAGE, `$1="${shared.includes(id) ? '/ide-files' : own}/${id}/`)
}

/** Returns the path below the front end's folder that the node asks for; undefined for other requests. */
async function sharedPath(path: string, build: string): Promise<string | undefined> {
  const [, id, rest] = FILE.exec(path) ?? []
  return id !== undefined && id === (await installedId(build)) ? rest : undefined
}

/** Returns the id of the front end's files; undefined if they are not as Atelier has installed them. */
async function installedId(build: string): Promise<string | undefined> {
  try {
    const index = await readFile(join(build, 'static-files/index.json'), 'utf8')
    const [folder] = JSON.parse(index) as PackedFolder[]
    if (folder === undefined) return undefined
    const unchanged = await Promise.all(
      Object.entries(folder.files).map(async ([name, [size, seconds]]) => {
        const now = await stat(join(build, folder.path, name))
        return now.size === size && Math.floor(now.mtimeMs / 1000) === seconds
      }),
    )
    return unchanged.every(Boolean) ? folder.id : undefined
  } catch {
    return undefined
  }
}
