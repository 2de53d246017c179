import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  accessSync,
  constants,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { withoutComments } from '../../system/without-comments.ts'

/** guard.sh finds old folders by this prefix. */
const PREFIX = 'atelier-'
/** IDEs create sockets up to 60 bytes below the folder, and the path of a socket has at most 107 bytes. */
const MAX_FOLDER_LENGTH = 45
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
  if (Buffer.byteLength(join(parent, `${PREFIX}XXXXXX`)) > MAX_FOLDER_LENGTH) {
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

/** The agent is a single file, so build.js replaces this call of `readFileSync` with the text. */
const GUARD = withoutComments(readFileSync(new URL('guard.sh', import.meta.url), 'utf8'))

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
