import { nanoid } from 'nanoid'
import type { Origin } from '../audit/audit-event.ts'
import { AtelierError } from '../errors.ts'
import type { Limits } from '../placement/limits.ts'
import { type PackedFile, PackReader } from '../system/files/pack.ts'
import type { KnownPublications } from './known-publications.ts'
import { newPublicationId } from './names.ts'
import { type Draft, PART_BYTES, type PublicationStore } from './publication-store.ts'
import type { Content, Form, Publication } from './publication.ts'
import { sizeOf } from './version-files.ts'

const PARTS_AT_ONCE = 8
const DEFAULT_LIMIT_MIB = 1024
/** Each node keeps all publications in memory. */
const MAX_PUBLICATIONS = 1000

/** What a new version consists of. */
export interface Bundle {
  readonly content: Content
  readonly files: readonly PackedFile[]
  /** The bytes of all files, in their order. It throws if they may not be what the owner has published. */
  readonly bytes: AsyncIterable<Buffer>
}

/** The publication that gets a version. It is created if the user has none with this name. */
export interface Target extends Pick<Draft, 'readers' | 'scheduledJob'> {
  readonly user: string
  readonly name: string
  readonly origin?: Origin | undefined
}

interface PublisherDeps {
  readonly store: PublicationStore
  readonly known: Pick<KnownPublications, 'all' | 'read'>
  readonly limits: Pick<Limits, 'of'>
  /** Throws while a node of an earlier release runs. */
  readonly requireUpgraded: () => void
}

/** Stores new versions, within the limits of their owners. */
export class Publisher {
  readonly #deps: PublisherDeps

  constructor(deps: PublisherDeps) {
    this.#deps = deps
  }

  /** Returns what a user may publish, and how many bytes all versions may take. */
  async rightsOf(user: string) {
    const { publish = 'all', publishedMib = DEFAULT_LIMIT_MIB } = await this.#deps.limits.of(user)
    return { mayPublish: publish, limitBytes: publishedMib * 1024 * 1024 }
  }

  /** Returns the user's limit in bytes. Throws PUBLISHING_NOT_ALLOWED unless the user may publish this form. */
  async requireRight(user: string, form: Form): Promise<number> {
    this.#deps.requireUpgraded()
    const { mayPublish, limitBytes } = await this.rightsOf(user)
    if (mayPublish === 'nothing') throw new AtelierError('PUBLISHING_NOT_ALLOWED')
    if (mayPublish === 'all' || form !== 'app') return limitBytes
    const message = 'Your administrator allows you to publish documents, but no apps.'
    throw new AtelierError('PUBLISHING_NOT_ALLOWED', message)
  }

  /** Returns the id of the target, which it creates if necessary. Throws LIMIT_REACHED. */
  async ensure({ user, name, origin }: Target): Promise<string> {
    const { store, known } = this.#deps
    const others = known.all().filter((each) => each.user === user && each.name !== name)
    if (others.length >= MAX_PUBLICATIONS) {
      const message = `You have ${MAX_PUBLICATIONS} publications, which is the maximum. Remove one first.`
      throw new AtelierError('LIMIT_REACHED', message)
    }
    return store.ensure({ id: newPublicationId(name), user, name, origin })
  }

  /**
   * Stores a version. A document goes live at once, and an app when it answers. Returns undefined if another node publishes
   * the same job. Throws PUBLISHING_NOT_ALLOWED, LIMIT_REACHED and the errors of the bundle, and then leaves nothing behind.
   */
  async publish(
    target: Target & { readonly id?: string },
    { content, files, bytes }: Bundle,
  ): Promise<{ publication: Publication; version: string } | undefined> {
    const { store, known } = this.#deps
    const { user, origin, readers, scheduledJob } = target
    const limit = await this.requireRight(user, content.form)
    const owned = { id: target.id ?? (await this.ensure(target)), user, origin }
    const size = sizeOf(files)
    const counted = size + JSON.stringify(files).length
    const draft = { id: nanoid(), content, files, bytes: counted, readers, scheduledJob }
    try {
      if (!(await store.addDraft(owned, draft, limit))) return undefined
      await this.#storeBytes(draft.id, bytes, size)
      if (content.form === 'app') await store.tryNext(owned, draft.id)
      else await store.goLive(owned, draft.id, limit)
    } catch (error) {
      await store.removeDraft(owned.id, draft.id).catch(() => undefined)
      throw error
    }
    const publication = await known.read(owned.id)
    if (publication === undefined) throw new AtelierError('PUBLICATION_NOT_FOUND')
    return { publication, version: draft.id }
  }

  /** Makes an earlier version the current one again; an app once it answers. Throws NOT_FOUND and PUBLISHING_NOT_ALLOWED. */
  async goBack({ id, user }: Publication, number: number, origin?: Origin): Promise<string> {
    const { store } = this.#deps
    const versions = await store.versions(id)
    const version = versions.find((each) => each.number === number)
    if (version === undefined) {
      const kept = versions.map((each) => each.number).join(', ') || 'none'
      throw new AtelierError('NOT_FOUND', `There is no version ${number}. Kept versions: ${kept}.`)
    }
    await this.requireRight(user, version.form)
    if (version.form === 'app') await store.tryNext({ id, user, origin }, version.id)
    else await store.goLive({ id, user, origin }, version.id, Infinity)
    return version.id
  }

  async #storeBytes(version: string, bytes: AsyncIterable<Buffer>, size: number): Promise<void> {
    const reader = new PackReader(bytes)
    for (let at = 0; at < size;) {
      const position = at / PART_BYTES
      const parts: Buffer[] = []
      for (; parts.length < PARTS_AT_ONCE && at < size; at += PART_BYTES)
        parts.push(
          Buffer.concat(await Array.fromAsync(reader.bytes(Math.min(PART_BYTES, size - at)))),
        )
      await this.#deps.store.addParts(version, position, parts)
    }
    await reader.end()
  }
}
