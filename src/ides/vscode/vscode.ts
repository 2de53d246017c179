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
import { galleryVariable } from './gallery.ts'
import { vscodeScript } from './vscode-script.ts'

interface VsCodeDeps extends IdeDeps {
  /** The gallery from which users install extensions, if it is not code-server's own. */
  readonly gallery?: string | undefined
}

/** The window and the files of the installation. Users' files come from `vscode-remote-resource`. */
export const VSCODE_PAGES: IdePages = {
  own: /^\/(?:$|(?:\w+-[0-9a-f]+\/)?(?:_?static\/|callback$))/,
}

/** VS Code as code-server on a unix socket. It needs no prefix and no secret. */
export class VsCode implements Ide {
  readonly keepsPrefix = false
  readonly pages = VSCODE_PAGES
  readonly isUse = isVsCodeUse
  readonly isUseFrame = isVsCodeUseFrame
  readonly cookies = /^(?:code-server-|vscode-)/
  readonly #deps: VsCodeDeps

  constructor(deps: VsCodeDeps) {
    this.#deps = deps
  }

  /** Returns the command of a session. Throws like `Ide.command`. */
  async command(context: IdeContext): Promise<IdeCommand> {
    const { find, installation, gallery } = this.#deps
    const { words } = await find()
    return {
      script: vscodeScript(words, { ...installation, ...context }),
      environment: {
        // For the list of ports, extensions and terminals. code-server's own proxy would give access to any port.
        VSCODE_PROXY_URI: `/apps/${context.sessionId}/{{port}}/`,
        ...galleryVariable(gallery),
      },
    }
  }

  /** Returns no headers, because access to the socket is enough. */
  headers(): Readonly<Record<string, string>> {
    return {}
  }

  /** Returns whether code-server answers. */
  async ready(probe: Probe, _prefix: string, signal: AbortSignal): Promise<boolean> {
    try {
      return (await probe('/healthz', signal)).status === 200
    } catch {
      signal.throwIfAborted()
      return false
    }
  }

  /**
   * Always returns false, because code-server only reports whether a window is connected, even a forgotten one
   * (coder/code-server, heartbeat). Atelier detects computations by the CPU usage of the session's processes.
   */
  async busy(): Promise<boolean> {
    return false
  }
}

/** The size of the header of VS Code's remote protocol: kind, number, acknowledged number, and length. */
const HEADER_BYTES = 13

/** The kind of message that carries data. Others keep a connection alive or repair it (ipc.net.ts). */
const REGULAR = 1

/** The first kind of message that is a reply from a window to an extension (rpcProtocol.ts). */
const FIRST_REPLY = 5

/**
 * The start of a call to the server. Calls are arrays that begin with a number; other numbers subscribe to events
 * (ipc.ts).
 */
const CALL = Buffer.of(6, 100)

/**
 * Calls that a window sends without user activity: latency, focus, updates from programs in a terminal, and reading
 * changed files.
 */
const BACKGROUND_CALLS = [
  'telemetry\x01\x04ping',
  '$onDidChangeWindow',
  '$updateTitle',
  '$acceptTerminalTitleChange',
  '$acceptTerminalShellType',
  '$acceptTerminalDimensions',
  '$shell',
  '$onFileEvent',
  'remotefilesystem\x01\x04stat',
  'remotefilesystem\x01\x07readdir',
  'remotefilesystem\x01\x05watch',
  'remotefilesystem\x01\x07unwatch',
  'logger',
]

/** Returns true for the page itself. Other requests load its parts, also when it reconnects. */
export function isVsCodeUse({ method, path }: BrowserRequest): boolean {
  const [place] = path.split('?')
  return method === 'GET' && place === '/'
}

/**
 * Returns true for a message that needs user activity. Recorded with code-server 4: an idle window keeps two
 * connections alive every five seconds, measures its latency and replies to its extensions.
 */
export function isVsCodeUseFrame({ compressed, start }: BrowserFrame): boolean {
  if (compressed) return true
  let rest = start
  while (rest.length > HEADER_BYTES) {
    const end = HEADER_BYTES + rest.readUInt32BE(HEADER_BYTES - 4)
    if (rest[0] === REGULAR && isUseMessage(rest.subarray(HEADER_BYTES, end))) return true
    rest = rest.subarray(end)
  }
  return false
}

function isUseMessage(message: Buffer): boolean {
  const [kind = FIRST_REPLY, , numberKind] = message
  const isToServer = kind === 4 && numberKind === CALL[0]
  if (isToServer ? !message.subarray(2, 4).equals(CALL) : kind >= FIRST_REPLY) return false
  const text = message.subarray(0, 100).toString('latin1')
  return !BACKGROUND_CALLS.some((call) => text.includes(call))
}
