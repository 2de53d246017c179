import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { customAlphabet } from 'nanoid'
import type { Log } from '../../../log.ts'
import { type Account, findAccount } from '../../../system/accounts.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { type OpenSession, SESSION_FILE } from '../../../system/pam/job-login.ts'
import { hasService } from '../../../system/pam/service-files.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { Semaphore } from '../../service/semaphore.ts'
import type { JobCgroups } from './job-cgroups.ts'
import { jobCommand, jobEnvironment, type Login, submittedProgram } from './job-command.ts'
import { type Enforcement, JobDirectory } from './job-directory.ts'
import type { PrivateDirectories } from './job-files.ts'
import {
  type JobRecord,
  type Limits,
  newRecord,
  readLimits,
  refuseUnsupported,
} from '../kit/job-record.ts'
import type { LocalJob } from './job.ts'
import { bootId, JOB_ID_VARIABLE } from '../kit/processes.ts'
import type { TrackingCgroups, UnitCgroups } from './tracking-cgroups.ts'

/** A short id in lower case, because it is part of a socket's path. */
const newId = customAlphabet('0123456789abcdefghijklmnopqrstuvwxyz', 12)

/** What `JobSubmission` needs. */
interface JobSubmissionParts {
  readonly scratchPath: string
  readonly ownUid: number
  readonly accounts: JobAccounts
  readonly cgroups: JobCgroups
  readonly sessions: Pick<PamSessions, 'login'>
  readonly tracking: TrackingCgroups
  /** Without it, jobs stay in our own cgroups. */
  readonly unit?: UnitCgroups
  readonly directories: PrivateDirectories
  readonly log: Log
  /** Adds the job to the managed ones. */
  readonly add: (directory: JobDirectory, record: JobRecord) => LocalJob
  readonly forget: (id: string) => void
}

/** Creates the files, the cgroups and the leader of a submitted job. */
export class JobSubmission {
  readonly #parts: JobSubmissionParts

  constructor(parts: JobSubmissionParts) {
    this.#parts = parts
  }

  /** Starts a job. If that fails, it removes everything and throws a PluginError with a message for the user. */
  async submit(submitted: SubmittedJob): Promise<LocalJob> {
    const { scratchPath, ownUid, accounts, directories, tracking, unit } = this.#parts
    const account = await accounts.find(submitted.user)
    refuseUnsupported(submitted)
    const program = submittedProgram(submitted)
    const limits = readLimits(submitted.resourceLimits)
    const id = newId()
    const record = newRecord(id, submitted, account)
    const owner = ownUid === 0 ? account : null
    const command = jobCommand({
      directory: join(scratchPath, id),
      account,
      become: owner !== null,
      login: this.#parts.sessions.login,
      workingDirectory: submitted.workingDirectory || account.home,
      command: {
        ...program,
        environment: jobEnvironment(submitted, {
          [JOB_ID_VARIABLE]: id,
          ATELIER_DIRECTORY: directories.path(id),
          ATELIER_SOCKET: directories.socket(id),
        }),
      },
    })
    let directory: JobDirectory | undefined
    try {
      directories.create(id, owner && { ...owner, serverGid: accounts.serverGid })
      directory = JobDirectory.create(scratchPath, record, owner)
      directory.provideInput(submitted.stdin, owner)
      directory.join(unit?.folders() ?? [])
      directory.limit(this.#enforce(id, limits))
      directory.track(tracking.create(id))
      const job = this.#parts.add(directory, record)
      await job.start(command)
      return job
    } catch (error) {
      await this.#undo(id, directory)
      if (error instanceof PluginError) throw error
      const reason = error instanceof Error ? error.message : String(error)
      throw new PluginError(PLUGIN_ERROR.unknown, reason, { cause: error })
    }
  }

  async #undo(id: string, directory: JobDirectory | undefined): Promise<void> {
    const { cgroups, tracking, directories, forget } = this.#parts
    forget(id)
    cgroups.remove(directory?.readCgroups() ?? [])
    tracking.remove(directory?.readTracking())
    directory?.remove()
    await directories.remove(id)
  }

  /**
   * Applies limits with cgroups. Other limits apply to each process separately, except for the number of processors,
   * which stays unlimited.
   */
  #enforce(id: string, limits: Limits): Enforcement {
    try {
      const { folders, remaining } = this.#parts.cgroups.create(id, limits)
      this.#warnRemaining(id, remaining)
      return { cgroups: folders, remaining }
    } catch (error) {
      this.#warnRemaining(id, limits, error)
      return { cgroups: [], remaining: limits }
    }
  }

  #warnRemaining(id: string, { cpus, memoryBytes, processes }: Limits, error?: unknown): void {
    const remaining = Object.entries({ cpus, memoryBytes, processes })
    const types = remaining.flatMap(([type, value]) => (value === null ? [] : [type]))
    if (types.length === 0) return
    this.#parts.log.warn(
      { err: error, job: id, limits: types },
      'No cgroup is available for these limits, so they apply only to each process or not at all',
    )
  }
}

/** Finds the accounts that jobs may run as. */
export class JobAccounts {
  readonly #policy: Omit<JobPolicy, 'serverUid' | 'serverGid'>
  readonly #serverUser: string | undefined
  #server: Account | undefined

