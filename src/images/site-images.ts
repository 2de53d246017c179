import { AtelierError } from '../errors.ts'
import { DEFAULT_ID } from '../environments/language-version.ts'
import {
  formatImageReference,
  type ImageStatus,
  type ServerImages,
} from '../launcher/service/images/image-protocol.ts'
import { currentVersions, findStatus, waitSentence } from './image-plan.ts'
import type { ImageStore, ImageVersion, NodeImages } from './image-store.ts'

/** A session or job, as far as its image is concerned. */
export interface ImageWork {
  /** Null for the default Launcher cluster. */
  readonly cluster?: string | null | undefined
  readonly options?: { readonly image?: string | null | undefined } | null | undefined
  /** Without it, the work gets the current version. */
  readonly imageDigest?: string | undefined
  readonly python?: string | null
  readonly r?: string | null
}

/** The current version of an image, with its state on each online node. A node that has not reported yet has no `status`. */
export interface SiteImage extends ImageVersion {
  readonly nodes: readonly { readonly node: string; readonly status: ImageStatus | undefined }[]
}

/** The server of this node lacks an image now, and work should wait with the message as its reason. */
export class ImageNotReady extends AtelierError {
  constructor(reason: string) {
    super('IMAGE_UNUSABLE', reason)
  }
}

interface SiteImagesDeps {
  readonly node: string
  readonly store: ImageStore
  readonly server: Pick<ServerImages, 'resolve'>
  /** The Launcher clusters that run these images. Null stands for the default one. */
  readonly clusters: readonly (string | null)[]
  /** Lets this node fetch and remove images now. */
  readonly sync: () => void
}

/** The images that administrators have added for the servers of the nodes. Other Launcher clusters have their own. */
export class SiteImages {
  readonly #deps: SiteImagesDeps
  #versions: readonly ImageVersion[] = []
  #nodes: readonly NodeImages[] = []

  constructor(deps: SiteImagesDeps) {
    this.#deps = deps
  }

  /** Reads the database, and returns all versions. The other methods without a promise answer from the last read. */
  async refresh(): Promise<readonly ImageVersion[]> {
    const versions = await this.#deps.store.versions()
    this.#nodes = versions.length === 0 ? [] : await this.#deps.store.nodes()
    this.#versions = versions
    return versions
  }

  /** Returns the names that users can choose in a Launcher cluster; undefined if it has its own images. */
  namesIn(cluster: string | null): readonly string[] | undefined {
    if (!this.#deps.clusters.includes(cluster)) return undefined
    return currentVersions(this.#versions).map(({ name }) => name)
  }

  /** Returns whether work would start on a node without waiting for its image. */
  isReadyOn(node: string, work: ImageWork): boolean {
    const version = this.#find(work)
    return version === undefined || this.#status(node, version)?.state === 'ready'
  }

  /** Returns the digest that new work gets; undefined if it uses none of these images. Throws BAD_REQUEST. */
  async choose(work: ImageWork): Promise<string | undefined> {
    if (this.#nameOf(work) === undefined) return undefined
    refuseVersions(work)
    await this.refresh()
    return this.#require(work).digest
  }

  /**
   * Returns the image for this node's Launcher; undefined if the work uses none of these images. Throws `ImageNotReady`, and
   * BAD_REQUEST if the image was removed.
   */
  async reference(work: ImageWork): Promise<string | undefined> {
    if (this.#nameOf(work) === undefined) return undefined
    // A queue of many jobs asks every few seconds, and a digest never changes.
    if (work.imageDigest === undefined || this.#find(work) === undefined) await this.refresh()
    const version = this.#require(work)
    const status = this.#status(this.#deps.node, version)
    if (status?.state === 'ready') return formatImageReference(version.name, version.digest)
    throw new ImageNotReady(waitSentence(version.name, this.#deps.node, status))
  }

  async list(): Promise<readonly SiteImage[]> {
    const versions = currentVersions(await this.refresh())
    const online = this.#nodes.filter(({ isOnline }) => isOnline)
    return versions.map((version) => ({
      ...version,
      nodes: online.map(({ node, copies }) => ({ node, status: findStatus(copies, version) })),
    }))
  }

  /** Adds the image that a source has now. Throws IMAGE_EXISTS and IMAGE_UNUSABLE. */
  async add(name: string, source: string): Promise<SiteImage> {
    const digest = await this.#deps.server.resolve(source)
    if (!(await this.#deps.store.put({ name, source, digest }, { isNew: true })))
      throw new AtelierError('IMAGE_EXISTS')
    this.#deps.sync()
    return this.#get(name)
  }

  /** Gives a name the image that its source has now, or another source. Throws IMAGE_NOT_FOUND and IMAGE_UNUSABLE. */
  async update(name: string, otherSource?: string): Promise<SiteImage> {
    const { source: before } = await this.#get(name)
    const source = otherSource ?? before
    const digest = await this.#deps.server.resolve(source)
    await this.#deps.store.put({ name, source, digest }, { isNew: false })
    this.#deps.sync()
    return this.#get(name)
  }

  /** Removes an image. Running work keeps it. Throws IMAGE_NOT_FOUND. */
  async remove(name: string): Promise<void> {
    if (!(await this.#deps.store.remove(name))) throw new AtelierError('IMAGE_NOT_FOUND')
    await this.refresh()
    this.#deps.sync()
  }

  async #get(name: string): Promise<SiteImage> {
    const image = (await this.list()).find((candidate) => candidate.name === name)
    if (image === undefined) throw new AtelierError('IMAGE_NOT_FOUND')
    return image
  }

  #nameOf({ cluster = null, options }: ImageWork): string | undefined {
    return this.#deps.clusters.includes(cluster) ? (options?.image ?? undefined) : undefined
  }

  #find(work: ImageWork): ImageVersion | undefined {
    const name = this.#nameOf(work)
    return this.#versions.find(
      (version) => version.name === name && version.digest === (work.imageDigest ?? version.digest),
    )
  }

  #require(work: ImageWork): ImageVersion {
    const version = this.#find(work)
    if (version !== undefined) return version
    const what = work.imageDigest === undefined ? 'the' : 'this version of the'
    const message = `options.image: an administrator has removed ${what} image ${this.#nameOf(work)}, or has never added it.`
    throw new AtelierError('BAD_REQUEST', message)
  }

  #status(node: string, version: ImageVersion): ImageStatus | undefined {
    return findStatus(this.#nodes.find((row) => row.node === node)?.copies ?? [], version)
  }
}

/** The versions that users can choose are those of the server, and their paths mean something else in an image. */
function refuseVersions({ python, r }: ImageWork): void {
  const [field, title] = r == null ? ['python', 'Python'] : ['r', 'R']
  if (r == null && (python == null || python === DEFAULT_ID)) return
  const message = `${field}: an image has its own ${title}. Choose either an image or a version of ${title}.`
  throw new AtelierError('BAD_REQUEST', message)
}
