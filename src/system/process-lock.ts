import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { pid } from 'node:process'
import { setTimeout as delay } from 'node:timers/promises'

const RETRY_MS = 50
const PATIENCE_MS = 3000

/** A lock that its process holds until it releases the lock or exits. */
export interface HeldLock {
  /** Writes the id of this process to the file. */
  sign(): Promise<void>
  release(): Promise<void>
}

/**
 * Locks a file, or resolves with undefined if another process holds the lock. The kernel keeps the lock (flock(2)), so
 * a killed process leaves none behind. Throws if flock(1) is not available or the file is a link.
 */
export async function tryLock(file: string): Promise<HeldLock | undefined> {
  // Mode 0600, because any process that can open the file could lock it.
  return lock(await openLock(file, constants.O_RDWR | constants.O_CREAT))
}

/**
 * Locks a directory instead of a file, in the same way as `tryLock`. Only this account may have access to it. The lock
 * cannot be signed.
 */
export async function tryLockDirectory(directory: string): Promise<HeldLock | undefined> {
  return lock(await open(directory, constants.O_RDONLY | constants.O_DIRECTORY))
}

async function lock(handle: FileHandle): Promise<HeldLock | undefined> {
  try {
    // flock(1) locks the open file that it shares with us, so the lock lasts until we close it.
    const flock = spawn('flock', ['-n', '3'], {
      env: { PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin' },
      stdio: ['ignore', 'ignore', 'ignore', handle.fd],
      // Detached, so that Ctrl-C in the terminal reaches only this process.
      detached: true,
    })
    const [exitCode] = await once(flock, 'exit')
    if (exitCode === 0) return heldLock(handle)
    if (exitCode !== 1) throw new Error(`flock failed with exit code ${exitCode}`)
  } catch (error) {
    await handle.close()
    throw error
  }
  await handle.close()
  return undefined
}

function heldLock(handle: FileHandle): HeldLock {
  return {
    async sign() {
      await handle.truncate()
      await handle.write(`${pid}\n`, 0)
    },
    release: () => handle.close(),
  }
}

function openLock(file: string, flags: number): Promise<FileHandle> {
  return open(file, flags | constants.O_NOFOLLOW, 0o600)
}

/** A lock that one process holds until it releases it or dies. */
export class ProcessLock {
  readonly #deps
  #held: HeldLock | undefined

  /** `refusal` returns the error message if the process `holder` has the lock. */
  constructor(options: { readonly file: string; readonly refusal: (holder: string) => string }) {
    this.#deps = options
  }

  /** Acquires the lock. Waits up to 3 s for another holder to exit, then throws an Error with the refusal. */
  async acquire(): Promise<void> {
    if (this.#held) return
    const deadline = Date.now() + PATIENCE_MS
    while (!(this.#held = await tryLock(this.#deps.file))) {
      if (Date.now() > deadline) {
        throw new Error(this.#deps.refusal(await this.#holder()))
      }
      await delay(RETRY_MS)
    }
    await this.#held.sign()
  }

  /** Releases the lock if it is held. */
  async release(): Promise<void> {
    const held = this.#held
    this.#held = undefined
    await held?.release()
  }

  async #holder(): Promise<string> {
    const handle = await openLock(this.#deps.file, constants.O_RDONLY)
    try {
      return (await handle.readFile('utf8')).trim()
    } finally {
      await handle.close()
    }
  }
}
