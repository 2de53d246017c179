import { join } from 'node:path'
import { cgroupsIn, pidsIn, readOr } from './cgroup-files.ts'
import type { LocalJob } from './job.ts'

/** The time between two rounds, in ms. Memory that a process takes before it is back does not count for its job. */
const ROUND_MS = 100
/** How many rounds search after a change, because systemd creates a cgroup before it moves the process. */
const AFTER_CHANGE = 10
/** After this many rounds one searches anyway, because two changes may cancel each other out. */
const MAX_ROUNDS = 50
/** Users can create cgroups of any depth there. tmux needs three levels. */
const DEEPEST = 4

type Job = Pick<LocalJob, 'record' | 'takeBack'>

interface UserScopesDeps {
  /** The cgroup user.slice; undefined if jobs are not in version 2. */
  readonly slice: string | undefined
  readonly jobs: () => readonly Job[]
}

/**
 * Moves processes back that have left their job through the user's own systemd, as each pane of tmux and `systemd-run
 * --user --scope` do. No cgroup can prevent that, because the system's systemd moves them as root.
 */
export class UserScopes {
  readonly #deps: UserScopesDeps
  #counts = ''
  #sinceChange = 0
  /** For each account, the processes in its scopes at the last search. */
  #seen = new Map<number, ReadonlySet<number>>()

  constructor(deps: UserScopesDeps) {
    this.#deps = deps
  }

  /** Starts the rounds if there is anything to watch, and returns their timer. */
  watch(): NodeJS.Timeout[] {
    return this.#deps.slice === undefined ? [] : [setInterval(() => this.check(), ROUND_MS)]
  }

  /** Runs one round. Unless a cgroup has come or gone, it usually reads one file. */
  check(): void {
    const { slice, jobs } = this.#deps
    if (slice === undefined) return
    const [counts = ''] = readOr(join(slice, 'cgroup.stat'), '').split('\n')
    this.#sinceChange = counts === this.#counts ? this.#sinceChange + 1 : 0
    this.#counts = counts
    if (this.#sinceChange > AFTER_CHANGE && this.#sinceChange % MAX_ROUNDS !== 0) return
    const running = jobs().filter(({ record }) => record.status === 'Running')
    const before = this.#seen
    this.#seen = new Map()
    for (const uid of new Set(running.map(({ record }) => record.uid))) {
      const manager = join(slice, `user-${uid}.slice`, `user@${uid}.service`)
      const pids = new Set(pidsInScopes(manager, DEEPEST))
      this.#seen.set(uid, pids)
      // The scopes of other logins stay, and need no second search through all processes.
      if ([...pids].every((pid) => before.get(uid)?.has(pid))) continue
      for (const job of running) if (job.record.uid === uid) job.takeBack(pids)
    }
  }
}

/** Returns the processes in the scopes below a cgroup, except the user's systemd itself. */
function pidsInScopes(folder: string, depth: number): number[] {
  if (depth === 0) return []
  return cgroupsIn(folder).flatMap((name) => {
    if (name.endsWith('.slice')) return pidsInScopes(join(folder, name), depth - 1)
    return name.endsWith('.scope') && name !== 'init.scope' ? pidsIn(join(folder, name)) : []
  })
}
