import { execFile } from 'node:child_process'
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync } from 'node:fs'
import { type FileHandle, open, stat, statfs, truncate } from 'node:fs/promises'
import { join } from 'node:path'
import { getuid } from 'node:process'
import { promisify } from 'node:util'
import type { Account } from '../../../system/accounts/accounts.ts'
import { bytesAboveReserve } from '../../../system/files/disk-reserve.ts'
import { invalidRequest } from '../../service/plugin-error.ts'
import { MAX_SOCKET_PATH_BYTES } from '../../service/unix-socket.ts'

/** Output files longer than this, in bytes, are trimmed. */
export const MAX_OUTPUT_BYTES = 8 * 1_048_576
/** How much of the end remains after trimming, in bytes. */
export const KEPT_OUTPUT_BYTES = 1_048_576

/** Holes in files consist of whole blocks. */
const BLOCK = 4096
/** How far to search for the end of a line, in bytes. */
const MAX_LINE_BYTES = 65_536

/**
 * A file to which a job appends its output. Trimming punches a hole after its head, which frees the disk space without
 * moving any data. So the offsets of readers stay valid, and concurrent output is not lost.
 */
export class OutputFile {
  readonly path: string
  readonly #onShorterHead: (() => void) | undefined
  #head: number
  #start = 0
  #generation = 0

  /** `onShorterHead` must save the new `head`, because `recover` needs it. */
  constructor(path: string, options: { head?: number; onShorterHead?: () => void } = {}) {
    this.path = path
    this.#head = options.head ?? 0
    this.#onShorterHead = options.onShorterHead
  }

  /** The number of bytes at the beginning that are never trimmed. It stops at the file's size if the disk runs out of room. */
  get head(): number {
    return this.#head
  }

  /** The offset at which the kept output after the head begins. Up to the end of the head, there is no gap. */
  get start(): number {
    return this.#start
  }

  /** Increases when the file starts again from its head, which makes earlier offsets invalid. */
  get generation(): number {
    return this.#generation
  }

  /** Returns the offset of the end. */
  async size(): Promise<number> {
    return (await stat(this.path)).size
  }

  /** Returns how many bytes are available. */
  async keptBytes(): Promise<number> {
    return Math.max(0, (await this.size()) - this.#start)
  }

  /** Determines the kept part after a restart. */
  async recover(): Promise<void> {
    const { size } = await stat(this.path)
    if (size <= this.head + KEPT_OUTPUT_BYTES) return
    await this.#with(async (file) => {
      const first = this.#firstBlock
      const end = await holeEnd(file, first, size)
      if (end > first * BLOCK) this.#start = await nextLine(file, end)
    })
  }

  /** Frees the space of old output if the file is too large. */
  async trim(): Promise<void> {
    const { size } = await stat(this.path)
    if (size - this.#start <= KEPT_OUTPUT_BYTES) return
    const isInReserve = bytesAboveReserve(await statfs(this.path)) < 0
    if (isInReserve && size < this.#head) {
      // Readers may be beyond the size from before.
      this.#head = Math.min(this.#head, statSync(this.path).size)
      this.#onShorterHead?.()
    }
    const maxBytes = isInReserve ? 2 * KEPT_OUTPUT_BYTES : MAX_OUTPUT_BYTES
    if (size - Math.max(this.head, this.#start) <= maxBytes) return
    const cut = Math.floor((size - KEPT_OUTPUT_BYTES) / BLOCK) * BLOCK
    const from = this.#firstBlock * BLOCK
    // Set before the change, so that a reader in this part knows that its data may be invalid.
    this.#start = await this.#with((file) => nextLine(file, cut))
    try {
      const place = ['--offset', String(from), '--length', String(cut - from)]
      await promisify(execFile)('fallocate', ['--punch-hole', ...place, this.path])
    } catch {
      // Some file systems do not support holes. The job appends, so it continues at the new end.
      this.#start = this.head
      this.#generation++
      await truncate(this.path, this.head)
    }
  }

  /** The first block after the head. */
  get #firstBlock(): number {
    return Math.ceil(this.head / BLOCK)
  }

  async #with<T>(work: (file: FileHandle) => Promise<T>): Promise<T> {
    const file = await open(this.path)
    try {
      return await work(file)
    } finally {
      await file.close()
    }
  }
}

