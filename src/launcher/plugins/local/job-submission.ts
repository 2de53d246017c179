import { customAlphabet } from 'nanoid'
import { errorMessage } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import { withoutGpus } from '../../service/job.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import { isWorkbenchJob, type SubmittedJob } from '../../service/plugin-requests.ts'
import type { GpuAssignments } from './gpus/assignments.ts'
import { findJobImage, type ImageSettings } from './images/job-image.ts'
import type { JobCgroups } from './job-cgroups.ts'
import { jobCommand, jobEnvironment } from './job-command.ts'
import { submittedProgram } from '../kit/submitted-program.ts'
import { type Enforcement, JobDirectory } from './job-directory.ts'
import type { JobPlace, JobPlaces } from './job-places.ts'
import {
  type JobRecord,
  type Limits,
  newRecord,
  readLimits,
  refuseUnsupported,
} from '../kit/job-record.ts'
import type { LocalJob } from './job.ts'
import { JOB_ID_VARIABLE } from '../kit/processes.ts'
import type { TrackingCgroups, UnitCgroups } from './tracking-cgroups.ts'
import type { JobAccounts } from '../kit/job-accounts.ts'
import { oomScore, oomVariable } from './oom-scores.ts'
import { drainKind } from './output-drain.ts'
import type { PamSessions } from './pam-sessions.ts'
import { unenforcedMessage, withDefaultMemory, withRoomForIde } from './enforcement.ts'
import { temporaryFolder, type TemporaryFolders } from './temporary-folder.ts'
import { tellLimits } from './tool-limits.ts'

/** A short id in lower case, because it is part of a socket's path. */
const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)

/** What jobs on this server start with. */
export interface JobStartDeps {
  readonly scratchPath: string
  readonly ownUid: number
  readonly accounts: JobAccounts
  readonly cgroups: JobCgroups
  readonly sessions: Pick<PamSessions, 'login'>
  readonly tracking: TrackingCgroups
  /** Without it, jobs stay in our own cgroups. */
  readonly unit?: UnitCgroups
  /** Without it, jobs share all GPUs. */
  readonly gpus?: GpuAssignments | undefined
  /** Without it, jobs cannot run in images. Only root can run them. */
  readonly images?: ImageSettings | undefined
  /** The memory limit of jobs that have none. Only a cgroup applies it. */
  readonly defaultMemoryMib?: number | undefined
  readonly log: Log
}

interface JobSubmissionDeps extends JobStartDeps {
  readonly places: JobPlaces
  readonly temporary: TemporaryFolders
  readonly add: (place: JobPlace, record: JobRecord) => LocalJob
  readonly forget: (id: string) => void
}

/** Creates the files, the cgroups and the leader of a submitted job. */
export class JobSubmission {
  readonly #deps: JobSubmissionDeps

  constructor(deps: JobSubmissionDeps) {
    this.#deps = deps
  }

