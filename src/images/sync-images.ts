import { isDeepStrictEqual } from 'node:util'
import { asAtelierError } from '../errors.ts'
import type { ImageReport, ServerImages } from '../launcher/service/images/image-protocol.ts'
import type { Task } from '../system/task.ts'
import { planImages } from './image-plan.ts'
import type { ImageCopy, ImageStore, ImageVersion } from './image-store.ts'
import type { SiteImages } from './site-images.ts'

interface SyncImagesDeps {
  readonly node: string
  readonly images: Pick<SiteImages, 'refresh'>
  readonly store: Pick<ImageStore, 'nodes' | 'report'>
  readonly server: Pick<ServerImages, 'apply'>
  /** Returns the digests of the jobs that wait on this node. */
  readonly awaited: () => ReadonlySet<string | undefined>
}

/** Tells the Launcher which images its server needs, and copies its response to the row of this node. */
export class SyncImages implements Task {
  readonly name = 'sync-images'
  readonly period = 5000
  readonly #deps: SyncImagesDeps
  #isEmpty = false

  constructor(deps: SyncImagesDeps) {
    this.#deps = deps
  }

  /** Throws DATABASE_UNAVAILABLE. */
  async run(): Promise<void> {
    const { node, images, store, awaited } = this.#deps
    const { wanted, kept } = planImages(await images.refresh(), awaited())
    if (wanted.length === 0 && this.#isEmpty) return
    const report = await this.#apply(wanted, kept)
    if (report === undefined) return
    const copies = wanted.flatMap(({ name, digest, requestedAt }, index): ImageCopy[] => {
      const status = report.statuses[index]
      return status ? [{ name, digest, requestedAt, ...status }] : []
    })
    const stored = (await store.nodes()).find((row) => row.node === node)?.copies
    if (!isDeepStrictEqual(copies, stored)) {
      await store.report(node, copies)
      await images.refresh()
    }
    this.#isEmpty = wanted.length === 0 && report.isEmpty
  }

  /** Returns undefined while the Launcher does not respond, which is logged elsewhere. */
  async #apply(
    wanted: readonly ImageVersion[],
    kept: readonly string[],
  ): Promise<ImageReport | undefined> {
    try {
      return await this.#deps.server.apply({ wanted: [...wanted], kept: [...kept] })
    } catch (error) {
      const { code, message: problem } = asAtelierError(error)
      if (code === 'LAUNCHER_UNAVAILABLE') return undefined
      if (code !== 'IMAGE_UNUSABLE') throw error
      return { statuses: wanted.map(() => ({ state: 'failed', problem })), isEmpty: true }
    }
  }
}
