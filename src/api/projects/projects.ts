import type { RunAs } from '../../environments/versions.ts'
import type { Log } from '../../log.ts'
import { parseProjects } from './parse-projects.ts'
import type { FoundProjects } from './project.ts'
import { projectsScript } from './projects-script.ts'

/** How long results are cached, in ms. */
const FRESH_MS = 60_000
/**
 * How long to wait after a home directory did not respond, in ms: each attempt leaves a process
 * that cannot be killed.
 */
const REST_MS = 5 * 60_000

/**
 * Finds the projects of users. The search runs as the user, because no other account can read the
 * home directory.
 */
export class Projects {
  readonly #deps
  readonly #script: string
  readonly #now: () => number
  readonly #cache = new Map<
    string,
    { readonly until: number; readonly found: Promise<FoundProjects> }
  >()

  /** `runAs` returns the output so far when its time is over. `now` is a monotonic clock in ms. */
  constructor(deps: {
    runAs: RunAs
    homeOf: (user: string) => Promise<string>
    teamsDirectory?: string | undefined
    log: Log
    now?: () => number
  }) {
    this.#deps = deps
    this.#script = projectsScript(deps.teamsDirectory)
    this.#now = deps.now ?? (() => performance.now())
  }

  /**
   * Returns the user's projects, last used first, at most a minute old. Throws
   * LAUNCHER_UNAVAILABLE.
   */
  async list(user: string): Promise<FoundProjects> {
    const known = this.#cache.get(user)
    if (known !== undefined && this.#now() < known.until) return known.found
    const found = this.#look(user)
    // Run one search at a time; simultaneous callers share its result.
    this.#cache.set(user, { until: Infinity, found })
    try {
      const { complete, unsavedNotebooks } = await found
      // The user is about to decide about these notebooks, and must not be asked again afterwards.
      const freshMs = unsavedNotebooks.length > 0 ? 0 : FRESH_MS
      this.#cache.set(user, { until: this.#now() + (complete ? freshMs : REST_MS), found })
    } catch (error) {
      this.#cache.delete(user)
      throw error
    }
    return found
  }

  async #look(user: string): Promise<FoundProjects> {
    const home = await this.#deps.homeOf(user)
    const found = parseProjects(await this.#deps.runAs(user, this.#script), home)
    if (!found.complete) this.#deps.log.warn({ user }, 'the home directory did not respond in time')
    return found
  }
}
