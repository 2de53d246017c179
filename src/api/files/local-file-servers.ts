import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { nanoid } from 'nanoid'
import { endJob } from '../../launcher/end-job.ts'
import { FULL_DISK_TAG, isFinalStatus } from '../../launcher/service/job.ts'
import type { Launcher } from '../../launcher/service/launcher.ts'
import { FILE_SERVER_ENVIRONMENT } from '../../sessions/helper/helper-run.ts'
import { connectToIde, type IdeAddress } from '../../sessions/ide-connection.ts'
import type { OwnProgram } from '../../ides/ide.ts'
import { type FileServerLocator, filesUnavailable } from './file-servers.ts'

/** How long a file server may take to start, in ms. */
const START_MS = 20_000
const LOOK_AGAIN_MS = 20
const CONNECT_MS = 5000

interface LocalFileServersDeps {
  readonly launcher: Pick<Launcher, 'submit' | 'get' | 'network' | 'control'>
  readonly program: OwnProgram
  /** The Launcher cluster that runs jobs on this server, if it is not the default one. */
  readonly cluster?: string | undefined
}

/** Starts file servers on this server, as jobs of the Launcher. */
export class LocalFileServers implements FileServerLocator {
  readonly #deps: LocalFileServersDeps
  readonly #starts = new Map<string, Promise<IdeAddress>>()

  constructor(deps: LocalFileServersDeps) {
    this.#deps = deps
  }

  /** Starts a file server, and returns its socket. Simultaneous calls share one server. */
  locate(user: string): Promise<IdeAddress> {
    const start =
      this.#starts.get(user) ?? this.#start(user).finally(() => this.#starts.delete(user))
    this.#starts.set(user, start)
    return start
  }

  async #start(user: string): Promise<IdeAddress> {
    const { launcher, program, cluster } = this.#deps
    const job = await launcher.submit(
      {
        user,
        cluster,
        name: 'files',
        exe: program.node,
        args: [join(dirname(program.script), 'files.js')],
        environment: FILE_SERVER_ENVIRONMENT,
        workingDirectory: '/',
        tags: ['atelier-files', FULL_DISK_TAG],
      },
      `files.${nanoid()}`,
    )
    try {
      return await this.#socketOf(job.id)
    } catch (error) {
      await endJob(launcher, job, 'kill').catch(() => undefined)
      throw error
    }
  }

  /** Waits until a file server listens. */
  async #socketOf(job: string): Promise<IdeAddress> {
    const { launcher } = this.#deps
    const deadline = performance.now() + START_MS
    let last: unknown
    while (performance.now() < deadline) {
      try {
        const { socket } = await launcher.network(job)
        if (socket === null) throw new Error('This Launcher cluster has no sockets.')
        const place = { kind: 'socket', path: socket } as const
        const connection = await connectToIde(place, CONNECT_MS)
        connection.destroy()
        return place
      } catch (error) {
        last = error
      }
      const found = await launcher.get(job)
      if (found === undefined || isFinalStatus(found.status)) break
      await delay(LOOK_AGAIN_MS)
    }
    throw filesUnavailable(last)
  }
}
