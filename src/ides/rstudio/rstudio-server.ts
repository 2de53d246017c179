import { stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { readProgramOutput, type SystemPrograms, usableByAll } from '../system-programs.ts'
import {
  optionsIn,
  problemWithOptions,
  readServerInstallation,
  type ServerInstallation,
} from './server-installation.ts'

/** An RStudio Server that can run sessions. */
export interface RServer extends Omit<ServerInstallation, 'isWorkbench'> {
  readonly kind: 'server'
  /** The supported options, without dashes. */
  readonly options: Pick<ReadonlySet<string>, 'has'>
  /** The RStudio that Atelier has installed, for images that hide this server and have none of their own. */
  readonly buildForImages?: string
}

/** Finds the RStudio Server of the system. Atelier uses it but does not install it. */
export class RStudioServer {
  readonly #deps
  readonly #isInImages: boolean
  readonly #options = new Map<string, Promise<ReadonlySet<string>>>()

  /**
   * `file` is the RStudio Server from the configuration, if it names one. `isInImages` says whether the container images
   * of sessions contain one at that place.
   */
  constructor(deps: { system: SystemPrograms; file: string | undefined; isInImages?: boolean }) {
    this.#deps = deps
    this.#isInImages = deps.isInImages ?? false
  }

  /** Returns the server that can run sessions, or undefined. */
  async find(): Promise<RServer | undefined> {
    return (await this.#search()).server
  }

  /** Explains why an installed or configured server cannot run sessions. Returns undefined if there is none. */
  async problem(): Promise<string | undefined> {
    return (await this.#search()).problem
  }

  async #search(): Promise<{ server?: RServer; problem?: string }> {
    const { file, system } = this.#deps
    if (file === undefined) {
      const all = (await system.files('rstudio')).map(readServerInstallation)
      const open = all.find(({ isWorkbench }) => !isWorkbench)
      if (open !== undefined) return this.#check(open)
      if (all[0] === undefined) return {}
      return {
        problem: `${all[0].file} belongs to Posit Workbench, so sessions do not use it unless ides.rserver names it.`,
      }
    }
    if (await usableByAll(file)) return this.#check(readServerInstallation(file))
    if (this.#isInImages) return { server: serverInImage(file) }
    return {
      problem: `ides.rserver is ${file}, which is not a program that every account can run.`,
    }
  }

  async #check(installation: ServerInstallation): Promise<{ server?: RServer; problem?: string }> {
    const { file, version, rsession } = installation
    const options = await this.#optionsOf(file)
    const problem = problemWithOptions(installation, options)
    if (problem !== undefined) return { problem }
    return { server: { kind: 'server', file, version, options, rsession } }
  }

  async #optionsOf(file: string): Promise<ReadonlySet<string>> {
    const key = `${file} ${(await stat(file)).mtimeMs}`
    const known = this.#options.get(key)
    if (known !== undefined) return known
    const asked = askOptions(file)
    this.#options.set(key, asked)
    const options = await asked
    // An empty result may be due to a timeout, so the next call tries again.
    if (options.size === 0) this.#options.delete(key)
    return options
  }
}

/** Returns the server of a container image. Its options are unknown, because it cannot run here. */
function serverInImage(file: string): RServer {
  const rsession = join(dirname(file), 'rsession')
  return { kind: 'server', file, version: null, options: { has: () => true }, rsession }
}

async function askOptions(file: string): Promise<ReadonlySet<string>> {
  return optionsIn(await readProgramOutput(file, '--help'))
}
