import type {
  BrowserFrame,
  BrowserRequest,
  Ide,
  IdeCommand,
  IdeContext,
  IdeParts,
  IdeRequest,
  Probe,
} from '../ide.ts'
import { AtelierError } from '../../../errors.ts'
import type { RSession } from './find-rstudio.ts'
import { rstudioScript } from './rstudio-script.ts'
import type { RServer } from './rstudio-server.ts'

type RStudioParts = Omit<IdeParts, 'find'> & { readonly find: () => Promise<RServer | RSession> }

/** RStudio as RStudio Server on a unix socket, with one server per session. The proxy removes the prefix. */
export class RStudio implements Ide {
  readonly name = 'rstudio'
  readonly title = 'RStudio'
  readonly keepsPrefix = false
  readonly isUse = isRStudioUse
  readonly isUseFrame = isRStudioUseFrame
  readonly cookies =
    /^(?:user-id|user-list-id|user-token|persist-auth|csrf-token|rs-csrf-token|port-token)(?:$|-)/
  readonly #parts: RStudioParts

  constructor(parts: RStudioParts) {
    this.#parts = parts
  }

  /** Returns the command of a session. Throws like `Ide.command`. */
  async command(context: IdeContext): Promise<IdeCommand> {
    const { find, before = '', kit } = this.#parts
    const found = await find()
    if (found.kind === 'session') {
      throw new AtelierError('IDE_MISSING', 'RStudio is not available without RStudio Server.')
    }
    const script = rstudioScript(found, { ...(kit && { kit }), ...context })
    return { script: before + script, environment: {} }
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

  /** Returns whether RStudio Server answers. R itself starts when the first page opens. */
  async ready(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    try {
      const { status } = await probe('/', signal)
      return status === 200 || status === 302
    } catch {
      signal.throwIfAborted()
      return false
    }
  }

  /**
   * Always returns false, because RStudio Server does not report whether R is busy. Asking R would disconnect the
   * user's page or start R. Atelier detects computations by the CPU usage of the session's processes.
   */
  async busy(): Promise<boolean> {
    return false
  }
}

/** Requests that pages send without user activity: the long poll, the state, and checks for changed files. */
const BACKGROUND_REQUESTS =
  /^\/(events\/|rpc\/(ping|set_client_state|update_session_persistent_state|check_for_external_edit|log_message)$)/

/** The first byte of a frame that keeps a terminal's connection alive. Frames with input begin with `t`. */
const KEEP_ALIVE = 'k'.charCodeAt(0)

/** Returns true for the page itself and all requests to R, except the long poll and periodic requests. */
export function isRStudioUse({ path }: BrowserRequest): boolean {
  const [place = ''] = path.split('?')
  return !BACKGROUND_REQUESTS.test(place)
}

/** Returns true for input to a terminal. */
export function isRStudioUseFrame({ start, compressed }: BrowserFrame): boolean {
  return compressed || start[0] !== KEEP_ALIVE
}
