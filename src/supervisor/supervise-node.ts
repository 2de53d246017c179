import type { Config } from '../config.ts'
import type { Listener } from './listener.ts'
import { nodeMessage } from './messages.ts'
import type { NodeIdentity } from './node-identity.ts'
import { childEnvironment, configNews, type StartContext, type Stops } from './start-context.ts'
import { logFile, SupervisedProcess } from './supervised-process.ts'

const NODE_STOP_MS = 15_000

export interface ReadyNode {
  readonly port: number
  readonly pid: number | undefined
  /** The token of a one-time sign-in link, which only a first start creates. */
  readonly signInToken: string | undefined
  /** False after a restart. */
  readonly isFirst: boolean
}

/**
 * Runs a node and restarts it if it fails. `config` returns the complete current configuration. Resolves when the node
 * serves or everything stops. Throws if the first start fails. With `listener`, the listening socket stays open across
 * restarts.
 */
export async function superviseNode(
  config: () => Config,
  options: {
    readonly context: StartContext
    readonly stops: Stops
    /** The account and program for the node if root starts it. */
    readonly identity: NodeIdentity | undefined
    readonly listener?: Listener
    readonly onReady: (node: ReadyNode) => void
  },
): Promise<void> {
  const { context, stops, identity, listener, onReady } = options
  const { live, signal } = context
  await new Promise<void>((resolve, reject) => {
    let isFirst = true
    const onMessage = (raw: unknown, handle: unknown) => {
      const message = nodeMessage.parse(raw)
      if (message.type === 'failed') return reject(new Error(message.reason))
      if (message.type === 'waiting') {
        // For the built-in database, "Starting the database" already explains a wait that has a limit.
        const isExplained = message.isLimited && live.config.database.url === undefined
        return isExplained ? undefined : context.print(message.what)
      }
      if (isFirst) listener?.hold(handle)
      const { port, signInToken } = message
      onReady({ port, signInToken, pid: node.pid, isFirst })
      isFirst = false
      resolve()
    }
    const node = new SupervisedProcess({
      name: 'node',
      script: identity?.script ?? context.script,
      args: ['node'],
      environment: () => ({
        ...childEnvironment(config(), context),
        ...identity?.environment,
        ATELIER_NODE: listener && (listener.isHeld ? 'again' : 'first'),
      }),
      logFile: logFile(config(), 'node.log'),
      onMessage,
      onReload: context.reload,
      onStart: (child) => listener?.giveTo(child),
      log: context.log,
    })
    stops.push(async () => {
      listener?.release()
      await node.stop(NODE_STOP_MS)
    })
    live.onChange(() => node.send(configNews(config())))
    signal.addEventListener('abort', () => resolve(), { once: true })
    node.start()
  })
}
