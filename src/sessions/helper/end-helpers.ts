import { AGENT_TAG, HELPER_TAG } from '../../launcher/service/job.ts'
import type { LauncherClusters } from '../../launcher/service/launcher.ts'
import type { Task } from '../../system/task.ts'
import { MAX_START_MS, phaseOf } from './next-helper-step.ts'

/** How long a helper must be without requests before it gives way to a session, in ms. */
const UNUSED_MS = 10_000

interface EndHelpersDeps {
  readonly cluster: string
  /** The tag of all helpers of this cluster of nodes. */
  readonly tag: string
  readonly launcher: Pick<LauncherClusters, 'find' | 'control'>
  readonly fileServers: { leaveIfUnused(user: string, unusedMs: number): Promise<void> }
}

/**
 * Ends the helpers that are in the way. A helper that has waited too long is cancelled, because its node was killed. A
 * helper whose user's session waits for room is left, because it may hold the room or the quota that the session needs.
 */
export class EndHelpers implements Task {
  readonly name = 'end-helpers'
  readonly period = 5000
  readonly #deps: EndHelpersDeps

  constructor(deps: EndHelpersDeps) {
    this.#deps = deps
  }

  async run(): Promise<void> {
    const { cluster, tag, launcher, fileServers } = this.#deps
    const { jobs: runs } = await launcher.find({
      cluster,
      tags: [AGENT_TAG],
      statuses: ['Pending'],
    })
    const forgotten = runs.filter(
      ({ tags, submissionTime }) =>
        tags.includes(tag) && Date.now() - Date.parse(submissionTime) > MAX_START_MS,
    )
    const sessions = runs.filter(
      (run) => !run.tags.includes(HELPER_TAG) && phaseOf(run) === 'blocked',
    )
    // Other nodes do the same, so a helper may already be cancelled.
    await Promise.allSettled([
      ...forgotten.map(({ id }) => launcher.control(id, 'cancel')),
      ...sessions.map(({ user }) => fileServers.leaveIfUnused(user, UNUSED_MS)),
    ])
  }
}
