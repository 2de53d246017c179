import type { Log } from '../../log.ts'
import { ProcessLock } from '../../system/process-lock.ts'
import { isRoot, type ServerAccount } from './server-account.ts'
import { DATABASE_NAME, initializeData, keptPassword } from './initdb.ts'
import { findNativeTree, type NativeTree } from './native-tree.ts'
import { awaitOrphans, runningPostmaster } from './postmaster.ts'
import { awaitServer, connectionUrl, type LocalConnection } from './await-server.ts'
import { serverCommand } from './server-command.ts'
import {
  dataVersion,
  prepareDirectory,
  removeStaleFiles,
  type ServerDirectory,
} from './server-directory.ts'
import { SERVER_LOG_LIMIT, trimServerLog } from './server-log.ts'
import { adoptedProcess, spawnServer, stopServer, type ServerProcess } from './server-process.ts'

export interface RunningPostgres {
  readonly connection: LocalConnection
  /** The connection as a URL, including the password. */
  readonly url: string
  readonly pid: number
  /** Resolves when the server has ended for any reason. Then `start` can be called again. */
  readonly exited: Promise<void>
}

/** The settings that `start` has determined. */
interface Plan {
  readonly directory: ServerDirectory
  readonly tree: NativeTree
  readonly connection: LocalConnection
  readonly argv: readonly string[]
  readonly signal: AbortSignal | undefined
}

/**
 * The built-in Postgres server in `directory`, reachable only through a unix socket there. It runs
 * in its own process group and survives a crash of this process; the next `start` adopts it. As
 * root it needs an `account` to run as.
 */
export class EmbeddedPostgres {
  readonly #deps
  readonly #account: ServerAccount | undefined
  #lock: ProcessLock | undefined
  #process: ServerProcess | undefined
  #running: RunningPostgres | undefined
  #trimming: NodeJS.Timeout | undefined

  constructor(options: {
    readonly directory: string
    readonly log: Log
    readonly account?: ServerAccount | undefined
  }) {
    this.#deps = options
    this.#account = isRoot() ? options.account : undefined
  }

  /**
   * Adopts the running server or starts a new one, and creates the database if necessary. Throws an
   * Error with the reason if that fails.
   */
  async start(signal?: AbortSignal): Promise<RunningPostgres> {
    if (this.#running) return this.#running
    if (isRoot() && this.#account === undefined) {
      throw new Error('The built-in Postgres cannot run as root; it needs another account.')
    }
    try {
      const plan = await this.#plan(signal)
      const process = (await this.#adopt(plan)) ?? (await this.#startNew(plan))
      const { connection } = plan
      const { pid, exited } = process
      this.#running = { connection, url: connectionUrl(connection), pid, exited }
      this.#trimming ??= setInterval(() => this.#trimLog(plan.directory.log), 60_000).unref()
      return this.#running
    } catch (error) {
      await this.stop()
      throw error
    }
  }

  /** Stops the server normally, if it runs. */
  async stop(): Promise<void> {
    clearInterval(this.#trimming)
    this.#trimming = undefined
    if (this.#process) {
      const { exited } = this.#process
      await stopServer(this.#process)
      await exited
    }
    await this.#lock?.release()
  }

  async #plan(signal: AbortSignal | undefined): Promise<Plan> {
    const account = this.#account
    const directory = await prepareDirectory(this.#deps.directory, account)
    // A second supervisor would stop the server of the first one.
    this.#lock ??= new ProcessLock({
      file: directory.lock,
      refusal: (holder) =>
        `Another Atelier (process ${holder}) is already running the database in ${directory.root}.`,
    })
    await this.#lock.acquire()
    const tree = await findNativeTree({ copies: directory.copies, account, signal })
    const connection: LocalConnection = {
      host: directory.socket,
      port: 5432,
      user: DATABASE_NAME,
      password: await keptPassword(directory.password, account),
      database: DATABASE_NAME,
      ssl: false,
    }
    const argv = serverCommand(tree.postgres, directory.data, directory.socket)
    return { directory, tree, connection, argv, signal }
  }

  /**
   * Adopts a server from an earlier process, unless it has different settings or does not respond.
   */
  async #adopt(plan: Plan): Promise<ServerProcess | undefined> {
    const postmaster = await runningPostmaster(plan.directory.data)
    if (postmaster === undefined) return undefined
    const { pid } = postmaster
    const process = adoptedProcess(postmaster)
    if (postmaster.argv.join('\0') === plan.argv.join('\0')) {
      const version = await awaitServer({ ...plan, ...process, patience: 5000 })
      if (version === plan.tree.version) {
        this.#deps.log.info({ pid, version }, 'adopted the running Postgres')
        return this.#keep(process)
      }
    }
    this.#deps.log.warn({ pid }, 'stopping an old Postgres server with different settings')
    await stopServer(process)
    return undefined
  }

  async #startNew(plan: Plan): Promise<ServerProcess> {
    const { directory, connection, signal } = plan
    await this.#prepareData(plan)
    await awaitOrphans(directory.data)
    if (await removeStaleFiles(directory)) {
      this.#deps.log.warn('Postgres was not shut down normally and is recovering')
    }
    const server = await spawnServer({
      argv: plan.argv,
      log: directory.log,
      account: this.#account,
    })
    this.#keep(server)
    const version = await awaitServer({ ...server, connection, signal, patience: 60_000 })
    if (version === undefined) {
      const words = await server.words()
      throw new Error(`Postgres failed to start: ${words || 'its log is empty'}`)
    }
    this.#deps.log.info({ pid: server.pid, version }, 'started Postgres')
    return server
  }

  async #prepareData({ directory, tree, signal }: Plan): Promise<void> {
    const version = await dataVersion(directory.data)
    const major = tree.version.split('.')[0]
    if (version === undefined) {
      this.#deps.log.info({ directory: directory.root }, 'creating the database')
      await initializeData({ tree, directory, account: this.#account, signal })
    } else if (version !== major) {
      throw new Error(
        `The data in ${directory.data} belongs to Postgres ${version}. This Atelier includes Postgres ${major}, which cannot read it.`,
      )
    }
  }

  /** From now on, `stop` ends this process. */
  #keep(process: ServerProcess): ServerProcess {
    this.#process = process
    void process.exited.then(() => {
      if (this.#process !== process) return
      this.#process = undefined
      this.#running = undefined
    })
    return process
  }

  #trimLog(file: string): void {
    trimServerLog(file, SERVER_LOG_LIMIT).catch((error: unknown) => {
      this.#deps.log.warn({ error }, 'cannot shorten the log of Postgres')
    })
  }
}
