import { AtelierError } from '../../errors.ts'
import type { Log } from '../../log.ts'
import type { IdeName } from '../session.ts'
import { IDE_NAMES } from '../../config/ide-names.ts'
import type { Ide, IdeStatus, Program } from './ide.ts'
import { familyOf, familyPaths, ownProgram } from './install/installed.ts'
import { describeInstallState, readInstallState } from './install/state.ts'
import { Jupyter } from './jupyter/jupyter.ts'
import { RStudio } from './rstudio/rstudio.ts'
import { RStudioFinder } from './rstudio/find-rstudio.ts'
import { repairHome } from './script-lines.ts'
import { OLDEST_VERSIONS, programInImage, SystemPrograms } from './system-programs.ts'
import { VsCode } from './vscode/vscode.ts'
import { type Config, dataPaths } from '../../config.ts'
import {
  type ChosenVersions,
  DEFAULT_ID,
  type Language,
  type LanguageVersion,
  parseVersions,
} from './environments/language-version.ts'
import { type VersionPlaces, versionsScript } from './environments/versions-script.ts'

/** Folders with programs for all accounts, in order of preference. */
export const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/lib/rstudio-server/bin'

/** An IDE that is a single program. RStudio comes in two kinds. */
type ProgramIde = Exclude<IdeName, 'rstudio'>

/** Finds the available IDEs. It prefers Atelier's own installation to that of the system, except for RStudio Server. */
export class Ides {
  readonly #directory: string
  readonly #system: SystemPrograms
  readonly #rstudio: RStudioFinder
  readonly #namesServer: boolean
  readonly #inImages: readonly IdeName[]
  readonly #ides: Readonly<Record<IdeName, Ide>>
  /** See `IdeContext.kit`. */
  readonly kit: string

