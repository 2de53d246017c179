import { join } from 'node:path'
import type { Account } from '../../../system/accounts.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { Outcome, SlurmCommands } from './commands.ts'
import { accountOf, type SlurmRecord } from './job-record.ts'

/** The folder of all jobs in a home directory. */
const JOBS = '.local/share/atelier/slurm'

/** The file in a job's folder for the exit code, which outlives Slurm's memory of the job. */
export const EXIT_CODE_FILE = 'exit-code'

/** The file in a job's folder that stops a job whose program has not started. Slurm loses signals to such a job. */
export const STOP_FILE = 'stop'

/** The file in a job's folder that says that a user has asked to kill the job. */
export const KILL_FILE = 'kill'

/**
 * Returns the name of the empty directory that allows an attempt to begin. There is one for each job, and the process that renames it
 * decides: the job's script begins, or another attempt takes over.
 */
export function permitOf(attempt: string): string {
  return `permit-${attempt}`
}

/** Returns the beginning of the name that the permit gets when the Slurm job with this id begins. */
export function begunBy(slurmId: string): string {
  return `run-${slurmId}.`
}

/**
 * The file in a job's folder with the submission, until the job begins. If Slurm loses the job before, it is submitted again.
 * Only the user can read it, because it may contain secrets.
 */
export const SUBMISSION_FILE = 'submission'

/** Creates the folder $1 with a permit $2, the description, which has $3 bytes of standard input, and the submission, all at once. */
const CREATE = `umask 077
parent=\${1%/*}
new=$parent/.new-$2
mkdir -p -- "$parent" || exit 1
if mkdir -- "$new" "$new/$2" && head -c "$3" >"$new/job.json" && cat >"$new/${SUBMISSION_FILE}"; then
  if mv -T -- "$new" "$1" 2>/dev/null; then echo created; exit 0; fi
  if [ -d "$1" ]; then rm -rf -- "$new"; echo exists; exit 0; fi
fi
rm -rf -- "$new"
exit 1`

/** Gives the permit in the folder $1 the name $2, which stops all earlier attempts that have not begun. */
const TAKE_OVER = `cd -- "$1" || exit 1
set -- "$2" run-* permit-*
mark=$1; shift
[ -d "$1" ] && { echo begun; exit 0; }
for old; do [ -d "$old" ] && mv -T -- "$old" "$mark" 2>/dev/null; done
[ -d "$mark" ] || { for any in run-*; do [ -d "$any" ] && { echo begun; exit 0; }; done; mkdir -- "$mark" || exit 1; }
echo taken`

/** Removes the permit $2 and the folder $1, if the attempt has not begun. A file server may repeat a request that it has answered. */
const WITHDRAW = `cd -- "$1" 2>/dev/null || { [ -d "$3" ] && [ ! -e "$1" ] && echo withdrawn; exit; }
rmdir -- "$2" 2>/dev/null || {
  for any in run-* permit-*; do [ -e "$any" ] && { echo begun; exit; }; done
}
cd /
mv -T -- "$1" "\${1%/*}/.old-$2" && rm -rf -- "\${1%/*}/.old-$2"
echo withdrawn`

/** Prints what is in the folder $1 of the home $2. */
const INSPECT = `if cd -- "$1" 2>/dev/null; then
  echo here
  for name in *; do printf '%s/' "$name"; done
  echo
  head -c 8 ${EXIT_CODE_FILE} 2>/dev/null | tr -d '\\n'
  echo
  head -c 262144 job.json 2>/dev/null
  exit 0
fi
[ -d "$2" ] && [ ! -e "$1" ] && echo missing`

/** Removes the folder $1 if it has a name that begins with one of the others. It may belong to a newer job with the same id. */
const REMOVE = `folder=$1; shift
for mark; do
  for file in "$folder/$mark"*; do [ -e "$file" ] && exec rm -rf -- "$folder"; done
done
exit 0`

/** How long a home directory may take to answer. Meanwhile the state of all jobs waits. */
const SECONDS = 5

/** What the folder of a job says. */
export interface FolderContent {
  readonly names: readonly string[]
  /** The exit code of the program, once it has ended. */
  readonly exitCode: number | undefined
  /** The description of the job: JSON that the user may have changed. */
  readonly description: string
}

/** The place of a job in a home directory. */
interface FolderPlace {
  readonly account: Account
  readonly folder: string
}