  /** `serverUser` is the account that connects to the jobs' sockets. It cannot have jobs itself. */
  constructor({
    serverUser,
    ...policy
  }: Omit<JobPolicy, 'serverUid' | 'serverGid'> & { readonly serverUser: string | undefined }) {
    this.#policy = policy
    this.#serverUser = serverUser
  }

  /** The group with access to the jobs' sockets; undefined if only the plugin's own account needs access. */
  get serverGid(): number | undefined {
    return this.#server?.gid
  }

  /** Looks up the accounts that all jobs depend on. Throws a PluginError if no job could ever start. */
  async start(): Promise<void> {
    const { ownUid, onlyUser } = this.#policy
    // Without root, the server has the same account, so there is no need to share files with a group.
    if (ownUid === 0 && this.#serverUser !== undefined) {
      this.#server = await findAccount(this.#serverUser)
      if (this.#server === undefined) {
        const message = `The account ${this.#serverUser} does not exist on this server, but Atelier needs it to connect to jobs.`
        throw new PluginError(PLUGIN_ERROR.invalidRequest, message)
      }
    }
    if (onlyUser !== undefined) await this.find(onlyUser)
  }

  /**
   * Returns the account of a job's user. Throws a PluginError with a message for the user if this account may not have
   * jobs.
   */
  async find(user: string): Promise<Account> {
    const account = await findAccount(user)
    const server = { serverUid: this.#server?.uid, serverGid: this.#server?.gid }
    const policy = { ...this.#policy, ...server }
    const reason = refusal(user, account, policy)
    if (account !== undefined && reason === undefined) return account
    throw new PluginError(PLUGIN_ERROR.invalidRequest, reason ?? '')
  }
}

/** The rules for the accounts that may have jobs. */
interface JobPolicy {
  /** The uid of the plugin's own account. */
  readonly ownUid: number
  /** The only account that may have jobs; undefined if several may. */
  readonly onlyUser: string | undefined
  /** Accounts with a smaller uid are system accounts. Only `onlyUser` may be one. */
  readonly minimumUid: number
  /** The uid of the nodes' account, which cannot have sessions; undefined if there is none. */
  readonly serverUid: number | undefined
  /** The group of that account, which has access to the sockets of all jobs. */
  readonly serverGid: number | undefined
}

/** Returns why `user` may not have jobs, as a message for the user. Undefined if there is no reason. */
export function refusal(
  user: string,
  account: Account | undefined,
  { ownUid, onlyUser, minimumUid, serverUid, serverGid }: JobPolicy,
): string | undefined {
  if (onlyUser !== undefined && user !== onlyUser) {
    return `This Launcher only starts jobs as ${onlyUser}, not as ${user}.`
  }
  if (account === undefined) return `The account ${user} does not exist on this server.`
  if (account.uid === 0) return 'Jobs cannot run as root. Use another account.'
  if (ownUid !== 0) {
    if (account.uid === ownUid) return undefined
    return `This Launcher does not run as root, so it cannot start jobs as ${user}.`
  }
  if (account.uid === serverUid) {
    return `Jobs cannot run as ${user}, which is the account of the server itself. Use another account.`
  }
  if (account.gid === serverGid) {
    return `Jobs cannot run as ${user}, because it has the same group as the account of the server. An administrator must give the account in node.user its own group.`
  }
  if (onlyUser === undefined && account.uid < minimumUid) {
    return `Jobs cannot run as ${user}, because it is a system account (uid ${account.uid} is below ${minimumUid}). Use another account.`
  }
  return undefined
}

const AT_ONCE = 16
/** In ms. The program has its own, shorter limit. */
const CLOSE_LIMIT = 40_000

/** Decides whether jobs get PAM sessions, and closes these sessions. */
export class PamSessions {
  readonly #configured: Login
  readonly #log: Log
  readonly #turns = new Semaphore({ atOnce: AT_ONCE })
  #isMissed = false

  constructor({ login, log }: { login: Login; log: Log }) {
    this.#configured = login
    this.#log = log
  }

  /** How the next job switches to its account. There is no PAM session if the PAM service does not exist. */
  get login(): Login {
    const { pam } = this.#configured
    if (pam === undefined || hasService(pam.service)) return this.#configured
    if (!this.#isMissed) {
      this.#isMissed = true
      this.#log.warn(
        { service: pam.service },
        `The PAM service does not exist, so jobs start without a PAM session. To create it, run as root: ${ownCommand('pam install')}`,
      )
    }
    return { ...this.#configured, pam: undefined }
  }

  /** Closes the PAM session of a job without running processes, if it has one. Failures are only logged. */
  async close(directory: string): Promise<void> {
    const { pam } = this.#configured
    const session = openSession(directory)
    if (session === undefined || pam === undefined) return
    // All sessions of an earlier boot have ended, and their ids may be in use again.
    if (session.bootId !== bootId()) return
    const [program = '', ...args] = pam.program
    try {
      await this.#turns.take(() =>
        promisify(execFile)(program, [...args, 'close', directory], {
          env: {},
          timeout: CLOSE_LIMIT,
          killSignal: 'SIGKILL',
        }),
      )
    } catch (error) {
      this.#log.warn({ err: error, directory }, 'Cannot close the PAM session of a job')
    }
  }
}

function openSession(directory: string): OpenSession | undefined {
  try {
    return JSON.parse(readFileSync(join(directory, SESSION_FILE), 'utf8'))
  } catch {
    return undefined
  }
}
