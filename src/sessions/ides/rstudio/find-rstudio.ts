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

/** Where the image for sessions has RStudio. */
const IN_IMAGE: RSession = { kind: 'session', build: '/opt/atelier/ides/rstudio', version: null }

interface FinderParts {
  /** Where Atelier installs IDEs. */
  readonly directory: string
  readonly system: SystemPrograms
  /** The RStudio Server from the configuration, if it names one. */
  readonly file: string | undefined
  /** Whether the container images of sessions contain RStudio. */
  readonly isInImages: boolean
}

/** Finds the RStudio for sessions. RStudio Server comes first, because it is newer and runs every R. */
export class RStudioFinder {
  readonly #parts: FinderParts
  readonly #server: RStudioServer

  constructor(parts: FinderParts) {
    this.#parts = parts
    this.#server = new RStudioServer(parts)
  }

  /** Returns the RStudio to start, or undefined. If the configuration names a server, only that one counts. */
  async find(): Promise<RServer | RSession | undefined> {
    const { directory, file, isInImages } = this.#parts
    const server = await this.#server.find()
    if (server !== undefined || file !== undefined) return server
    const own = await readInstalled(directory, 'rstudio')
    if (own === undefined) return isInImages ? IN_IMAGE : undefined
    return { kind: 'session', build: own.build, version: own.installed.versions['rstudio'] ?? null }
  }

  /** Explains why an installed or configured RStudio Server cannot run sessions, if there is one. */
  serverProblem(): Promise<string | undefined> {
    return this.#server.problem()
  }
}
