import type { Moved, UploadPart } from '../../../files/protocol.ts'
import { ApiError, type Api } from '../../api/api.ts'
import { sendPart, type SentPart } from './send-part.ts'
import { takeTogether, toPack } from './small-files.ts'
import { backoff } from '../../../system/backoff.ts'

/** A file to upload: its name may begin with folders. */
export interface NewFile {
  readonly file: File
  readonly name: string
}

export interface Upload {
  readonly key: number
  readonly name: string
  readonly folder: string
  readonly size: number
  readonly sent: number
  /** `binless`: the file exists, and the bin cannot take it. */
  readonly state: 'waiting' | 'running' | 'reconnecting' | 'done' | 'exists' | 'binless' | 'failed'
  /** Why it failed; null otherwise. */
  readonly problem: string | null
}

/** How many requests are sent at the same time. */
const AT_ONCE = 3
/** Proxies may limit the size or time of a request, and a lost connection costs at most this much on the way. */
const PART_BYTES = 32 * 1024 * 1024
/** After this many failures of a shared request, its files go alone. */
const SHARED_ATTEMPTS = 5
const MAX_PAUSE_MS = 15_000
const FILE_CHANGED =
  'This file was changed or removed on your computer during the upload. Choose it again.'
/** Errors that pass: no connection, too many requests, a server that restarts. */
const PASSING = new Set([0, 408, 421, 429, 499, 500, 502, 503, 504])
const NEEDS_USER: ReadonlySet<Upload['state']> = new Set(['exists', 'binless', 'failed'])

interface Item extends Upload {
  readonly file: File
  readonly replace: UploadPart['replace']
  readonly goesAlone: boolean
  readonly stop: AbortController
}

interface UploadQueueDeps {
  readonly api: Pick<Api, 'request'>
  /** Sends one part; replaced in tests. */
  readonly send?: typeof sendPart
  readonly pause?: (ms: number) => Promise<void>
}

/** Uploads files in the background, and continues each after a lost connection, also on another node. */
export class UploadQueue {
  readonly #deps: UploadQueueDeps
  readonly #listeners = new Set<() => void>()
  readonly #doneListeners = new Set<() => void>()
  /** All uploads in their order. The keys below spare a search among thousands of files. */
  readonly #items = new Map<number, Item>()
  readonly #waiting = new Set<number>()
  #requests = 0
  /** The items as an array, until the next change. */
  #list: readonly Item[] | undefined
  #lastKey = 0

  constructor(deps: UploadQueueDeps) {
    this.#deps = deps
  }

  /** All uploads since the list was last cleared, as a new array after each change. */
  readonly uploads = (): readonly Upload[] => (this.#list ??= [...this.#items.values()])

  /** Calls the listener after each change. Returns a function that ends this. */
  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Calls the listener when files may have arrived. Returns a function that ends this. */
  onDone(listener: () => void): () => void {
    this.#doneListeners.add(listener)
    return () => this.#doneListeners.delete(listener)
  }

  add(folder: string, files: readonly NewFile[]): void {
    for (const { file, name } of files) {
      this.#put({
        key: (this.#lastKey += 1),
        file,
        name,
        folder,
        size: file.size,
        sent: 0,
        state: 'waiting',
        problem: null,
        replace: false,
        goesAlone: false,
        stop: new AbortController(),
      })
    }
    this.#next()
  }

  /** Tries uploads again that failed, or replaces files that exist. */
  retry(keys: ReadonlySet<number>, { replace }: Partial<Pick<Item, 'replace'>> = {}): void {
    for (const key of keys) {
      const item = this.#items.get(key)
      if (item === undefined || !NEEDS_USER.has(item.state)) continue
      this.#put({ ...item, state: 'waiting', problem: null, replace: replace ?? item.replace })
    }
    this.#next()
  }

