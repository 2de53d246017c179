import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants } from 'node:fs'
import { type FileHandle, lstat, open, realpath, statfs, unlink } from 'node:fs/promises'
import { posix } from 'node:path'
import type { Readable } from 'node:stream'
import { AtelierError } from '../errors.ts'
import { type Bytes, onDisk, readName, readPath, shownText, writePath } from './path-text.ts'
import type { FileBin } from './bin.ts'
import { PARTIAL, removeAbandoned } from './drafts.ts'
import { about, problemWith } from './problems.ts'
import type { UploadPart, UploadLocation } from './protocol.ts'
import { makeFolderIn, share, findSharedFolder } from './shared-folder.ts'
import { finishUpload, requireAvailable } from './upload-target.ts'

/**
 * The data reaches the disk before the file grows past a multiple of this, in bytes. So everything before the last
 * multiple is certainly complete, even after a server has lost its power.
 */
const SYNC_BYTES = 8 * 1024 * 1024
/** Larger files reserve their space first, so that a full disk or quota refuses them before anything is sent. */
const RESERVED_BYTES = 1024 * 1024

/** How much of an upload the server has. */
export interface UploadState {
  readonly offset: number
  /** The path of the complete file; null while the upload is incomplete. */
  readonly path: string | null
}

/**
 * Receives files in parts. An incomplete file has a hidden name in its folder and is the only state, so any node can
 * continue an upload. The complete file gets its name in one step.
 */
export class Uploads {
  /** How much is certainly written, by the path of the incomplete file. */
  readonly #written = new Map<Bytes, number>()
  /** The current part of each upload. A later part for the same upload replaces it. */
  readonly #running = new Map<
    Bytes,
    { readonly body: Readable; readonly ended: Promise<unknown> }
  >()
  readonly #tidied = new Set<Bytes>()
  readonly #bin: Pick<FileBin, 'replacing'>

  constructor({ bin }: { readonly bin: Pick<FileBin, 'replacing'> }) {
    this.#bin = bin
  }

  /** Returns where to continue an upload. */
  async state(place: UploadLocation): Promise<UploadState> {
    const { partial } = await placesOf(place)
    await this.#stop(partial)
    return { offset: await this.#offset(partial), path: null }
  }

  /** Deletes an incomplete upload. */
  async cancel(place: UploadLocation): Promise<void> {
    const { partial } = await placesOf(place)
    await this.#stop(partial)
    await this.#discard(partial)
  }

  /**
   * Adds a part to an upload, and finishes the upload if it is the last one. Throws FILE_EXISTS, UPLOAD_OFFSET,
   * BIN_MISSING and DISK_FULL.
   */
  async receive(part: UploadPart, body: Readable): Promise<UploadState> {
    const { partial, target } = await placesOf(part)
    await this.#stop(partial)
    const work = this.#receive(part, { partial, target, body })
    const running = { body, ended: work.catch(() => undefined) }
    this.#running.set(partial, running)
    try {
      return await work
    } finally {
      if (this.#running.get(partial) === running) this.#running.delete(partial)
    }
  }

  async #receive(
    part: UploadPart,
    { partial, target, body }: { partial: Bytes; target: Bytes; body: Readable },
  ): Promise<UploadState> {
    const { offset, size, replace } = part
    await requireAvailable(target, replace)
    const folder = posix.dirname(partial)
    const shared = await findSharedFolder(folder)
    if (offset === 0) {
      await about(folder, 'create', () => makeFolderIn(shared, folder))
      await this.#tidy(folder)
    }
    const known = await this.#offset(partial)
    if (offset > known) {
      const message = `The server has ${known} bytes of this upload. Continue there.`
      throw new AtelierError('UPLOAD_OFFSET', message)
    }
    const { O_CREAT, O_NOFOLLOW, O_WRONLY } = constants
    const file = await about(target, 'write', () =>
      open(onDisk(partial), O_CREAT | O_NOFOLLOW | O_WRONLY, 0o666),
    )
    let end = offset
    try {
      if (offset === 0) await reserve(file, { partial, target, size })
      const isComplete = await write(file, {
        body,
        from: offset,
        size,
        onWritten: (to) => (end = to),
      })
      await file.datasync()
      this.#written.set(partial, end)
      if (!isComplete) return { offset: end, path: null }
      // The file may be longer if an earlier upload with this id was.
      await file.truncate(size)
      if (part.modifiedAt !== undefined) {
        const time = new Date(part.modifiedAt)
        await file.utimes(time, time)
      }
    } catch (error) {
      const problem = problemWith(target, 'write', error)
      this.#written.set(partial, end)
      // The space may have to serve other files, and the user may never try again.
      if (problem.code === 'DISK_FULL') await this.#discard(partial)
      throw problem
    } finally {
      await file.close()
    }
    await share(shared, partial)
    await finishUpload({ partial, target, replace }, this.#bin)
    this.#written.delete(partial)
    return { offset: size, path: writePath(target) }
  }

  async #discard(partial: Bytes): Promise<void> {
    this.#written.delete(partial)
    await unlink(onDisk(partial)).catch(() => undefined)
  }

  /** Returns how much of an incomplete file is certainly correct. */
  async #offset(partial: Bytes): Promise<number> {
    const found = await lstat(onDisk(partial)).catch(() => undefined)
    if (found?.isFile() !== true || found.size === 0) return 0
    const written = this.#written.get(partial)
    if (written !== undefined && written <= found.size) return written
    return Math.floor((found.size - 1) / SYNC_BYTES) * SYNC_BYTES
  }

