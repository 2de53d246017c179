import type { Socket } from 'node:net'
import type { JobPort } from '../../launcher/service/job.ts'
import type { Session } from '../session.ts'
import type { SessionPorts } from './session-ports.ts'

/** A notebook kernel that uses TCP listens on five ports, by the protocol of Jupyter. */
const KERNEL_PORTS = 5
/** Matches the title of a Python kernel. With unix sockets it still has one port, for the output of its child processes. */
const KERNEL_TITLE = /ipykernel|\.ipynb\b/
/** A port that stays silent this often belongs to an app in the process of a kernel. */
const MAX_PROBES = 5
/** How long a program has to speak first, in ms. Kernels do so immediately. */
const PATIENCE_MS = 200

/** Matches the process names of language servers, which the kernel cuts after 15 characters. */
const LANGUAGE_SERVER =
  /^(?:language.?server|pylsp|pyls|gopls|jdtls|clangd|rust-analyzer|solargraph|metals)/

interface Probe {
  readonly isKernel: boolean
  readonly count: number
}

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
  /** The results of the probes so far, by session and listener. */
  readonly #probes = new Map<string, ReadonlyMap<string, Probe>>()

  constructor(deps: WebAppPortsDeps) {
    this.#deps = deps
  }

  /** Returns the current ports, one entry per address. Throws like `SessionPorts.list`. */
  async list(session: Session): Promise<readonly JobPort[]> {
    const found = await this.#deps.ports.list(session)
    const ports = found.filter(({ process }) => !LANGUAGE_SERVER.test(process))
    const earlier = this.#probes.get(session.id)
    const unknown = ports.filter(({ listener }) => earlier?.get(listener)?.isKernel !== true)
    const probes = new Map<string, Probe>()
    await Promise.all(
      ports.map(async (port) => {
        const { isKernel = false, count = 0 } = earlier?.get(port.listener) ?? {}
        // Other programs may accept a single client only, so they get no connection.
        if (!isKernel && count < MAX_PROBES && mayBeKernel(port, unknown)) {
          const speaks = await this.#speaksFirst(session, port)
          // Both addresses of a port may have the same listener.
          if (probes.get(port.listener)?.isKernel !== true)
            probes.set(port.listener, { isKernel: speaks, count: count + 1 })
        } else if (count > 0) probes.set(port.listener, { isKernel, count })
      }),
    )
    if (probes.size === 0) this.#probes.delete(session.id)
    else this.#probes.set(session.id, probes)
    return ports.filter(({ listener }) => probes.get(listener)?.isKernel !== true)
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

function mayBeKernel({ process, title = '' }: JobPort, ports: readonly JobPort[]): boolean {
  if (KERNEL_TITLE.test(title)) return true
  return ports.filter((each) => each.process === process).length >= KERNEL_PORTS
}