  /** Removes uploads from the list, and cancels those that are not complete. */
  remove(keys: ReadonlySet<number>): void {
    const removed = [...keys].flatMap((key) => this.#items.get(key) ?? [])
    for (const { key } of removed) {
      for (const group of [this.#items, this.#waiting]) group.delete(key)
    }
    this.#changed()
    for (const item of removed) {
      item.stop.abort()
      if (!item.goesAlone || ['done', 'waiting', 'exists'].includes(item.state)) continue
      void this.#deps.api.request('DELETE', addressOf(item)).catch(() => undefined)
    }
    this.#next()
  }

  #next(): void {
    while (this.#requests < AT_ONCE) {
      const items = takeTogether(this.#waitingItems())
      const [first] = items
      if (first === undefined) return
      for (const item of items)
        this.#change(item, { state: 'running', goesAlone: items.length === 1 })
      this.#requests += 1
      void (items.length === 1 ? this.#runAlone(first) : this.#runTogether(first, items)).finally(
        () => {
          this.#requests -= 1
          for (const listener of this.#doneListeners) listener()
          this.#next()
        },
      )
    }
  }

  *#waitingItems(): Generator<Item> {
    for (const key of this.#waiting) {
      const item = this.#items.get(key)
      if (item !== undefined) yield item
    }
  }

  async #runAlone(item: Item): Promise<void> {
    try {
      await this.#sendAll(item)
      this.#finish(item, { code: null, problem: null })
    } catch (error) {
      const code = error instanceof ApiError ? error.code : ''
      this.#finish(item, { code, problem: error instanceof Error ? error.message : String(error) })
    }
  }

  /** If the request keeps failing, each file goes alone, and so gets its own reason. */
  async #runTogether({ folder, replace }: Item, items: readonly Item[]): Promise<void> {
    const { send = sendPart, pause = wait } = this.#deps
    const signal = AbortSignal.any(items.map(({ stop }) => stop.signal))
    const body = toPack(items)
    const address = `/files/uploads?${new URLSearchParams({ folder, replace: String(replace) }).toString()}`
    const onProgress = (bytes: number): void => {
      for (const item of items)
        this.#change(item, { state: 'running', sent: Math.floor((item.size * bytes) / body.size) })
    }
    for (let failures = 1; failures <= SHARED_ATTEMPTS && !signal.aborted; failures++) {
      try {
        const { items: results } = await send<{ items: readonly Moved[] }>({
          method: 'POST',
          address,
          body,
          signal,
          onProgress,
        })
        for (const [index, item] of items.entries())
          this.#finish(
            item,
            results[index] ?? { code: '', problem: 'The server has not stored it.' },
          )
        return
      } catch (error) {
        if (signal.aborted || !(error instanceof ApiError && PASSING.has(error.status))) break
        for (const item of items) this.#change(item, { state: 'reconnecting' })
        await pause(backoff(failures, 500, MAX_PAUSE_MS))
      }
    }
    for (const item of items)
      this.#change(item, { state: 'waiting', sent: 0, goesAlone: !signal.aborted })
  }

  #finish(item: Item, { code, problem }: Pick<Moved, 'code' | 'problem'>): void {
    if (code === null) return this.#change(item, { state: 'done', sent: item.size })
    const state = code === 'FILE_EXISTS' ? 'exists' : code === 'BIN_MISSING' ? 'binless' : 'failed'
    this.#change(item, { state, problem, sent: 0 })
  }

  async #sendAll(item: Item): Promise<void> {
    const { send = sendPart, pause = wait } = this.#deps
    const { file, size, stop } = item
    // Only a large file can have a part on the server that is worth asking for.
    let offset: number | null = size > PART_BYTES ? null : 0
    for (let failures = 0; !stop.signal.aborted;) {
      try {
        offset ??= await this.#offsetOf(item)
        const from = offset
        const part: SentPart = {
          method: 'PUT',
          address: `${addressOf(item)}&size=${size}&offset=${from}&replace=${item.replace}&modifiedAt=${Math.max(0, file.lastModified)}`,
          body: file.slice(from, from + PART_BYTES),
          signal: stop.signal,
          onProgress: (bytes) => this.#change(item, { sent: from + bytes, state: 'running' }),
        }
        const state = await send<{ offset: number; path: string | null }>(part)
        failures = 0
        offset = state.offset
        if (state.path !== null) return
      } catch (error) {
        const isOffset = error instanceof ApiError && error.code === 'UPLOAD_OFFSET'
        const isPassing = error instanceof ApiError && PASSING.has(error.status)
        if (stop.signal.aborted || !(isOffset || isPassing)) throw error
        // Browsers report this like a lost connection.
        if (!(await isReadable(file))) throw new Error(FILE_CHANGED)
        offset = null
        failures += 1
        if (isPassing) this.#change(item, { state: 'reconnecting' })
        await pause(backoff(failures, 500, MAX_PAUSE_MS))
      }
    }
  }

  async #offsetOf(item: Item): Promise<number> {
    const { offset } = await this.#deps.api.request<{ offset: number }>('GET', addressOf(item))
    this.#change(item, { sent: offset })
    return offset
  }

  #change({ key }: Item, changes: Partial<Item>): void {
    const item = this.#items.get(key)
    if (item !== undefined) this.#put({ ...item, ...changes })
  }

  #put(item: Item): void {
    const { key, state } = item
    this.#items.set(key, item)
    if (state === 'waiting') this.#waiting.add(key)
    else this.#waiting.delete(key)
    this.#changed()
  }

  #changed(): void {
    this.#list = undefined
    for (const listener of this.#listeners) listener()
  }
}

/** False if the file was changed or removed on the user's computer after the user had chosen it. */
function isReadable(file: File): Promise<boolean> {
  return file
    .slice(0, 1)
    .arrayBuffer()
    .then(
      () => true,
      () => false,
    )
}

/** True while a file is being sent, or waits for its connection. */
export function isRunning({ state }: Pick<Upload, 'state'>): boolean {
  return state === 'running' || state === 'reconnecting'
}

function addressOf({ file, folder, name }: Item): string {
  const id = uploadId(`${folder}\n${name}\n${file.size}\n${file.lastModified}`)
  return `/files/uploads/${id}?${new URLSearchParams({ folder, name }).toString()}`
}

/** Returns the same id for the same file, so that it continues if the user chooses it again after closing the page. */
export function uploadId(text: string): string {
  // FNV-1a with 64 bits. Web Crypto is missing on pages without TLS.
  let hash = 0xcbf2_9ce4_8422_2325n
  for (const byte of new TextEncoder().encode(text)) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n)
  }
  return hash.toString(16).padStart(16, '0')
}

function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