  /** Ends the current part of an upload, whose client has lost its connection. */
  async #stop(partial: Bytes): Promise<void> {
    const running = this.#running.get(partial)
    if (running === undefined) return
    running.body.destroy()
    await running.ended
  }

  /** Removes abandoned uploads, once for each folder. */
  async #tidy(folder: Bytes): Promise<void> {
    if (this.#tidied.has(folder)) return
    this.#tidied.add(folder)
    await removeAbandoned(folder)
  }
}

/** Returns the paths of the incomplete and the complete file. A link to a file leads to that file, as in a terminal. */
async function placesOf({
  id,
  folder,
  name,
}: UploadLocation): Promise<{ readonly partial: Bytes; readonly target: Bytes }> {
  const wanted = posix.join(readPath(folder), readName(name, { isDeep: true }))
  const real = await realpath(onDisk(wanted), { encoding: 'buffer' }).catch(() => undefined)
  const target = real?.toString('latin1') ?? wanted
  return { target, partial: posix.join(posix.dirname(target), PARTIAL + id) }
}

/** Reserves the space of a file. Throws DISK_FULL if the disk or the quota of the user does not have it. */
async function reserve(
  file: FileHandle,
  { partial, target, size }: { partial: Bytes; target: Bytes; size: number },
): Promise<void> {
  if (size < RESERVED_BYTES) return
  try {
    const { bavail, bsize } = await statfs(onDisk(posix.dirname(partial)))
    const { blocks } = await file.stat()
    if (bavail * bsize + blocks * 512 < size) throw tooLarge(target)
    const allocation = spawn(
      'fallocate',
      ['--keep-size', '--length', String(size), '/proc/self/fd/3'],
      { stdio: ['ignore', 'ignore', 'pipe', file.fd], env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } },
    )
    let printed = ''
    allocation.stderr?.setEncoding('utf8').on('data', (text: string) => (printed += text))
    // Without the program, a full disk is noticed later.
    await once(allocation, 'close').catch(() => undefined)
    if (/quota exceeded/i.test(printed)) throw Object.assign(new Error(), { errno: -122 })
    if (/no space left/i.test(printed)) throw tooLarge(target)
    if (/file too large/i.test(printed)) throw Object.assign(new Error(), { code: 'EFBIG' })
  } catch (error) {
    await unlink(onDisk(partial)).catch(() => undefined)
    throw problemWith(target, 'write', error)
  }
}

function tooLarge(target: Bytes): AtelierError {
  const message = `${shownText(target)} does not fit on its disk. Free some space, then try again.`
  return new AtelierError('DISK_FULL', message)
}

/** Writes the body to the file. Returns true if the file is complete then. */
async function write(
  file: FileHandle,
  deps: {
    readonly body: Readable
    readonly from: number
    readonly size: number
    readonly onWritten: (end: number) => void
  },
): Promise<boolean> {
  const { body, from, size, onWritten } = deps
  let end = from
  for await (const chunk of body as AsyncIterable<Buffer>) {
    if (end + chunk.length > size) {
      throw new AtelierError('BAD_REQUEST', `The upload is larger than its size, ${size} bytes.`)
    }
    for (let at = 0; at < chunk.length;) {
      const untilSync = SYNC_BYTES - (end % SYNC_BYTES)
      const { bytesWritten } = await file.write(
        chunk,
        at,
        Math.min(chunk.length - at, untilSync),
        end,
      )
      at += bytesWritten
      end += bytesWritten
      if (end % SYNC_BYTES === 0) await file.datasync()
      onWritten(end)
    }
  }
  return end === size
}
