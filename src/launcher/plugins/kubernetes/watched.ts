import { setTimeout as delay } from 'node:timers/promises'
import type { z } from 'zod'
import type { Log } from '../../../log.ts'
import { ApiRefusal, type KubernetesApi, NoResponse } from './api.ts'
import { apiStatus, pageSchema, watchLine } from './objects.ts'
import { backoff } from '../../../system/backoff.ts'

/** The shortest time between two watches, in ms, even if Kubernetes ends them at once. */
const PAUSE = 1_000
const MAX_PAUSE = 15_000
const PAGE = 500
const GONE = 410

/** Objects that have at least a name and a version. */
type ObjectSchema = z.ZodType<{
  readonly metadata: { readonly name: string; readonly resourceVersion: string }
}>

interface WatchedDeps<S extends ObjectSchema> {
  readonly api: KubernetesApi
  readonly path: string
  readonly schema: S
  readonly labelSelector?: string
  /** Whether to report only what happens from now on, and not the objects that exist already. */
  readonly onlyNew?: boolean
  /**
   * After how many seconds Kubernetes ends each watch. If it does not, the connection is dead: it may stay silent forever without an error.
   */
  readonly seconds: number
  readonly onSeen: (object: z.output<S>) => void
  readonly onGone: (object: z.output<S>) => void
  readonly log: Log
}

/**
 * Follows all objects of one kind. It lists them, then watches for changes, and lists them again after every break, so it
 * misses no change and no deletion.
 */
export class Watched<S extends ObjectSchema> {
  readonly #deps: WatchedDeps<S>
  readonly #stopping = new AbortController()
  #cache = new Map<string, z.output<S>>()
  #failures = 0

  constructor(deps: WatchedDeps<S>) {
    this.#deps = deps
  }

  /** Starts to follow, and resolves after the first list, however long Kubernetes does not answer. */
  async start(): Promise<void> {
    await new Promise<void>((resolve) => void this.#follow(resolve))
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #follow(onListed: () => void): Promise<void> {
    const { signal } = this.#stopping
    let version: string | undefined
    while (!signal.aborted) {
      const began = performance.now()
      try {
        version ??= await this.#list()
        this.#recovered()
        onListed()
        version = await this.#watch(version)
      } catch (error) {
        version = undefined
        if (!signal.aborted) this.#failed(error)
      }
      const pause = backoff(this.#failures - 1, PAUSE, MAX_PAUSE)
      const rest = pause - (performance.now() - began)
      if (rest > 0) await delay(rest, undefined, { signal }).catch(() => {})
    }
    // Without this, a stop before the first list would never resolve.
    onListed()
  }

  /** Reports all objects, also those that are gone since the last list. Returns the version of the list. */
  async #list(): Promise<string> {
    const { api, path, schema, labelSelector, onlyNew } = this.#deps
    const { signal } = this.#stopping
    const found = new Map<string, z.output<S>>()
    let from: string | undefined
    for (;;) {
      const query = { labelSelector, limit: onlyNew ? 1 : PAGE, continue: from }
      const page = await api.get(path, pageSchema(schema), { query, signal })
      if (onlyNew) return page.metadata.resourceVersion
      for (const object of page.items) found.set(object.metadata.name, object)
      from = page.metadata.continue || undefined
      if (from !== undefined) continue
      const gone = [...this.#cache].filter(([name]) => !found.has(name))
      this.#cache = found
      for (const [, object] of gone) this.#deps.onGone(object)
      for (const object of found.values()) this.#deps.onSeen(object)
      return page.metadata.resourceVersion
    }
  }

  /** Reports changes until Kubernetes ends the watch, and returns the last version. */
  async #watch(from: string): Promise<string> {
    const { api, path, labelSelector, seconds } = this.#deps
    const query = {
      labelSelector,
      watch: true,
      allowWatchBookmarks: true,
      resourceVersion: from,
      timeoutSeconds: seconds,
    }
    const { signal } = this.#stopping
    const silence = (seconds + Math.max(1, seconds / 4)) * 1000
    let version = from
    let rest = ''
    const decoder = new TextDecoder()
    for await (const bytes of api.stream(path, { query, signal, silence })) {
      const lines = (rest + decoder.decode(bytes, { stream: true })).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) version = this.#take(line) || version
    }
    return version
  }

  /** Reports one change and returns its version. Throws if Kubernetes reports an error. */
  #take(line: string): string {
    const { schema, onlyNew, onSeen, onGone } = this.#deps
    const { type, object: content } = watchLine.parse(JSON.parse(line))
    if (type === 'ERROR') {
      const { code, message } = apiStatus.parse(content)
      throw new ApiRefusal(code ?? 0, message)
    }
    const object = schema.parse(content)
    const { name, resourceVersion } = object.metadata
    if (type === 'BOOKMARK') return resourceVersion
    if (type === 'DELETED') {
      this.#cache.delete(name)
      onGone(object)
    } else {
      if (!onlyNew) this.#cache.set(name, object)
      onSeen(object)
    }
    return resourceVersion
  }

  #failed(error: unknown): void {
    // The version is too old for a watch. That is normal after a long silence.
    if (error instanceof ApiRefusal && error.status === GONE) return
    this.#failures++
    // A single break heals with the next list.
    if (this.#failures !== 2 && error instanceof NoResponse) return
    const { log, path } = this.#deps
    log.warn({ err: error, path }, 'Cannot follow the objects in Kubernetes')
  }

  #recovered(): void {
    if (this.#failures > 1) {
      this.#deps.log.info({ path: this.#deps.path }, 'Kubernetes answers again')
    }
    this.#failures = 0
  }
}
