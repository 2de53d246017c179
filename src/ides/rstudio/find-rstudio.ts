import { readInstalled } from '../install/installed.ts'
import type { SystemPrograms } from '../system-programs.ts'
import { type RServer, RStudioServer } from './rstudio-server.ts'

/** The RStudio that Atelier installs: rsession and the front end, without RStudio Server. */
export interface RSession {
  readonly kind: 'session'
  /** The real path of the build, so that a session keeps its files after an update. */
  readonly build: string
  readonly version: string | null
}

type ServerVersion = Pick<RServer, 'version'>

export const RSTUDIO_IN_IMAGE: RSession = {
  kind: 'session',
  build: '/opt/atelier/ides/rstudio',
  version: null,
}

/** The advice for processors for which Atelier cannot install RStudio. */
export const INSTALL_SERVER = 'Install R and RStudio Server 2024.12 or newer.'

/** Explains why Atelier cannot install RStudio for a processor such as `process.arch`. Returns undefined if it can. */
export function processorProblem(processor: string): string | undefined {
  if (processor === 'x64') return undefined
  return `Atelier installs RStudio only on x86-64 processors, and this one is ${processor}.`
}

interface FinderDeps {
  /** Where Atelier installs IDEs. */
  readonly directory: string
  readonly system: SystemPrograms
  /** The RStudio Server from the configuration, if it names one. */
  readonly file: string | undefined
  /** Whether the container images of sessions contain RStudio. */
  readonly isInImages: boolean
  readonly processor: string
}

/** Finds the RStudio for sessions. RStudio Server comes first, because it is newer and runs newer Rs. */
export class RStudioFinder {
  readonly #deps: FinderDeps
  readonly #server: RStudioServer

  constructor(deps: FinderDeps) {
    this.#deps = deps
    this.#server = new RStudioServer(deps)
  }

  /** Returns the RStudio to start, or undefined. If the configuration names a server, only that one counts. */
  async find(): Promise<RServer | RSession | undefined> {
    const { directory, file, isInImages } = this.#deps
    const server = await this.#server.find()
    const own = await readInstalled(directory, 'rstudio')
    if (server !== undefined) return { ...server, ...(own && { buildForImages: own.build }) }
    if (file !== undefined) return undefined
    if (own === undefined) return isInImages ? RSTUDIO_IN_IMAGE : undefined
    return { kind: 'session', build: own.build, version: own.installed.versions['rstudio'] ?? null }
  }

  /** Like `find`, but only for a build on this server. */
  async findOwn(): Promise<RSession | undefined> {
    const found = await this.find()
    return found?.kind === 'session' && found !== RSTUDIO_IN_IMAGE ? found : undefined
  }

  /**
   * Returns the RStudio Server that sessions use, if they use one. `scanned` is the one that a search has found where
   * they run. It counts only for images, which the node cannot read.
   */
  async usedServer(scanned: ServerVersion | undefined): Promise<ServerVersion | undefined> {
    const found = await this.find()
    if (found === RSTUDIO_IN_IMAGE) return scanned
    return found?.kind === 'server' ? found : undefined
  }

  /** Explains why an installation by Atelier would not make a missing RStudio available. Returns undefined if it would. */
  async obstacle(): Promise<string | undefined> {
    const { file, processor } = this.#deps
    if (file !== undefined) return this.serverProblem()
    const problem = processorProblem(processor)
    return problem === undefined ? undefined : `${problem} ${INSTALL_SERVER}`
  }

  /** Explains why an installed or configured RStudio Server cannot run sessions, if there is one. */
  serverProblem(): Promise<string | undefined> {
    return this.#server.problem()
  }
}
