import { createHash, timingSafeEqual } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { dirname } from 'node:path'
import { geteuid } from 'node:process'
import type { Log } from '../../log.ts'
import type { Account } from '../../system/accounts/accounts.ts'
import { makeKeyFile, readKeyFile, shareKeyFile } from '../../system/files/key-file.ts'
import {
  peerCredentialsReader,
  type ReadPeerCredentials,
} from '../../system/linux/peer-credentials.ts'
import { TaskDriver } from '../../system/task.ts'
import { KEY_HEADER, keyHeader } from './api-schemas.ts'
import type { AccountProgram } from './accounts/account-program.ts'
import type { ServerAccounts } from './accounts/assignment.ts'
import { launcherApi } from './api.ts'
import type { ClusterOptions } from './cluster.ts'
import type { ServerImages } from './images/image-protocol.ts'
import { LauncherJobs } from './launcher-jobs.ts'
import type { PrivatePortsOptions } from './private-ports/private-ports.ts'
import type { SignIn } from './sign-in.ts'
import type { TeamFolderDeps } from './team-folders.ts'
import { listenOnUnixSocket, ownDirectory } from './unix-socket.ts'
import type { QuotaOrder, QuotaProblems } from './user-quotas.ts'

/** The name of the Launcher cluster that runs jobs on this machine. */
export const LOCAL_CLUSTER = 'Local'

type PluginLimits = Omit<ClusterOptions, 'name' | 'isRequired' | 'command' | 'args'>

/** The options of the Launcher, with several Launcher clusters or with the plugin of a single one named Local. */
type LauncherServiceOptions = {
  readonly socket: string
  /** The file with the key for requests. It is created if it does not exist. */
  readonly keyFile: string
  /** The account of the nodes. Besides it, only root and our own account may connect. Undefined if nodes use our own account. */
  readonly nodeAccount?: Pick<Account, 'uid' | 'gid'> | undefined
  readonly log: Log
  /** Handles sign-ins with a password. Without it, users cannot sign in with one. */
  readonly signIn?: Pick<SignIn, 'authenticate' | 'answerPrompt'> | undefined
  readonly accountProgram?: Pick<AccountProgram, 'create'> | undefined
  /** Returns those of these accounts that are disabled. */
  readonly findDisabled?: ((users: readonly string[]) => Promise<string[]>) | undefined
  readonly accounts?: ServerAccounts | undefined
  readonly images?: ServerImages | undefined
  readonly teams?: TeamFolderDeps | undefined
  readonly setQuotas?: ((order: QuotaOrder) => Promise<QuotaProblems>) | undefined
  /** Identifies the Launcher in the jobs that it submits. */
  readonly instanceId?: string | undefined
  readonly privatePorts?: PrivatePortsOptions | undefined
} & (
  | { /** The first is the default one. */ readonly clusters: readonly ClusterOptions[] }
  | (PluginLimits & { readonly plugin: Pick<ClusterOptions, 'command' | 'args'> })
)

/** The Launcher: an HTTP API on a unix socket, with plugins behind it. Jobs keep running when it stops. */
export class LauncherService {
  readonly #options: LauncherServiceOptions
  readonly #jobs: LauncherJobs
  readonly #tasks: TaskDriver
  readonly #server = createServer()

  constructor(options: LauncherServiceOptions) {
    this.#options = options
    this.#jobs = new LauncherJobs({ ...options, clusters: clustersOf(options) })
    const { privatePorts } = this.#jobs
    this.#tasks = new TaskDriver({ tasks: privatePorts ? [privatePorts] : [], log: options.log })
  }

