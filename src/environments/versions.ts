import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import type { IdeName } from '../config/ide-names.ts'
import {
  type ChosenVersions,
  DEFAULT_ID,
  type Language,
  type LanguageVersion,
  parseVersions,
} from './language-version.ts'
import { addKernelScript, type VersionPaths, versionsScript } from './versions-script.ts'

/** Runs a script as an account and returns its output. Only that account can see the environment. */
export type RunAs = (
  user: string,
  script: string,
  environment?: Readonly<Record<string, string>>,
) => Promise<string>

/** Turns the output of a search into versions, like `Ides.readVersions`. */
type ReadVersions = (output: string) => Promise<readonly LanguageVersion[]>

/** How long the results for an account stay valid, in ms. */
const FRESH_MS = 60_000
/** The minimum time between two requested scans, in ms, because each scan is a job of the account. */
const RESCAN_MS = 3000

/** The versions for a session, by id. null means the account's default. */
export interface RequestedVersions {
  readonly python: string | null
  readonly r: string | null
}

/**
 * Finds the versions of Python and R that an account can run. The account itself searches, and results are refreshed
 * regularly.
 */
export class Versions {
  readonly #deps
  readonly #glance: RunAs
  readonly #install: RunAs
  readonly #choiceMs: number
  readonly #read: ReadVersions
  readonly #now: () => number
  readonly #running = new Map<string, Promise<readonly LanguageVersion[]>>()
  readonly #waiting = new Map<string, Promise<readonly LanguageVersion[]>>()
  readonly #scans = new Map<string, { at: number; found: Promise<readonly LanguageVersion[]> }>()

  /** `now` returns ms and never decreases. */
  constructor(deps: {
    places: VersionPaths
    runAs: RunAs
    /** Like `runAs`, for lists on pages, which do not wait for a busy cluster. */
    glance?: RunAs
    /** Like `runAs`, with more time. */
    install?: RunAs
    /** How long a version that was found can be chosen without a new search, in ms. */
    choiceMs?: number
    read?: ReadVersions
    log: Log
    now?: () => number
  }) {
    this.#deps = deps
    this.#glance = deps.glance ?? deps.runAs
    this.#choiceMs = deps.choiceMs ?? FRESH_MS
    this.#install = deps.install ?? deps.runAs
    this.#read = deps.read ?? (async (output) => parseVersions(output))
    this.#now = deps.now ?? (() => performance.now())
  }

  /**
   * Returns all versions. The result is at most a minute old, or a few seconds with `rescan`. Throws
   * LAUNCHER_UNAVAILABLE if there is no earlier result.
   */
  async list(user: string, { rescan = false } = {}): Promise<readonly LanguageVersion[]> {
    if (rescan) return this.#scanned(user, this.#now() - RESCAN_MS, this.#deps.runAs)
    return this.#scanned(user, this.#now() - FRESH_MS, this.#glance)
  }

  /** Returns the versions for a session. Throws VERSION_UNUSABLE if one is missing or the IDE cannot run it. */
  async choose(user: string, ide: IdeName, wanted: RequestedVersions): Promise<ChosenVersions> {
    const forget = wanted.python === DEFAULT_ID
    const python = await this.#find(user, 'python', forget ? null : wanted.python)
    const r = await this.#find(user, 'r', wanted.r)
    if (python?.kernel === false && (ide === 'jupyterlab' || ide === 'jupyter-notebook')) {
      throw new AtelierError(
        'VERSION_UNUSABLE',
        `Jupyter cannot run ${python.label}, because ipykernel is missing. Press "Add ipykernel" in the dialog, or run: ${python.program} -m pip install ipykernel`,
      )
    }
    if (ide === 'rstudio' && r?.rstudioProblem !== undefined) {
      throw new AtelierError(
        'VERSION_UNUSABLE',
        `${r.label} cannot be used, because ${r.rstudioProblem}. Choose another R, or none.`,
      )
    }
    return { ...(python && { python }), ...(r && { r }), ...(forget && { forget }) }
  }

  /** Installs ipykernel for a Python unless it has a kernel. Throws VERSION_UNUSABLE with the last words of pip. */
  async addKernel(user: string, id: string): Promise<LanguageVersion> {
    const before = await this.#require(user, 'python', id)
    if (before.kernel) return before
    const output = await this.#install(user, addKernelScript(before, this.#deps.places))
    const after = await this.#require(user, 'python', id)
    if (after.kernel) return after
    const said = output.trim().split('\n').slice(-3).join(' ').slice(-600)
    throw new AtelierError(
      'VERSION_UNUSABLE',
      `pip could not add ipykernel to ${before.label}. ${said || 'It took too long.'}`,
    )
  }

  async #find(
    user: string,
    language: Language,
    id: string | null,
  ): Promise<LanguageVersion | undefined> {
    return id === null ? undefined : this.#require(user, language, id)
  }

  async #require(user: string, language: Language, id: string): Promise<LanguageVersion> {
    const now = this.#now()
    // Scans again if a version is missing or incomplete, because it may have just been installed.
    for (const since of [now - this.#choiceMs, now]) {
      const versions = await this.#scanned(user, since, this.#deps.runAs)
      const found = versions.find((each) => each.language === language && each.id === id)
      if (found !== undefined && (found.kernel || since === now)) return found
    }
    throw new AtelierError(
      'VERSION_UNUSABLE',
      `${language === 'python' ? 'Python' : 'R'} ${id} does not exist, or ${user} cannot run it.`,
    )
  }

  /** Returns the result of a scan that began at `since` or later. */
  async #scanned(user: string, since: number, runAs: RunAs): Promise<readonly LanguageVersion[]> {
    const known = this.#scans.get(user)
    if (known !== undefined && known.at >= since) return known.found
    const found = this.#scan(user, runAs)
    this.#scans.set(user, { at: this.#now(), found })
    try {
      return await found
    } catch (error) {
      // The next call tries again. Until then, an old result is better than none.
      if (known === undefined) this.#scans.delete(user)
      else this.#scans.set(user, { at: -Infinity, found: known.found })
      if (known === undefined) throw error
      this.#deps.log.warn({ err: error, user }, 'cannot search for versions of Python and R')
      return known.found
    }
  }

  // Each user has at most one running and one waiting scan. The waiting one starts after the call, so its result is
  // fresh.
  async #scan(user: string, runAs: RunAs): Promise<readonly LanguageVersion[]> {
    const running = this.#running.get(user)
    if (running === undefined) {
      const scan = this.#scanNow(user, runAs).finally(() => this.#running.delete(user))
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
        return this.#scan(user, runAs)
      })
    this.#waiting.set(user, next)
    return next
  }

  async #scanNow(user: string, runAs: RunAs): Promise<readonly LanguageVersion[]> {
    return this.#read(await runAs(user, versionsScript(this.#deps.places)))
  }
}