  /** Starts a job. If that fails, it removes everything and throws a PluginError with a message for the user. */
  async submit(submitted: SubmittedJob): Promise<LocalJob> {
    const { ownUid, accounts, places, tracking, unit, gpus, images } = this.#deps
    const account = await accounts.find(submitted.user)
    const { container } = submitted
    refuseUnsupported({ ...submitted, container: images ? undefined : container })
    const image = images && container ? await findJobImage(container.image, images) : undefined
    const program = submittedProgram(submitted)
    const resourceLimits = withDefaultMemory(submitted.resourceLimits, this.#deps.defaultMemoryMib)
    const hasDefaultMemory = resourceLimits !== submitted.resourceLimits
    const limits = readLimits(gpus ? withoutGpus(resourceLimits) : resourceLimits)
    await gpus?.checkCards(resourceLimits)
    const chosen = gpus?.choose(resourceLimits) ?? []
    const id = newId()
    const place = places.choose(submitted.tags)
    const { directories } = place
    const record = {
      ...newRecord(id, { ...submitted, resourceLimits }, account),
      ...(image && { image: image.name }),
    }
    const temporaryOf = this.#deps.temporary.join(record)
    const owner = ownUid === 0 ? account : null
    const score = oomScore(submitted.tags)
    const command = (enforcement: Enforcement) =>
      jobCommand({
        directory: place.directoryOf(id).path,
        account,
        become: owner !== null,
        login: this.#deps.sessions.login,
        workingDirectory: submitted.workingDirectory || account.home,
        oomScore: score,
        temporary: temporaryFolder(temporaryOf),
        // A session would pass these limits on to all that its user submits with sbatch.
        afterLogin: isWorkbenchJob(submitted) ? tellLimits(limits) : '',
        image: image && { ...image, paths: [...image.paths, account.home, directories.path(id)] },
        // The output of sessions is only read if something fails.
        drain: drainKind({ needsOrder: isWorkbenchJob(submitted) }),
        command: {
          ...program,
          environment: jobEnvironment(submitted, {
            [JOB_ID_VARIABLE]: id,
            ATELIER_DIRECTORY: directories.path(id),
            ATELIER_SOCKET: directories.socket(id),
            ...oomVariable(score, limits, enforcement.remaining),
            // Numbers would be ambiguous, because CUDA counts only the GPUs that it can open.
            ...(gpus && { CUDA_VISIBLE_DEVICES: chosen.map(({ uuid }) => uuid).join(',') }),
          }),
        },
      })
    let directory: JobDirectory | undefined
    try {
      directories.create(id, owner && { ...owner, serverGid: accounts.serverGid })
      directory = JobDirectory.create(place.path, { ...record, temporaryOf }, owner)
      directory.provideInput(submitted.stdin, owner)
      directory.join(unit?.folders() ?? [], unit?.stoppingFile)
      const enforcement = this.#enforce(id, limits, { hasDefaultMemory })
      directory.limit(withRoomForIde(enforcement, submitted.tags))
      directory.track(tracking.create(id))
      gpus?.give(id, chosen, directory)
      const statusMessage = unenforcedMessage(enforcement.remaining)
      const { runtimeConfig, ...start } = command(enforcement)
      if (runtimeConfig) directory.configureRuntime(runtimeConfig)
      const job = this.#deps.add(place, { ...record, temporaryOf, statusMessage })
      await job.start(start)
      return job
    } catch (error) {
      await this.#undo(id, place, directory)
      if (error instanceof PluginError) throw error
      throw new PluginError(PLUGIN_ERROR.unknown, errorMessage(error), { cause: error })
    }
  }

  async #undo(id: string, place: JobPlace, directory: JobDirectory | undefined): Promise<void> {
    const { cgroups, tracking, forget } = this.#deps
    forget(id)
    cgroups.remove(directory?.readCgroups() ?? [])
    tracking.remove(directory?.readTracking())
    directory?.remove()
    this.#deps.temporary.release(id)
    await place.directories.remove(id)
  }

  /**
   * Applies limits with cgroups. Other limits apply to each process separately, except for the number of processors,
   * which stays unlimited.
   */
  #enforce(id: string, limits: Limits, { hasDefaultMemory = false }): Enforcement {
    try {
      const { folders, remaining } = this.#deps.cgroups.create(id, limits)
      this.#warnRemaining(id, remaining)
      return { cgroups: folders, remaining }
    } catch (error) {
      this.#warnRemaining(id, limits, error)
      // A limit for each process counts reserved memory, so a default would break programs that fit.
      const memoryBytes = hasDefaultMemory ? null : limits.memoryBytes
      return { cgroups: [], remaining: { ...limits, memoryBytes } }
    }
  }

  #warnRemaining(id: string, { cpus, memoryBytes, processes }: Limits, error?: unknown): void {
    const remaining = Object.entries({ cpus, memoryBytes, processes })
    const types = remaining.flatMap(([type, value]) => (value === null ? [] : [type]))
    if (types.length === 0) return
    this.#deps.log.warn(
      { err: error, job: id, limits: types },
      'No cgroup is available for these limits, so they apply only to each process or not at all',
    )
  }
}
