import { existsSync } from 'node:fs'
import {
  JOB_ID_VARIABLE,
  listProcesses,
  readTcpTables,
} from '../../../launcher/plugins/kit/processes.ts'
import {
  type Listener,
  readListeners,
  servedPorts,
} from '../../../launcher/plugins/kit/served-ports.ts'
import type { AppEndpoints } from './app-address.ts'
import { HINT_MARK, WAIT_MARK } from './protocol.ts'

/** The time between two looks at a starting app, in ms. Each reads all of /proc. */
const LOOK_MS = 3000

interface HintDeps extends AppEndpoints {
  readonly environment: NodeJS.ProcessEnv
  /** True if the Launcher has closed the port to other accounts and computers. */
  readonly isPrivate: boolean
  readonly isPublished?: boolean
  readonly hasSecret: boolean
  readonly log: (line: string) => void
}

/** Names probable mistakes in the table of a web app, each once, from what the running app does. */
export class Hints {
  readonly #deps: HintDeps
  readonly #printed = new Set<string>()
  #lookedAt = performance.now()

  constructor(deps: HintDeps) {
    this.#deps = deps
  }

  /** Looks at the ports of the app. */
  look({ isReady }: { readonly isReady: boolean }): void {
    if (!isReady && performance.now() - this.#lookedAt < LOOK_MS) return
    this.#lookedAt = performance.now()
    const { uid, port, socket, environment, isPrivate } = this.#deps
    const processes = () =>
      listProcesses().filter(({ jobId }) => jobId === environment[JOB_ID_VARIABLE])
    const ports = [...new Set(servedPorts({ record: { uid }, processes }).map((each) => each.port))]
    const [usesPort, usesSocket] = [ports.includes(port), existsSync(socket)]
    if (!isReady) {
      if (usesPort || usesSocket) {
        this.#give(
          `It listens, but is not ready.${this.#deps.isPublished ? '' : ' If that stays so, ready_path or keep_path is wrong.'}`,
          WAIT_MARK,
        )
      } else if (ports.length > 0) {
        this.#give(
          `It listens on port ${ports.join(' and ')}. Its command must use $ATELIER_PORT or $ATELIER_SOCKET.`,
          WAIT_MARK,
        )
      }
      return
    }
    for (const open of readListeners(readTcpTables).filter(isOnAllInterfaces)) {
      if (!ports.includes(open.port) || (isPrivate && open.port === port)) continue
      this.#give(
        `It listens on all interfaces, so other computers can reach port ${open.port}. Use 127.0.0.1.`,
      )
    }
  }

  /** Notes that the app has answered a request without the secret, at a port that is open to other accounts. */
  exposed(): void {
    const { port, hasSecret } = this.#deps
    const cause = hasSecret ? 'It ignores the secret in secret_header' : 'It asks for no secret'
    this.#give(
      `Every account of this host can use it at port ${port}. ${cause}. Use $ATELIER_SOCKET, let the app check the secret, or run it where launcher.private_ports applies.`,
    )
  }

  /** Notes that the app has refused a WebSocket with this status. */
  refused(status: number): void {
    if (status !== 400 && status !== 403) return
    this.#give(
      `It refuses WebSockets with status ${status}. Its command probably has to allow $ATELIER_ORIGIN.`,
    )
  }

  /** Notes that the command has ended with success before the app was ready. */
  endedEarly(): void {
    this.#give('Its command has ended. It must run the app in the foreground.')
  }

  #give(text: string, mark = HINT_MARK): void {
    if (!this.#printed.has(text)) this.#deps.log(mark + text)
    this.#printed.add(text)
  }
}

function isOnAllInterfaces({ address }: Listener): boolean {
  return /^0+$/.test(address)
}
