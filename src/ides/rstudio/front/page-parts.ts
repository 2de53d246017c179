// Serves the pictures and scripts of a user's page, which runs in a sandbox. The node has checked their names (view-scope.ts).
import { constants } from 'node:fs'
import { type FileHandle, lstat, open, readlink, realpath } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { PARTS_PATH } from '../../view-scope.ts'
import { inHome } from './calls.ts'
import type { ClientEvent } from './events.ts'

/** What RStudio serves from its installation, or from folders that only it writes. */
const FROM_RSTUDIO =
  /^\/(?:session|chunk_output|presentation|profiles|help\/session|(?:html_preview|rmd_output\/\w+)\/mathjax)\//
/** The fields of the events that announce a preview: its address and its file. */
const PREVIEWS: Readonly<Record<string, readonly [string, string]>> = {
  html_preview_completed_event: ['preview_url', 'html_file'],
  rmd_render_completed: ['output_url', 'output_file'],
}

export class PageParts {
  readonly #home: string
  /** The folders that RStudio serves, by their address with a slash at both ends. */
  readonly #folders: Map<string, string>
  /** RStudio Server needs its cookies, which a sandboxed page does not send. */
  #cookie: string | undefined

  constructor({ home }: { readonly home: string }) {
    this.#home = home
    this.#folders = new Map([['/files/', home]])
  }

  /** Notes the folder of a preview that R announces. */
  readonly noteEvent = ({ type, data }: ClientEvent): void => {
    const [url, file] = PREVIEWS[type]?.map((key) => (data as Record<string, unknown>)[key]) ?? []
    const address = /^(?:html_preview|rmd_output\/\w+)\//.exec(String(url))?.[0]
    if (address !== undefined && typeof file === 'string')
      this.#folders.set(`/${address}`, dirname(inHome(file, this.#home)))
  }

  /** Responds to a request for a part. Returns false if RStudio must respond, and then adapts the request for it. */
  async respond(request: IncomingMessage, response: ServerResponse): Promise<boolean> {
    const { url = '', headers } = request
    if (!url.startsWith(`${PARTS_PATH}/`)) {
      if (headers.cookie?.includes('user-id=')) this.#cookie = headers.cookie
      return false
    }
    const [, depth, path = ''] = /^\/(\d+)([^?]*)/.exec(url.slice(PARTS_PATH.length)) ?? []
    if (FROM_RSTUDIO.test(path)) {
      request.url = path
      if (this.#cookie !== undefined) headers.cookie = this.#cookie
      return false
    }
    const file = await this.#open(decodeURIComponent(path), Number(depth)).catch(() => undefined)
    if (file === undefined) response.writeHead(404).end()
    // Fails if the browser leaves the page.
    else await pipeline(file.createReadStream(), response).catch(() => undefined)
    return true
  }

  async #open(path: string, depth: number): Promise<FileHandle | undefined> {
    const [address, folder] = [...this.#folders].find(([each]) => path.startsWith(each)) ?? []
    if (address === undefined || folder === undefined) return undefined
    const names = path.slice(address.length).split('/')
    const above = depth - (address.split('/').length - 2)
    if (above < 0) return undefined
    return openWithoutLinks(join(folder, ...names.slice(0, above)), names.slice(above))
  }
}

/**
 * Opens a file below a page's folder. The page's author could link any file of its reader there. So no link may lie below the
 * folder, and only links of the user or of root may lead to it.
 */
async function openWithoutLinks(
  folder: string,
  names: readonly string[],
): Promise<FileHandle | undefined> {
  let real = '/'
  for (const name of folder.split('/')) {
    real = join(real, name)
    const stats = await lstat(real)
    if (!stats.isSymbolicLink()) continue
    if (stats.uid !== 0 && stats.uid !== userInfo().uid) return undefined
    real = await realpath(real)
  }
  const path = join(real, ...names)
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  // Checks the open file, because links can change at any time.
  const opened = await readlink(`/proc/self/fd/${file.fd}`).catch(() => undefined)
  if (opened === path && (await file.stat()).isFile()) return file
  await file.close()
  return undefined
}
