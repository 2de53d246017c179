import type {
  BrowserFrame,
  BrowserRequest,
  Ide,
  IdeCommand,
  IdeContext,
  IdeDeps,
  IdePages,
  IdeRequest,
  Probe,
} from '../ide.ts'
import { z } from 'zod'
import type { Reader } from '../protections.ts'
import type { RSession } from './find-rstudio.ts'
import { STATUS_PATH } from './front/protocol.ts'
import { rstudioScript } from './rstudio-script.ts'
import type { RServer } from './rstudio-server.ts'

type RStudioDeps = Omit<IdeDeps, 'find'> & { readonly find: () => Promise<RServer | RSession> }

const frontStatus = z.object({
  busy: z.boolean(),
  savedBytes: z.number().nullable(),
  ignoredOptions: z.array(z.string()),
})

/** The paths that come from RStudio, R or an installed package. */
const OWN_PAGES = [
  /(?:index\.htm|progress|upload|auth-[\w-]+|graphics\/plot_zoom|tutorial\/(?:home|run)\/?)?$/,
  /(?:rpc|events|rstudio|js|css|docs|static\/atelier-files|grid_resource|pdf_js|profiler_resource)\//,
  // The pane Help needs access to its page. A package can run code anyway.
  /(?:help\/(?:library|doc)|python)\//,
  // The web apps that RStudio Server forwards itself.
  /p6?\//,
]

export const RSTUDIO_PAGES: IdePages = {
  own: new RegExp(`^/(?:${OWN_PAGES.map(({ source }) => source).join('|')})`),
  folders:
    /^\/(?:files|session|rmd_output|html_preview|chunk_output|presentation|profiles|help\/session)\//,
  // Other addresses run R code, such as the preview of a help file.
  linked: /^\/(?:$|\?|auth-|files\/|session\/|help\/(?:library\/[\w.]+\/)?doc\/|p6?\/)/,
}

/** RStudio behind the front of its session (`front/`), with or without RStudio Server. The proxy removes the prefix. */
export class RStudio implements Ide {
  readonly keepsPrefix = false
  readonly pages = RSTUDIO_PAGES
  readonly isUse = isRStudioUse
  readonly isUseFrame = isRStudioUseFrame
  readonly cookies =
    /^(?:user-id|user-list-id|user-token|persist-auth|csrf-token|rs-csrf-token|port-token)(?:$|-)/
  readonly #deps: RStudioDeps

  constructor(deps: RStudioDeps) {
    this.#deps = deps
  }

  /** Returns the command of a session. Throws like `Ide.command`. */
  async command(context: IdeContext): Promise<IdeCommand> {
    const { find, installation, historyMib } = this.#deps
    const found = await find()
    const { program } = context
    // Without the program, the caller only checks that RStudio is installed.
    if (program === undefined) return { script: '', environment: {} }
    const script = rstudioScript(found, { ...installation, ...context, program, historyMib })
    return { script, environment: {} }
  }

  /** Returns no headers, because access to the socket is enough. */
  headers(): Readonly<Record<string, string>> {
    return {}
  }

  /**
   * Returns the URL as the browser sees it. RStudio uses these headers for redirects and cookie paths. Without them, it
   * redirects browsers out of the session or endlessly to its sign-in page (rstudio#8888).
   */
  requestHeaders({ prefix, url }: IdeRequest): Readonly<Record<string, string>> {
    return { 'x-rstudio-root-path': prefix, 'x-rstudio-request': url }
  }

  /** Returns whether RStudio serves its page. R itself starts when the first page opens. */
  async ready(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    try {
      const { status } = await probe('/', signal)
      return status === 200 || status === 302
    } catch {
      signal.throwIfAborted()
      return false
    }
  }

  /** Returns whether R runs code, also if that code only waits. */
  async busy(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    return (await statusOf(probe, signal)).busy
  }

  async running(probe: Probe, prefix: string, signal: AbortSignal): Promise<readonly string[]> {
    return (await this.busy(probe, prefix, signal)) ? ['R console'] : []
  }

  async savedBytes(probe: Probe, _prefix: string, signal: AbortSignal): Promise<number | null> {
    return (await statusOf(probe, signal)).savedBytes
  }
}

async function statusOf(probe: Probe, signal: AbortSignal): Promise<z.infer<typeof frontStatus>> {
  return frontStatus.parse(JSON.parse((await probe(STATUS_PATH, signal)).body))
}

/** Returns a sentence for each line of the site's rsession.conf that a session ignores. */
export async function ignoredOptions(read: Reader): Promise<readonly string[]> {
  const status = await read(STATUS_PATH)
  return status === undefined ? [] : frontStatus.parse(JSON.parse(status)).ignoredOptions
}

/** Requests that pages send without user activity: the long poll, the renewal of the sign-in, the state, and checks for changed files. */
const BACKGROUND_REQUESTS =
  /^\/(\.atelier\/|auth-update-credentials$|events\/|rpc\/(ping|set_client_state|update_session_persistent_state|check_for_external_edit|log_message)$)/

/** The first byte of a frame that keeps a terminal's WebSocket alive. Frames with input begin with `a`. */
const KEEP_ALIVE = 'b'.charCodeAt(0)

/** Returns true for the page itself and all requests to R, except those that a page sends on its own. RStudio marks most of them. */
export function isRStudioUse({ path, headers }: BrowserRequest): boolean {
  const [place = ''] = path.split('?')
  return !BACKGROUND_REQUESTS.test(place) && headers?.['x-rstudio-refresh-auth-creds'] !== '0'
}

/** Returns true for input to a terminal. */
export function isRStudioUseFrame({ start, compressed }: BrowserFrame): boolean {
  return compressed || start[0] !== KEEP_ALIVE
}