/** Reads up to `length` bytes at `position`. */
export async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position)
  return buffer.subarray(0, bytesRead)
}

/**
 * Returns the end of the hole that begins at block `first`, or the beginning of that block if there is no hole. A hole
 * reads as zeros.
 */
async function holeEnd(file: FileHandle, first: number, size: number): Promise<number> {
  const isHole = async (block: number) =>
    (await readAt(file, block * BLOCK, BLOCK)).every((byte) => byte === 0)
  let kept = Math.ceil(size / BLOCK)
  for (let hole = first - 1; kept - hole > 1;) {
    const middle = Math.floor((hole + kept) / 2)
    if (await isHole(middle)) hole = middle
    else kept = middle
  }
  return kept * BLOCK
}

/** Returns the beginning of the next line after `position`, or `position` if no line ends nearby. */
async function nextLine(file: FileHandle, position: number): Promise<number> {
  const bytes = await readAt(file, position, MAX_LINE_BYTES)
  return position + bytes.indexOf(10) + 1
}

/** The account that a directory belongs to, and the group that may access the sockets in it. */
type Owner = Pick<Account, 'uid' | 'gid'> & { readonly serverGid: number | undefined }

/**
 * New files inherit the group (setgid). The group can enter the directory but not list it, and the session decides
 * about access to each file. Without the sticky bit, Jupyter would set it for its first kernel. That chmod would clear
 * setgid, because the user is not in the group.
 */
const FOR_A_GROUP = 0o3710

/** A timeout, because a process that keeps creating files could block the removal forever. */
const LIMIT = { timeout: 5_000, killSignal: 'SIGKILL' } as const

/**
 * A directory for each running job, `<root>/<id>/`, in which it listens. Only its account and the server's group have
 * access. It is outside the job's own directory, because accounts have no access to that one.
 */
export class PrivateDirectories {
  readonly #root: string

  constructor({ root }: { root: string }) {
    this.#root = root
  }

  /** Creates the root, which every account can enter. */
  prepare(): void {
    mkdirSync(this.#root, { recursive: true, mode: 0o711 })
  }

  list(): string[] {
    return readdirSync(this.#root)
  }

  /** Returns the path of the job's directory, even if it does not exist. */
  path(id: string): string {
    return join(this.#root, id)
  }

  socket(id: string): string {
    return join(this.#root, id, 'ide.sock')
  }

  /** Creates the directory and gives it to `owner`. Throws a PluginError if the path is too long for a socket. */
  create(id: string, owner: Owner | null): void {
    const bytes = Buffer.byteLength(this.socket(id))
    if (bytes > MAX_SOCKET_PATH_BYTES) {
      const message = `The path of the session's socket has ${bytes} bytes, but the maximum is ${MAX_SOCKET_PATH_BYTES}. An administrator must set data.directory to a shorter path.`
      throw invalidRequest(message)
    }
    mkdirSync(this.path(id), { mode: 0o700 })
    if (owner === null) return
    chownSync(this.path(id), owner.uid, owner.serverGid ?? owner.gid)
    // After chown, which may clear these bits.
    if (owner.serverGid !== undefined) chmodSync(this.path(id), FOR_A_GROUP)
  }

  /**
   * Removes the directory with rm(1), because symbolic links created during the removal cannot mislead it, unlike
   * node:fs. Throws if this takes more than 5 s.
   */
  async remove(id: string): Promise<void> {
    const run = (program: string, ...args: string[]) =>
      promisify(execFile)(program, [...args, '--', this.path(id)], LIMIT)
    // A job may leave read-only folders, which only root can empty as they are.
    if (getuid?.() !== 0) await run('chmod', '-R', 'u+rwX').catch(() => undefined)
    await run('rm', '-rf')
  }
}
