import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  accessSync,
  constants,
  mkdtempSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { JOB_ID_VARIABLE } from '../plugins/kit/processes.ts'

const PREFIX = 'atelier-'
/** IDEs create sockets up to 60 bytes below the folder, and the path of a socket has at most 107 bytes. */
const LONGEST_FOLDER = 45
/** Enough for an IDE's first files, so that it does not start on a full disk. */
const NEEDED_BYTES = 1_048_576

/**
 * Creates the session's private folder in the first of these folders that is usable. Throws an error with the reasons if
 * none is.
 */
export function createPrivateFolder(parents: readonly string[]): string {
  const problems: string[] = []
  for (const parent of new Set(parents)) {
    try {
      return createIn(parent)
    } catch (error) {
      problems.push(`${parent}: ${error instanceof Error ? error.message : String(error)}`)
    }
  }
  throw new Error(
    `No folder is usable for the session's temporary files. Set TMPDIR to a folder with a short path and free space.\n${problems.join('\n')}`,
  )
}

function createIn(parent: string): string {
  if (Buffer.byteLength(join(parent, `${PREFIX}XXXXXX`)) > LONGEST_FOLDER) {
    throw new Error('the path is too long for the sockets of an IDE')
  }
  const { mode } = statSync(parent)
  if ((mode & 0o022) !== 0 && (mode & 0o1000) === 0) {
    throw new Error('other users can rename files there, because the folder has no sticky bit')
  }
  const folder = mkdtempSync(join(parent, PREFIX))
  try {
    const file = join(folder, 'try')
    writeFileSync(file, Buffer.alloc(NEEDED_BYTES), { mode: 0o700 })
    // Fails on file systems without programs (noexec), but IDEs start scripts in this folder.
    accessSync(file, constants.X_OK)
    unlinkSync(file)
    return folder
  } catch (error) {
    rmSync(folder, { recursive: true, force: true })
    throw error
  }
}

/**
 * Runs beside the agent until the agent closes its standard input or is killed. Then it kills what is left of the
 * session, and removes the folder. It finds processes as `SessionProcesses` does, but only by their environment.
 *
 * The lock shows that the folder is in use: systemd-tmpfiles keeps locked folders, however old their files are, and a
 * later session removes unlocked ones, which remain if a scheduler kills agent and guard together.
 */
const GUARD = `
trap '' HUP INT QUIT TERM USR1 USR2
folder=$1 id=$2 marks=1
[ -z "\${SLURM_JOB_ID:-}" ] || marks=2
exec 9<"$folder" && flock -n 9 && : >"$folder/.locked"
for old in "\${folder%/*}"/${PREFIX}??????; do
  [ -O "$old" ] && [ -e "$old/.locked" ] && flock -n "$old" rm -rf -- "$old"
done
while read -r _; do :; done
for round in 1 2 3 4 5 6 7 8 9 10; do
  found=
  for file in $(grep -lsF "${JOB_ID_VARIABLE}=$id" /proc/[0-9]*/environ); do
    count=$(tr '\\0' '\\n' <"$file" | grep -cxF -e "${JOB_ID_VARIABLE}=$id" -e "SLURM_JOB_ID=\${SLURM_JOB_ID:-}")
    [ "$count" = "$marks" ] || continue
    pid=\${file#/proc/}
    kill -KILL "\${pid%/environ}" && found=1
  done
  [ -n "$found" ] || break
  sleep 0.1
done
rm -rf -- "$folder" || { chmod -R u+rwx -- "$folder"; rm -rf -- "$folder"; }
`

/** Removes all traces of a session when the agent ends, even if the agent is killed. */
export class Guard {
  readonly #folder: string
  readonly #shell: ChildProcess

  /** Starts the guard. `id` marks the session's processes. */
  constructor({ folder, id }: { readonly folder: string; readonly id: string }) {
    this.#folder = folder
    this.#shell = spawn('/bin/sh', ['-c', GUARD, 'atelier-guard', folder, id], {
      cwd: '/',
      // Its own session, so that signals to the agent's group do not end it.
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    })
    // Without a shell, `finish` removes the folder.
    this.#shell.on('error', () => {})
    this.#shell.stdin?.on('error', () => {})
  }

  /** Removes the folder, after all processes of the session have ended. */
  async finish(): Promise<void> {
    const { exitCode, signalCode, pid, stdin } = this.#shell
    if (pid !== undefined && exitCode === null && signalCode === null) {
      stdin?.end()
      await once(this.#shell, 'exit')
    }
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
