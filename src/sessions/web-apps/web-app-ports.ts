import type { Socket } from 'node:net'
import type { JobPort } from '../../launcher/service/job.ts'
import type { Session } from '../session.ts'
import type { SessionPorts } from './session-ports.ts'

/** A notebook kernel listens on five ports, by the protocol of Jupyter. */
const KERNEL_PORTS = 5
/** How long a program has to speak first, in ms. Kernels do so immediately. */
const PATIENCE_MS = 200

/** Matches the process names of language servers, which the kernel cuts after 15 characters. */
const LANGUAGE_SERVER =
  /^(?:language.?server|pylsp|pyls|gopls|jdtls|clangd|rust-analyzer|solargraph|metals)/

interface WebAppPortsDeps {
  readonly ports: Pick<SessionPorts, 'list'>
  /** Connects to a port of a session. Throws if that fails. */
  readonly connect: (session: Session, port: number) => Promise<Socket>
}

/**
 * Lists the ports of sessions that may serve web apps, without those of notebook kernels and language servers. A kernel
 * speaks first (ZeroMQ), which web servers never do. An app can run in the same process as a kernel, so the name of the
 * process is not enough.
 */
export class WebAppPorts {
  readonly #deps: WebAppPortsDeps
  /** The listeners of kernels, by session. */
  readonly #kernels = new Map<string, ReadonlySet<string>>()

  constructor(deps: WebAppPortsDeps) {
    this.#deps = deps
  }

  /** Returns the current ports, one entry per address. Throws like `SessionPorts.list`. */
  async list(session: Session): Promise<readonly JobPort[]> {
    const found = await this.#deps.ports.list(session)
    const ports = found.filter(({ process }) => !LANGUAGE_SERVER.test(process))
    const known = this.#kernels.get(session.id) ?? new Set()
    const unknown = ports.filter(({ listener }) => !known.has(listener))
    const speaking = await Promise.all(
      unknown.map(async (port) => {
        // Other programs may accept a single client only, so they get no connection.
        return mayBeKernel(port, unknown) && (await this.#speaksFirst(session, port))
      }),
    )
    const kernels = new Set(
      ports
        .filter((port) => known.has(port.listener) || speaking[unknown.indexOf(port)])
        .map(({ listener }) => listener),
    )
    if (kernels.size === 0) this.#kernels.delete(session.id)
    else this.#kernels.set(session.id, kernels)
    return ports.filter(({ listener }) => !kernels.has(listener))
  }

  async #speaksFirst(session: Session, { port }: JobPort): Promise<boolean> {
    const socket = await this.#deps.connect(session, port).catch(() => undefined)
    if (socket === undefined) return false
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer)
        resolve(socket.readableLength > 0)
        socket.destroy()
      }
      const timer = setTimeout(end, PATIENCE_MS)
      for (const event of ['readable', 'error', 'close']) socket.once(event, end)
    })
  }
}

function mayBeKernel({ process }: JobPort, ports: readonly JobPort[]): boolean {
  return ports.filter((each) => each.process === process).length >= KERNEL_PORTS
}
