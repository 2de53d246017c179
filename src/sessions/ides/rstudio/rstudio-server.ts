import { access, constants, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { AtelierError } from '../../../errors.ts'
import type { IdeStatus, Program } from '../ide.ts'
import { type SystemPrograms, usableByAll } from '../system-programs.ts'

/** An RStudio Server that can run sessions. */
export interface RServer {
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

/** Where the packages of RStudio Server install it. */
const STANDARD_FILE = '/usr/lib/rstudio-server/bin/rserver'

const WANTED = 'RStudio Server 2024.12 or newer'
const PLACES = "/usr/lib/rstudio-server/bin, in the system's PATH, or at ides.rserver"

/** Finds the RStudio Server of the system. Atelier uses it but does not install it. */
export class RStudioServer {
  readonly #system: SystemPrograms
  readonly #file: string | undefined
  readonly #isInImages: boolean
  readonly #options = new Map<string, Promise<ReadonlySet<string>>>()

  /**
   * `file` is the RStudio Server from the configuration, if it names one. `isInImages` says whether the container images
   * of sessions contain one at that place, or at the standard one.
   */
  constructor(parts: { system: SystemPrograms; file: string | undefined; isInImages?: boolean }) {
    this.#system = parts.system
    this.#file = parts.file
    this.#isInImages = parts.isInImages ?? false
  }

  /** Returns its status without name and title. */
  async status(): Promise<Omit<IdeStatus, 'name' | 'title'>> {
    const found = await this.#find()
    const problem = found === undefined ? this.#notFound() : problemOf(found)
    return {
      state: problem === null ? 'installed' : 'missing',
      version: found?.version ?? null,
      step: null,
      percent: null,
      message: problem,
      mend: null,
    }
  }

  /** Returns the server to start. Throws AtelierError IDE_MISSING with advice. */
  async require(): Promise<RServer> {
    const found = await this.#find()
    const problem = found === undefined ? this.#notFound() : problemOf(found)
    if (found === undefined || problem !== null) {
      throw new AtelierError('IDE_MISSING', `RStudio is not available. ${problem ?? ''}`)
    }
    return found
  }

  #notFound(): string {
    return this.#file === undefined
      ? `An administrator can install ${WANTED} and R. Atelier searches in ${PLACES}.`
      : `ides.rserver is ${this.#file}, which is not a program that every account can run.`
  }

  async #find(): Promise<RServer | undefined> {
    const program = await this.#program()
    if (program === undefined) return this.#isInImages ? this.#inImage() : undefined
    const { words, version } = program
    const [file] = words
    const [options, rsession] = await Promise.all([this.#optionsOf(file), rsessionBeside(file)])
    return { file, version, options, rsession }
  }

  /** Returns the server of a container image. Its options are unknown, because it cannot run here. */
  #inImage(): RServer {
    const file = this.#file ?? STANDARD_FILE
    const rsession = join(dirname(file), 'rsession')
    return { file, version: null, options: { has: () => true }, rsession }
  }

  async #program(): Promise<Program | undefined> {
    const file = this.#file
    if (file === undefined) return this.#system.find('rstudio')
    return (await usableByAll(file)) ? this.#system.program(file) : undefined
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

function problemOf({ version, options }: RServer): string | null {
  if (REQUIRED_OPTIONS.every((name) => options.has(name))) return null
  return `The installed RStudio Server (${version ?? 'unknown version'}) does not support private sockets. An administrator can install ${WANTED}.`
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
  const { stdout } = await execa(file, ['--help'], {
    env: { HOME: '/nonexistent', PATH: '/usr/local/bin:/usr/bin:/bin', LANG: 'C.UTF-8' },
    extendEnv: false,
    stdin: 'ignore',
    timeout: 20_000,
    reject: false,
  })
  return optionsIn(stdout ?? '')
}