  /**
   * `directory` is where Atelier installs IDEs. `path` lists the folders with the system's programs, like $PATH.
   * `rserver` is the RStudio Server to use instead of the one in `path`. `inImages` names the IDEs that the container
   * images of sessions contain, for those that are not installed here.
   */
  constructor(options: {
    directory: string
    path?: string
    rserver?: string | undefined
    inImages?: readonly IdeName[]
    log: Log
  }) {
    this.#directory = options.directory
    this.#system = new SystemPrograms({ path: options.path ?? SYSTEM_PATH, log: options.log })
    this.#inImages = options.inImages ?? []
    this.#namesServer = options.rserver !== undefined
    this.#rstudio = new RStudioFinder({
      directory: options.directory,
      system: this.#system,
      file: options.rserver,
      isInImages: this.#inImages.includes('rstudio'),
    })
    this.kit = familyPaths(options.directory, 'jupyter').link
    const shared = { before: repairHome(options.directory), kit: this.kit }
    const parts = (name: ProgramIde) => ({ find: () => this.#require(name), ...shared })
    this.#ides = {
      jupyterlab: new Jupyter({ name: 'jupyterlab', ...parts('jupyterlab') }),
      'jupyter-notebook': new Jupyter({ name: 'jupyter-notebook', ...parts('jupyter-notebook') }),
      vscode: new VsCode(parts('vscode')),
      rstudio: new RStudio({
        find: async () => (await this.#rstudio.find()) ?? this.#refuse('rstudio'),
        ...shared,
      }),
    }
  }

  /** Returns the IDE with this name, even if it is not installed. */
  get(name: IdeName): Ide {
    return this.#ides[name]
  }

  /** Returns the Jupyter program that runs notebooks as jobs. Throws IDE_MISSING or IDE_INSTALLING with advice. */
  async jupyter(): Promise<Program> {
    return (await this.#find('jupyter-notebook')) ?? this.#require('jupyterlab')
  }

  /** Returns the status of all IDEs. It only reads a few small files, so it can run every second. */
  async list(): Promise<readonly IdeStatus[]> {
    return Promise.all(IDE_NAMES.map((name) => this.#status(name)))
  }

  async #status(name: IdeName): Promise<IdeStatus> {
    const { title } = this.#ides[name]
    const nothing = { version: null, step: null, percent: null, message: null, mend: null }
    const found = await (name === 'rstudio' ? this.#rstudio.find() : this.#find(name))
    if (found !== undefined) {
      return { name, title, state: 'installed', ...nothing, version: found.version }
    }
    if (name === 'rstudio' && this.#namesServer) {
      const message = (await this.#rstudio.serverProblem()) ?? null
      return { name, title, state: 'missing', ...nothing, message }
    }
    const state = await readInstallState(familyPaths(this.#directory, familyOf(name)).state)
    const status = { name, title, ...describeInstallState(name, state) }
    const message = status.state === 'missing' ? await this.#whyOutdated(name) : undefined
    return message === undefined ? status : { ...status, message }
  }

  async #whyOutdated(name: IdeName): Promise<string | undefined> {
    if (name === 'rstudio') return this.#rstudio.serverProblem()
    const old = await this.#system.findOutdated(name)
    if (old === undefined) return undefined
    return `${old.words[0]} is version ${old.version}, but sessions need ${OLDEST_VERSIONS[name]} or newer.`
  }

  async #find(name: ProgramIde): Promise<Program | undefined> {
    const installed = (await ownProgram(this.#directory, name)) ?? (await this.#system.find(name))
    return installed ?? (this.#inImages.includes(name) ? programInImage(name) : undefined)
  }

  async #require(name: ProgramIde): Promise<Program> {
    return (await this.#find(name)) ?? this.#refuse(name)
  }

  async #refuse(name: IdeName): Promise<never> {
    const { title, state, percent, message, mend } = await this.#status(name)
    if (state === 'installing') {
      throw new AtelierError(
        'IDE_INSTALLING',
        `${title} is still being installed (${percent ?? 0} %). Try again shortly.`,
      )
    }
    const advice = mend === null ? '' : ` An administrator can fix this: ${mend}`
    throw new AtelierError('IDE_MISSING', `${title} is not available. ${message ?? ''}${advice}`)
  }
}

/** Returns the IDEs of a node with this configuration. */
export function configuredIdes(config: Config, log: Log): Ides {
  const { rserver, in_images: inImages } = config.ides
  return new Ides({ directory: dataPaths(config).ides, rserver, inImages, log })
}

/** Runs a script as an account and returns its output. Only that account can see the environment. */
export type RunAs = (
  user: string,
  script: string,
  environment?: Readonly<Record<string, string>>,
) => Promise<string>

/** How long the results for an account stay valid, in ms. */
const FRESH_MS = 60_000
/** The minimum time between two requested scans, in ms, because each scan is a job of the account. */
const RESCAN_MS = 3000

/** The versions for a session, by id. null means the account's default. */
export interface WantedVersions {
  readonly python: string | null
  readonly r: string | null
}

/**
 * Finds the versions of Python and R that an account can run. The account itself searches, and results are refreshed
 * regularly.
 */
export class Versions {
  readonly #places: VersionPlaces
  readonly #runAs: RunAs
  readonly #log: Log
  readonly #now: () => number
  readonly #running = new Map<string, Promise<readonly LanguageVersion[]>>()
  readonly #waiting = new Map<string, Promise<readonly LanguageVersion[]>>()
  readonly #scans = new Map<string, { at: number; found: Promise<readonly LanguageVersion[]> }>()

  /** `now` returns ms and never decreases. */
  constructor(parts: { places: VersionPlaces; runAs: RunAs; log: Log; now?: () => number }) {
    this.#places = parts.places
    this.#runAs = parts.runAs
    this.#log = parts.log
    this.#now = parts.now ?? (() => performance.now())
  }

  /**
   * Returns all versions. The result is at most a minute old, or a few seconds with `rescan`. Throws
   * LAUNCHER_UNAVAILABLE if there is no earlier result.
   */
  async list(user: string, { rescan = false } = {}): Promise<readonly LanguageVersion[]> {
    return this.#scanned(user, this.#now() - (rescan ? RESCAN_MS : FRESH_MS))
  }

  /** Returns the versions for a session. Throws VERSION_UNUSABLE if one is missing or the IDE cannot run it. */
  async choose(user: string, ide: IdeName, wanted: WantedVersions): Promise<ChosenVersions> {
    const forget = wanted.python === DEFAULT_ID
    const python = await this.#find(user, 'python', forget ? null : wanted.python)
    const r = await this.#find(user, 'r', wanted.r)
    if (python?.kernel === false && (ide === 'jupyterlab' || ide === 'jupyter-notebook')) {
      throw new AtelierError(
        'VERSION_UNUSABLE',
        `Jupyter cannot run ${python.label}, because ipykernel is missing. Install it with: ${python.program} -m pip install ipykernel`,
      )
    }
    return { ...(python && { python }), ...(r && { r }), ...(forget && { forget }) }
  }

  async #find(
    user: string,
    language: Language,
    id: string | null,
  ): Promise<LanguageVersion | undefined> {
    if (id === null) return undefined
    const now = this.#now()
    // Scans again if a version is missing or incomplete, because it may have just been installed.
    for (const since of [now - FRESH_MS, now]) {
      const versions = await this.#scanned(user, since)
      const found = versions.find((each) => each.language === language && each.id === id)
      if (found !== undefined && (found.kernel || since === now)) return found
    }
    throw new AtelierError(
      'VERSION_UNUSABLE',
      `${language === 'python' ? 'Python' : 'R'} ${id} does not exist, or ${user} cannot run it.`,
    )
  }

  /** Returns the result of a scan that began at `since` or later. */
  async #scanned(user: string, since: number): Promise<readonly LanguageVersion[]> {
    const known = this.#scans.get(user)
    if (known !== undefined && known.at >= since) return known.found
    const found = this.#scan(user)
    this.#scans.set(user, { at: this.#now(), found })
    try {
      return await found
    } catch (error) {
      // The next call tries again. Until then, an old result is better than none.
      if (known === undefined) this.#scans.delete(user)
      else this.#scans.set(user, { at: -Infinity, found: known.found })
      if (known === undefined) throw error
      this.#log.warn({ err: error, user }, 'cannot search for versions of Python and R')
      return known.found
    }
  }

  // Each user has at most one running and one waiting scan. The waiting one starts after the call, so its result is
  // fresh.
  async #scan(user: string): Promise<readonly LanguageVersion[]> {
    const running = this.#running.get(user)
    if (running === undefined) {
      const scan = this.#scanNow(user).finally(() => this.#running.delete(user))
      this.#running.set(user, scan)
      return scan
    }
    const waiting = this.#waiting.get(user)
    if (waiting !== undefined) return waiting
    const next = running
      .then(
        () => undefined,
        () => undefined,
      )
      .then(() => {
        this.#waiting.delete(user)
        return this.#scan(user)
      })
    this.#waiting.set(user, next)
    return next
  }

  async #scanNow(user: string): Promise<readonly LanguageVersion[]> {
    return parseVersions(await this.#runAs(user, versionsScript(this.#places)))
  }
}

/** Returns the additional places with versions of Python and R from the configuration. */
export function versionPlaces(config: Config): VersionPlaces {
  return {
    kit: familyPaths(dataPaths(config).ides, 'jupyter').link,
    python: { paths: config.python.paths, modules: config.python.modules },
    r: { paths: config.r.paths, modules: config.r.modules },
  }
}
