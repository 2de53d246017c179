import type { z } from 'zod'
import { type Account, parsePasswd } from '../../../system/accounts.ts'
import type { JobAccounts } from '../kit/job-accounts.ts'
import type { SlurmCommands } from './commands.ts'
import { countingCopy } from './copies.ts'
import { type FolderContent, folderPlace, type JobFolders } from './job-folders.ts'
import { uidOf } from './job-id.ts'
import { type SlurmRecord, slurmRecord } from './job-record.ts'
import type { QueuedJob } from './listing.ts'

/** How long to ignore a job that is not ours or does not exist, in ms. */
const IGNORE_FOR = 60_000
/** The same for a job that has not ended, because a file server may show its folder late. */
const IGNORE_ACTIVE_FOR = 5_000
const IGNORED_MOST = 10_000

/** What `JobAdoption` needs. */
interface JobAdoptionParts {
  readonly accounts: JobAccounts
  readonly commands: SlurmCommands
  readonly folders: JobFolders
}

/**
 * Creates the records of jobs that another Launcher has submitted, from Slurm's queue and the folder of the job. Abandoned
 * submissions get no record.
 */
export class JobAdoption {
  readonly #parts: JobAdoptionParts
  readonly #ignored = new Map<string, number>()

  constructor(parts: JobAdoptionParts) {
    this.#parts = parts
  }

  /** Returns the record of a job that Slurm lists. Returns undefined if it is not a job of ours, or has no permit. */
  async adopt(id: string, copies: readonly QueuedJob[]): Promise<SlurmRecord | undefined> {
    const [first] = copies
    if (first === undefined || uidOf(id) === undefined || this.#isIgnored(first.slurmId)) return
    const { accounts, folders } = this.#parts
    const account = await accounts.find(first.user).catch(() => undefined)
    if (account?.uid !== first.uid) return this.#ignore(first.slurmId)
    const place = folderPlace(account, id)
    const found = await folders.inspect(place)
    // If the home does not respond, Slurm's own facts must do.
    const names = found === undefined || found === 'missing' ? [] : found.names
    const copy = found === undefined ? first : countingCopy(copies, names)
    if (copy === undefined) {
      const isActive = copies.some(({ state }) => state === 'PENDING' || state === 'RUNNING')
      return this.#ignore(first.slurmId, isActive ? IGNORE_ACTIVE_FOR : IGNORE_FOR)
    }
    const { slurmId, name, queue, submittedAt, comment } = copy
    return adoptedRecord(id, account, found, {
      slurmId,
      attempt: comment.attempt,
      tags: [...comment.tags],
      name,
      details: { queues: [queue] },
      submissionTime: new Date(submittedAt || Date.now()).toISOString(),
    })
  }

  /** Returns the record of a job that Slurm may have forgotten, by its folder. Returns undefined if there is none. */
  async recall(id: string): Promise<SlurmRecord | undefined> {
    const uid = uidOf(id)
    if (uid === undefined || this.#isIgnored(id)) return undefined
    const { accounts, commands, folders } = this.#parts
    const line = await commands.runProgram('getent', ['passwd', String(uid)])
    const name = line.kind === 'done' ? parsePasswd(line.stdout)?.name : undefined
    const account = name && (await accounts.find(name).catch(() => undefined))
    if (!account || account.uid !== uid) return this.#ignore(id)
    const found = await folders.inspect(folderPlace(account, id))
    const names = found === undefined || found === 'missing' ? [] : found.names
    const slurmId = names.map((each) => /^run-(\d+)\./.exec(each)?.[1]).find((each) => each)
    if (slurmId === undefined) return this.#ignore(id)
    return adoptedRecord(id, account, found, { slurmId, attempt: 'recalled' })
  }

  #isIgnored(key: string): boolean {
    return (this.#ignored.get(key) ?? 0) > performance.now()
  }

  #ignore(key: string, time = IGNORE_FOR): undefined {
    if (this.#ignored.size >= IGNORED_MOST) this.#ignored.clear()
    this.#ignored.set(key, performance.now() + time)
  }
}

/** The description of a job in its folder. The user may have changed it, which only concerns jobs of this user. */
const description = slurmRecord
  .pick({
    name: true,
    tags: true,
    resourceProfile: true,
    resourceLimits: true,
    details: true,
    submissionTime: true,
    stdout: true,
    stderr: true,
  })
  .partial()

/** Returns the description of a job for its folder. */
export function describeJob(record: SlurmRecord): string {
  return JSON.stringify(description.parse(record))
}

function adoptedRecord(
  id: string,
  account: Account,
  found: FolderContent | 'missing' | undefined,
  facts: Partial<SlurmRecord>,
): SlurmRecord | undefined {
  const { folder } = folderPlace(account, id)
  const text = found === undefined || found === 'missing' ? '' : found.description
  const now = new Date().toISOString()
  const parsed = slurmRecord.safeParse({
    name: '',
    tags: [],
    submissionTime: now,
    stdout: `${folder}/stdout`,
    stderr: `${folder}/stderr`,
    ...facts,
    ...parseDescription(text),
    // The comment is what all Launchers see.
    ...(facts.tags && { tags: facts.tags }),
    id,
    user: account.name,
    uid: account.uid,
    gid: account.gid,
    home: account.home,
    folder,
    isOwn: false,
    status: 'Pending',
    statusMessage: '',
    exitCode: null,
    pid: null,
    host: '',
    lastUpdateTime: now,
    killRequested: false,
  })
  return parsed.success ? parsed.data : undefined
}

function parseDescription(text: string): Partial<z.infer<typeof description>> {
  try {
    return description.parse(JSON.parse(text))
  } catch {
    return {}
  }
}
