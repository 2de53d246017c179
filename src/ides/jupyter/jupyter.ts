import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type {
  BrowserFrame,
  BrowserRequest,
  Ide,
  IdeCommand,
  IdeContext,
  IdeDeps,
  IdePages,
  Probe,
} from '../ide.ts'
import { jupyterScript } from './jupyter-script.ts'
import { hasUnsavedOutput } from './kept-output/kept-output.ts'

type JupyterName = 'jupyterlab' | 'jupyter-notebook'

export const JUPYTER_PAGES: IdePages = {
  // The second line has the pages of nbgitpuller and nbgrader, and the web apps of jupyter-server-proxy and Voilà.
  own: new RegExp(
    '^/(?:(?:nbclassic/)?(?:lab|doc|tree|notebooks|edit|view|consoles|terminals)|login|logout|static|nbextensions' +
      '|git-pull|formgrader|proxy|voila/(?:render|tree)|)(?:/|$)',
  ),
  folders: /^\/files\//,
}

/** JupyterLab 4, Jupyter Notebook 7 or Debian's Notebook 6 on a unix socket. The session's secret is its token. */
export class Jupyter implements Ide {
  readonly #name: JupyterName
  readonly keepsPrefix = true
  readonly pages = JUPYTER_PAGES
  /** The cookies of Jupyter's pages, for XSRF protection and sign-in. */
  readonly cookies = /^(?:_xsrf$|username-)/
  readonly ready = jupyterReady
  readonly busy = jupyterBusy
  readonly running = jupyterRunning
  readonly hasUnsavedOutput = hasUnsavedOutput
  readonly isUse = isJupyterUse
  readonly isUseFrame = isJupyterUseFrame
  readonly #deps: IdeDeps

  constructor(deps: IdeDeps & { readonly name: JupyterName }) {
    this.#name = deps.name
    this.#deps = deps
  }

  /** Returns the command of a session. Throws like `Ide.command`. */
  async command(context: IdeContext): Promise<IdeCommand> {
    const { find, installation, keepsOutput, historyMib } = this.#deps
    const { words, version } = await find()
    const isClassic = /^[1-6]\./.test(version ?? '')
    const dialect = this.#name === 'jupyterlab' ? 'lab' : isClassic ? 'classic' : 'notebook'
    return {
      script: jupyterScript(words[0], dialect, {
        ...installation,
        ...context,
        keepsOutput,
        historyMib,
      }),
      environment: { JUPYTER_TOKEN: context.secret },
    }
  }

  /** Sends the token as a header, which avoids the login page and the XSRF check. */
  headers(secret: string): Readonly<Record<string, string>> {
    return { authorization: `token ${secret}` }
  }
}

const kernelsSchema = z.array(z.object({ execution_state: z.string().optional() }))

/** Returns whether Jupyter reports its status. */
export async function jupyterReady(probe: Probe, prefix: string, signal: AbortSignal) {
  try {
    return (await probe(`${prefix}/api/status`, signal)).status === 200
  } catch {
    signal.throwIfAborted()
    return false
  }
}

/** Returns whether a kernel is busy. Throws IDE_UNREACHABLE if the server does not report it. */
export async function jupyterBusy(probe: Probe, prefix: string, signal: AbortSignal) {
  const { status, body } = await probe(`${prefix}/api/kernels`, signal)
  if (status !== 200) throw new AtelierError('IDE_UNREACHABLE')
  return isComputing(body)
}

const sessionsSchema = z.array(
  z.object({
    path: z.string(),
    kernel: z.object({ execution_state: z.string().optional() }).nullish(),
  }),
)

/** Returns the notebooks and consoles whose kernel is busy. */
async function jupyterRunning(probe: Probe, prefix: string, signal: AbortSignal) {
  const { body } = await probe(`${prefix}/api/sessions`, signal)
  return sessionsSchema
    .parse(JSON.parse(body))
    .filter(({ kernel }) => kernel?.execution_state === 'busy')
    .map(({ path }) => path)
}

/** Returns whether a kernel in this JSON is busy. Throws IDE_UNREACHABLE if the JSON is invalid. */
export function isComputing(kernels: string): boolean {
  try {
    return kernelsSchema
      .parse(JSON.parse(kernels))
      .some(({ execution_state: state }) => state === 'busy')
  } catch (cause) {
    throw new AtelierError('IDE_UNREACHABLE', undefined, { cause })
  }
}

/** Requests that open pages repeat every few seconds, and static files. */
const READ_BY_ITSELF =
  /^\/(api|lab\/api|lsp|static|lab\/extensions|nbextensions|custom|kernelspecs)(\/|$)/

/** Where JupyterLab saves the layout of its panels, even when a tab only reconnects. */
const LAYOUT = /^\/lab\/api\/workspaces(\/|$)/

/** Messages that a reconnecting tab sends to a kernel, about the kernel and its widgets. */
const RECONNECTING = ['"kernel_info_request"', '"comm_info_request"']

/**
 * Returns true for opening a page and for all changes. Recorded with JupyterLab 4 and Notebook 7: an idle tab
 * constantly reads kernels, sessions, terminals and folders.
 */
export function isJupyterUse({ method, path }: BrowserRequest): boolean {
  const [place = ''] = path.split('?')
  if (LAYOUT.test(place)) return false
  const reads = method === 'GET' || method === 'HEAD' || method === 'OPTIONS'
  return !(reads && READ_BY_ITSELF.test(place))
}

/**
 * Returns true for input to a terminal or kernel. Pages also send the size of terminals, and requests for information
 * about kernels.
 */
export function isJupyterUseFrame({ path, compressed, start }: BrowserFrame): boolean {
  if (compressed) return true
  const text = start.toString('latin1')
  if (path.startsWith('/terminals/')) return text.startsWith('["stdin"')
  return !RECONNECTING.some((type) => text.includes(type))
}
