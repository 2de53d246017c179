import { join } from 'node:path'
import { programText } from '../../../../system/program-text.ts'
import { invalidRequest, PLUGIN_ERROR, PluginError } from '../../../service/plugin-error.ts'
import type { Account, RunResult } from '../batch-system.ts'
import type { AccountCommands } from './commands.ts'
import { type FolderState, folderState, permitOf } from './folder-state.ts'
import { accountOf, type BatchRecord } from './record.ts'

const CREATE = programText(new URL('scripts/create-folder.sh', import.meta.url))
const NOTE_ID = programText(new URL('scripts/note-id.sh', import.meta.url))
const TAKE_OVER = programText(new URL('scripts/take-over-folder.sh', import.meta.url))
const WITHDRAW = programText(new URL('scripts/withdraw-folder.sh', import.meta.url))
const INSPECT = programText(new URL('scripts/inspect-folder.sh', import.meta.url))
const REMOVE = programText(new URL('scripts/remove-folder.sh', import.meta.url))

/** How long a home directory may take to answer. Meanwhile the state of all jobs waits. Only a new job's files get longer. */
const SECONDS = 5

/** A job, or only its account and folder. */
type Place = BatchRecord | { readonly account: Account; readonly folder: string }

/**
 * The folders of jobs in the homes; folder-state.ts describes their content. Every access runs as the user, because root may
 * not read homes on a file server, and links must not lead to the files of others.
 */
export class JobFolders {
  readonly #commands: AccountCommands
  readonly #parent: string

  /** `name` is that of the batch system. */
  constructor({ commands, name }: { commands: AccountCommands; name: string }) {
    this.#commands = commands
    this.#parent = join('.local/share/atelier', name.toLowerCase().replaceAll(/\W+/g, '-'))
  }

  pathOf({ home }: Account, id: string): string {
    return join(home, this.#parent, id)
  }

  /** Creates the folder of a job. Returns false if another attempt has done so. Throws a PluginError if it is impossible. */
  async create(
    job: BatchRecord,
    { description, submission }: { readonly description: string; readonly submission: string },
  ): Promise<boolean> {
    const args = [permitOf(job.attempt), String(Buffer.byteLength(description))]
    const made = await this.#write(job, CREATE, args, description + submission)
    if (made.exitCode === 0) return made.stdout === 'created'
    throw unwritableFolder(job, made.stderr)
  }

  /** Stores a private file in the folder of a job, and returns its path. Throws a PluginError if that fails. */
  async store(job: BatchRecord, name: string, text: string): Promise<string> {
    const stored = await this.#write(job, 'umask 077; exec cat >"$1/$2"', [name], text)
    if (stored.exitCode === 0) return join(job.folder, name)
    throw unwritableFolder(job, stored.stderr)
  }

  /** Notes the id of a job for other Launchers. Returns whether its attempt certainly still has the permit. */
  async noteId(job: BatchRecord, batchId: string): Promise<boolean> {
    const args = [permitOf(job.attempt), `queued-${job.attempt}.${batchId}`]
    return (await this.#run(job, NOTE_ID, args))?.stdout === 'held'
  }

  /** Moves the permit from one attempt to another. Returns undefined if the result is unknown. */
  async movePermit(job: BatchRecord, from: string, to: string): Promise<boolean | undefined> {
    const moved = await this.#run(job, TAKE_OVER, [permitOf(from), permitOf(to)])
    return moved?.exitCode === 0 ? moved.stdout === 'taken' : undefined
  }

  /** Prevents an attempt from beginning and removes its folder. Returns whether that has certainly happened. */
  async withdraw(job: BatchRecord, attempt = job.attempt): Promise<boolean> {
    return (await this.#run(job, WITHDRAW, [permitOf(attempt), job.home]))?.stdout === 'withdrawn'
  }

  /** Like `withdraw`, for a job that never reached the batch system. It waits for a slow home, and never throws. */
  async abandon(job: BatchRecord): Promise<void> {
    await this.#write(job, WITHDRAW, [permitOf(job.attempt), job.home], '').catch(() => undefined)
  }

  /** Reads the folder of a job; a missing one is like an empty one. Returns undefined if the home does not respond. */
  async inspect(place: Place): Promise<FolderState | undefined> {
    const read = await this.#run(place, INSPECT, [ownerOf(place).home])
    if (read?.exitCode !== 0) return undefined
    const [head = '', names = '', code, ...description] = read.stdout.split('\n')
    const state = folderState(names.split('/'), code, description.join('\n'))
    const [, seconds] = /^here (\d{1,11})$/.exec(head) ?? []
    return seconds === undefined ? state : { ...state, aliveAt: Number(seconds) * 1000 }
  }

  /** Returns the submission of a job that has not begun: empty if it is gone, undefined if the home does not respond. */
  async readSubmission(job: BatchRecord): Promise<string | undefined> {
    return (await this.#run(job, 'exec cat -- "$1/submission"', []))?.stdout
  }

  /** Removes the submission of an ended job, so that no Launcher submits it again, and the credentials that a killed script has left. */
  async discardSecrets(job: BatchRecord): Promise<void> {
    await this.#run(job, 'exec rm -rf -- "$1"/submission* "$1"/credentials-*', [])
  }

  /** Notes that a user has asked to end a job. */
  async mark(job: BatchRecord, name: 'stop' | 'kill'): Promise<void> {
    await this.#run(job, ': >"$1/$2"', [name])
  }

  /** Removes the folder of a job. Returns whether that has worked. */
  async remove(job: BatchRecord): Promise<boolean> {
    const marks = [permitOf(job.attempt), `run-${job.batchId}.`]
    return (await this.#run(job, REMOVE, marks))?.exitCode === 0
  }

  #run(place: Place, script: string, more: readonly string[]): Promise<RunResult | undefined> {
    const options = { account: ownerOf(place), seconds: SECONDS }
    return this.#commands.run(scriptWords(place, script, more), options).catch(() => undefined)
  }

  #write(job: BatchRecord, script: string, more: readonly string[], input: string) {
    return this.#commands
      .runPatiently(scriptWords(job, script, more), accountOf(job), input)
      .catch(() => Promise.reject(new SilentFolder(job.folder)))
  }
}

function scriptWords({ folder }: Place, script: string, more: readonly string[]): string[] {
  return ['/bin/sh', '-c', script, 'sh', folder, ...more]
}

/** A folder does not respond. The Launcher may repeat the request. */
export class SilentFolder extends PluginError {
  constructor(folder: string) {
    super(PLUGIN_ERROR.timeout, `The directory ${folder} does not respond.`)
  }
}

/** Returns the error for a folder that cannot be written. The first line of `stderr` has the cause, and later ones its effects. */
export function unwritableFolder(
  { folder, home }: Pick<BatchRecord, 'folder' | 'home'>,
  stderr: string,
): PluginError {
  const cause = stderr.split('\n')[0]?.replace(/^\w+: /, '') ?? ''
  return invalidRequest(
    /No space left|quota exceeded/i.test(cause)
      ? `Your home directory ${home} is full. Delete something on the page Files, and then try again.`
      : `Cannot create ${folder}: ${cause}`,
  )
}

function ownerOf(place: Place): Account {
  return 'account' in place ? place.account : accountOf(place)
}
