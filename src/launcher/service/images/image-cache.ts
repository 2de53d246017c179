import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { AtelierError, errorMessage } from '../../../errors.ts'
import type { Log } from '../../../log.ts'
import {
  imageFolder,
  type ImageOrder,
  type ImageReport,
  type ImageStatus,
  type ServerImages,
  type WantedImage,
} from './image-protocol.ts'
import { type ImageTools, UnfitImage } from './image-tools.ts'
import { backoff } from '../../../system/backoff.ts'

/** The wait after a failed download in ms. It doubles up to the second value. */
const FIRST_RETRY_MS = 15_000
const MAX_RETRY_MS = 900_000
/** The exit code of flock if a job holds the lock. */
const IN_USE = 75
/** With less free space after a failure, the disk counts as full. */
const MIN_FREE_BYTES = 2 ** 20

const NO_RETRY = 'The node tries again only after "atelier image update".'

const COMPLETE = /^sha256-[\da-f]{64}$/
const UNFINISHED = '.unfinished-'

interface ImageCacheDeps {
  /** The folder of the images, on a disk of this server. */
  readonly directory: string
  readonly tools: Pick<ImageTools, 'problem' | 'digestOf' | 'fetch'>
  readonly log: Log
  /** Returns ms of a monotonic clock. */
  readonly now?: () => number
}

interface Failure {
  readonly problem: string
  readonly count: number
  readonly retryAt: number
}

/**
 * Keeps the unpacked images of this server, and fetches one at a time. A folder gets the name of its digest only when it is
 * complete, and loses that name before its removal. So the Launcher may be killed at any moment.
 */
export class ImageCache implements ServerImages {
  readonly #deps: ImageCacheDeps
  readonly #now: () => number
  readonly #failures = new Map<string, Failure>()
  /** The unfinished folders in which this process works. */
  readonly #workspaces = new Set<string>()
  #download: { readonly image: WantedImage; readonly abort: AbortController } | undefined
  #isCleaning = false

  constructor(deps: ImageCacheDeps) {
    this.#deps = deps
    this.#now = deps.now ?? (() => performance.now())
  }

  async resolve(source: string): Promise<string> {
    const { tools } = this.#deps
    const problem = tools.problem()
    if (problem !== undefined) throw new AtelierError('IMAGE_UNUSABLE', problem)
    try {
      return await this.#inWorkspace((folder) => tools.digestOf(source, { folder }))
    } catch (error) {
      throw new AtelierError('IMAGE_UNUSABLE', `Cannot read ${source}. ${errorMessage(error)}`)
    }
  }

  async apply({ wanted, kept }: ImageOrder): Promise<ImageReport> {
    const keys = wanted.map(requestKey)
    for (const key of this.#failures.keys()) if (!keys.includes(key)) this.#failures.delete(key)
    if (wanted.every(({ digest }) => digest !== this.#download?.image.digest)) this.stop()
    const entries = this.#entries()
    const digests = [...wanted.map(({ digest }) => digest), ...kept]
    if (!this.#isCleaning) void this.#removeOthers(entries, digests)
    const problem = this.#deps.tools.problem()
    const next = wanted.find((image) => this.#status(image).state === 'fetching')
    if (next && problem === undefined && this.#download === undefined) void this.#fetch(next)
    return {
      statuses: wanted.map((image) =>
        problem ? { state: 'failed', problem } : this.#status(image),
      ),
      isEmpty: entries.length === 0,
    }
  }

  /** Ends the current download. */
  stop(): void {
    this.#download?.abort.abort()
  }

  #status(image: WantedImage): ImageStatus {
    if (existsSync(imageFolder(this.#deps.directory, image.digest)))
      return { state: 'ready', problem: null }
    const { problem = null, retryAt = -Infinity } = this.#failures.get(requestKey(image)) ?? {}
    return { state: this.#now() < retryAt ? 'failed' : 'fetching', problem }
  }

  async #fetch(image: WantedImage): Promise<void> {
    const { directory, tools, log } = this.#deps
    const { source, digest } = image
    const abort = new AbortController()
    this.#download = { image, abort }
    try {
      await this.#inWorkspace(async (folder) => {
        await tools.fetch(image, { folder, signal: abort.signal }).catch((error: unknown) => {
          // On a full disk, a tool may crash before it names the cause.
          const { bavail, bsize } = statfsSync(folder)
          throw bavail * bsize < MIN_FREE_BYTES ? new Error('ENOSPC', { cause: error }) : error
        })
        renameSync(folder, imageFolder(directory, digest))
      })
      this.#failures.delete(requestKey(image))
      log.info({ source, digest }, 'Fetched an image')
    } catch (error) {
      if (abort.signal.aborted) return
      const count = (this.#failures.get(requestKey(image))?.count ?? 0) + 1
      const message = errorMessage(error)
      const isFinal = error instanceof UnfitImage
      const wait = isFinal ? Infinity : backoff(count - 1, FIRST_RETRY_MS, MAX_RETRY_MS)
      const retryAt = this.#now() + wait
      const problem = withFullDisk(isFinal ? `${message} ${NO_RETRY}` : message, directory)
      this.#failures.set(requestKey(image), { problem, count, retryAt })
      log.warn({ source, digest, problem }, 'Cannot fetch an image')
    } finally {
      this.#download = undefined
    }
  }

  /** Runs `work` with a new folder that only root can enter, and then removes the folder. */
  async #inWorkspace<T>(work: (folder: string) => Promise<T>): Promise<T> {
    mkdirSync(this.#deps.directory, { recursive: true })
    const folder = mkdtempSync(join(this.#deps.directory, UNFINISHED))
    this.#workspaces.add(folder)
    try {
      return await work(folder)
    } finally {
      await this.#remove(folder)
      this.#workspaces.delete(folder)
    }
  }

  #entries(): readonly string[] {
    const { directory } = this.#deps
    return (existsSync(directory) ? readdirSync(directory) : []).filter(
      (name) => COMPLETE.test(name) || name.startsWith(UNFINISHED),
    )
  }

  async #removeOthers(entries: readonly string[], digests: readonly string[]): Promise<void> {
    const { directory, log } = this.#deps
    const kept = new Set([
      ...digests.map((digest) => imageFolder(directory, digest)),
      ...this.#workspaces,
    ])
    this.#isCleaning = true
    for (const name of entries.filter((entry) => !kept.has(join(directory, entry)))) {
      if (name.startsWith(UNFINISHED)) {
        await this.#remove(join(directory, name))
        continue
      }
      const args = ['-n', '-E', String(IN_USE), name, 'mv', '-T', name, UNFINISHED + name]
      await promisify(execFile)('flock', args, { cwd: directory }).then(
        () => this.#remove(join(directory, UNFINISHED + name)),
        (error: { code?: unknown }) => {
          if (error.code !== IN_USE) log.warn({ err: error, name }, 'Cannot remove an image')
        },
      )
    }
    this.#isCleaning = false
  }

  async #remove(folder: string): Promise<void> {
    await promisify(execFile)('rm', ['-rf', '--one-file-system', '--', folder]).catch(
      (error: unknown) => this.#deps.log.warn({ err: error, folder }, 'Cannot remove an image'),
    )
  }
}

function requestKey({ digest, source, requestedAt }: WantedImage): string {
  return `${digest} ${requestedAt} ${source}`
}

function withFullDisk(problem: string, directory: string): string {
  if (!/ENOSPC|no space left/i.test(problem)) return problem.slice(0, 1000)
  return `The disk is full at ${directory}. Free some space there, or set images.directory.`
}