  /**
   * Starts listening and starts the plugins. Until a plugin is ready, requests for its jobs fail with
   * LAUNCHER_UNAVAILABLE. Throws an Error with a message for the administrator if another Launcher uses the socket, the
   * key is invalid, or a required plugin cannot start.
   */
  async start(): Promise<void> {
    const { socket, keyFile, nodeAccount, signIn, accountProgram, accounts, images, teams, log } =
      this.#options
    ownDirectory(dirname(socket), nodeAccount?.gid)
    const gate = new Gate({
      key: launcherKey(keyFile, nodeAccount?.gid),
      uids: [0, geteuid?.() ?? 0, ...(nodeAccount ? [nodeAccount.uid] : [])],
      readPeer: peerCredentialsReader(),
      log,
    })
    const answer = launcherApi({
      jobs: this.#jobs,
      signIn,
      accountProgram,
      accounts,
      images,
      teams,
      findDisabled: this.#options.findDisabled,
      setQuotas: this.#options.setQuotas,
      log,
    }).callback()
    // Runs before the HTTP server's own listener, so that the server reads nothing from a refused connection.
    this.#server.prependListener('connection', (peer) => gate.checkPeer(peer))
    this.#server.on('request', (request, response) => {
      // Koa handles errors itself, so its promise never rejects.
      if (gate.opens(request, response)) void answer(request, response)
    })
    await listenOnUnixSocket(this.#server, socket, nodeAccount?.gid)
    try {
      await this.#jobs.start()
      this.#tasks.start()
    } catch (error) {
      await this.stop()
      throw error
    }
  }

  /** Reloads the configuration of all plugins, and logs failures. */
  async reload(): Promise<void> {
    await this.#jobs.reload()
  }

  /** Stops the plugins and ends all streams. Jobs keep running. */
  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#server.closeAllConnections()
    await Promise.all([this.#tasks.stop(), this.#jobs.stop()])
    await closed
  }
}

function clustersOf(options: LauncherServiceOptions): readonly ClusterOptions[] {
  if ('clusters' in options) return options.clusters
  const { plugin, ...limits } = options
  return [{ ...limits, ...plugin, name: LOCAL_CLUSTER, isRequired: true }]
}

const WARN_EVERY_MS = 60_000

interface GateDeps {
  readonly key: LauncherKey
  readonly uids: readonly number[]
  readonly readPeer: ReadPeerCredentials
  readonly log: Log
  readonly now?: () => number
}

/** Restricts access to the Launcher's API to certain accounts, verified by the kernel, and to clients with the key. */
export class Gate {
  readonly #deps: GateDeps
  readonly #uids: ReadonlySet<number>
  readonly #now: () => number
  #warnedAt = -Infinity
  #refused = 0

  /** `uids` are the allowed accounts; `now` returns ms. */
  constructor(deps: GateDeps) {
    this.#deps = deps
    this.#uids = new Set(deps.uids)
    this.#now = deps.now ?? (() => performance.now())
  }

  /** Closes a new connection without a response if it comes from another account. */
  checkPeer(socket: Socket): void {
    try {
      const peer = this.#deps.readPeer(socket)
      if (this.#uids.has(peer.uid)) return
      this.#warn({ peer }, 'Refused a connection from another account')
    } catch (error) {
      this.#warn({ err: error }, 'Refused a connection to the Launcher')
    }
    socket.destroy()
  }

  /** Returns true if the request has the key. Otherwise it responds with an error and closes the connection. */
  opens(request: IncomingMessage, response: ServerResponse): boolean {
    if (this.#deps.key.opens(request.headers[KEY_HEADER])) return true
    this.#warn({}, "Refused a request without the Launcher's key")
    response.writeHead(403, { Connection: 'close' }).end()
    return false
  }

  /** Logs at most once a minute, because refused clients may try again all the time. */
  #warn(facts: object, text: string): void {
    this.#refused++
    if (this.#now() - this.#warnedAt < WARN_EVERY_MS) return
    this.#deps.log.warn({ ...facts, refused: this.#refused }, text)
    this.#warnedAt = this.#now()
    this.#refused = 0
  }
}

/** Verifies the key in requests. */
export class LauncherKey {
  readonly #digest: Buffer

  constructor(key: string) {
    this.#digest = digestOf(keyHeader(key))
  }

  /** Compares `header` with the key in constant time. */
  opens(header: string | undefined): boolean {
    // The hashes always have the same length.
    return timingSafeEqual(digestOf(header ?? ''), this.#digest)
  }
}

/**
 * Reads the Launcher's key, or creates it at the first start. Only `group` may read it. Throws if other users can read
 * it, or if it is invalid.
 */
function launcherKey(file: string, group: number | undefined): LauncherKey {
  if (!existsSync(file)) makeKeyFile(file, { gid: group })
  if ((statSync(file).mode & 0o007) !== 0) {
    throw new Error(`Other users can read ${file}. To fix this, run: chmod o= ${file}`)
  }
  if (group !== undefined) shareKeyFile(file, group)
  return new LauncherKey(readKeyFile(file).toString('base64'))
}

function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