/** Returns the place of a job by its id. */
export function folderPlace(account: Account, id: string): FolderPlace {
  return { account, folder: join(account.home, JOBS, id) }
}

/**
 * The folders of jobs in the homes, which all Launchers and compute nodes see. Every access runs as the user, because root may
 * not read homes on a file server, and links must not lead to the files of others.
 */
export class JobFolders {
  readonly #commands: SlurmCommands

  constructor({ commands }: { commands: SlurmCommands }) {
    this.#commands = commands
  }

  /** Creates the folder of a job. Returns `exists` if another attempt has done so. Throws a PluginError if it is impossible. */
  async create(
    job: SlurmRecord,
    { description, submission }: { readonly description: string; readonly submission: string },
  ): Promise<'created' | 'exists'> {
    const args = [permitOf(job.attempt), String(Buffer.byteLength(description))]
    const made = await this.#run(placeOf(job), CREATE, args, description + submission)
    if (made.kind !== 'done') throw noFolder(job.folder, made)
    return made.stdout.trim() === 'created' ? 'created' : 'exists'
  }

  /** Stops earlier attempts that have not begun, so that this one can. Returns undefined if that is unknown. */
  async takeOver(job: SlurmRecord): Promise<'taken' | 'begun' | undefined> {
    const done = await this.#run(placeOf(job), TAKE_OVER, [permitOf(job.attempt)])
    return wordOf(done, ['taken', 'begun'])
  }

  /** Prevents an attempt from beginning and removes its folder. Returns undefined if that is unknown. */
  async withdraw(job: SlurmRecord): Promise<'withdrawn' | 'begun' | undefined> {
    const done = await this.#run(placeOf(job), WITHDRAW, [permitOf(job.attempt), job.home])
    return wordOf(done, ['withdrawn', 'begun'])
  }

  /** Reads the folder of a job. Returns `missing` if there is none, and undefined if the home does not respond. */
  async inspect(place: FolderPlace): Promise<FolderContent | 'missing' | undefined> {
    const read = await this.#run(place, INSPECT, [place.account.home])
    if (read.kind !== 'done') return undefined
    const [word, names = '', code = '', ...description] = read.stdout.split('\n')
    if (word === 'missing') return 'missing'
    if (word !== 'here') return undefined
    return {
      names: names.split('/').filter((name) => name !== ''),
      exitCode: /^\d{1,3}$/.test(code) ? Number(code) : undefined,
      description: description.join('\n'),
    }
  }

  /** Returns the submission of a job that has not begun. Returns undefined if it is not available. */
  async readSubmission(job: SlurmRecord): Promise<string | undefined> {
    const read = await this.#run(placeOf(job), `exec cat -- "$1/${SUBMISSION_FILE}"`, [])
    return read.kind === 'done' ? read.stdout : undefined
  }

  /** Creates an empty file in the folder of a job. */
  async mark(job: SlurmRecord, name: string): Promise<void> {
    const account = accountOf(job)
    await this.#commands.runProgram('touch', ['--', join(job.folder, name)], { account })
  }

  /** Removes the folder of a job. */
  async remove(job: SlurmRecord): Promise<Outcome> {
    const marks = [permitOf(job.attempt), begunBy(job.slurmId ?? '')]
    return this.#run(placeOf(job), REMOVE, marks)
  }

  #run(
    { account, folder }: FolderPlace,
    script: string,
    more: readonly string[],
    input = '',
  ): Promise<Outcome> {
    const args = ['-c', script, 'sh', folder, ...more]
    return this.#commands.runProgram('/bin/sh', args, { account, input, seconds: SECONDS })
  }
}

/** Returns the place of a known job. */
export function placeOf(job: SlurmRecord): FolderPlace {
  return { account: accountOf(job), folder: job.folder }
}

function wordOf<T extends string>(outcome: Outcome, words: readonly T[]): T | undefined {
  return outcome.kind === 'done' ? words.find((word) => word === outcome.stdout.trim()) : undefined
}

function noFolder(folder: string, { kind, message }: Exclude<Outcome, { kind: 'done' }>) {
  return kind === 'refused'
    ? new PluginError(PLUGIN_ERROR.invalidRequest, `Cannot create ${folder}: ${message}`)
    : new PluginError(PLUGIN_ERROR.timeout, `The directory ${folder} does not respond.`)
}
