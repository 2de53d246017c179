import { access, constants, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Program } from '../ide.ts'
import { readProgramOutput, type SystemPrograms, usableByAll } from '../system-programs.ts'

/** An RStudio Server that can run sessions. */
export interface RServer {
  readonly kind: 'server'
  readonly file: string
  readonly version: string | null
  /** The supported options, without dashes. */
  readonly options: Pick<ReadonlySet<string>, 'has'>
  /** The program next to it that runs R; null if it is elsewhere. */
  readonly rsession: string | null
}

/** The options that private sessions need. RStudio Server has all of them since 2024.12. */
const REQUIRED_OPTIONS = [
  'secure-cookie-key-file',
  'server-data-dir',
  'database-config-file',
  'www-root-path',
  'www-socket',
]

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
    const found = await this.#installed()
    return found !== undefined && isNewEnough(found) ? found : undefined
  }

  /** Explains why an installed or configured server cannot run sessions. Returns undefined if there is none. */
  async problem(): Promise<string | undefined> {
    const found = await this.#installed()
    if (found === undefined) {
      return this.#deps.file === undefined
        ? undefined
        : `ides.rserver is ${this.#deps.file}, which is not a program that every account can run.`
    }
    if (isNewEnough(found)) return undefined
    return `The installed RStudio Server (${found.version ?? 'unknown version'}) does not support private sockets. Sessions need 2024.12 or newer.`
  }

  async #installed(): Promise<RServer | undefined> {
    const program = await this.#program()
    if (program === undefined) return this.#inImage()
    const { words, version } = program
    const [file] = words
    const [options, rsession] = await Promise.all([this.#optionsOf(file), rsessionBeside(file)])
    return { kind: 'server', file, version, options, rsession }
  }

  /** Returns the server of a container image. Its options are unknown, because it cannot run here. */
  #inImage(): RServer | undefined {
    const file = this.#deps.file
    if (!this.#isInImages || file === undefined) return undefined
    const rsession = join(dirname(file), 'rsession')
    return { kind: 'server', file, version: null, options: { has: () => true }, rsession }
  }

  async #program(): Promise<Program | undefined> {
    const file = this.#deps.file
    if (file === undefined) return this.#deps.system.find('rstudio')
    return (await usableByAll(file)) ? this.#deps.system.program(file) : undefined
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

/** Parses the options in the help of a program that uses Boost: one per line, with two dashes. */
export function optionsIn(help: string): ReadonlySet<string> {
  return new Set(
    [...help.matchAll(/^\s*(?:-\w \[ )?--([a-z][a-z0-9-]*)/gm)].map(([, name = '']) => name),
  )
}

function isNewEnough({ options }: RServer): boolean {
  return REQUIRED_OPTIONS.every((name) => options.has(name))
}

async function rsessionBeside(file: string): Promise<string | null> {
  const rsession = join(dirname(await realpath(file)), 'rsession')
  try {
    await access(rsession, constants.X_OK)
    return rsession
  } catch {
    return null
  }
}

async function askOptions(file: string): Promise<ReadonlySet<string>> {
  return optionsIn(await readProgramOutput(file, '--help'))
}
