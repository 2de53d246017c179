import { LRUCache } from 'lru-cache'
import type { Config } from '../config.ts'
import { AtelierError } from '../errors.ts'
import type { Task } from '../system/task.ts'
import { audienceOf, groupsIn, namesUser } from './audience.ts'
import type { KnownPublications } from './known-publications.ts'
import type { Publication } from './publication.ts'

/** How long the groups of a reader are used without another lookup, in ms. */
const GROUPS_MS = 20_000

interface PublicationAccessDeps {
  readonly known: Pick<KnownPublications, 'get' | 'read'>
  /** Returns the groups of a user, with those of `named` that the user is in. Throws if a source does not answer. */
  readonly groupsOf: (user: string, named: readonly string[]) => Promise<readonly string[]>
  readonly isLocked: (user: string) => boolean
  /** Returns whether a user may run sessions. */
  readonly hasAccess: (user: string) => Promise<boolean>
  readonly sharing: () => Config['sessions']['share_apps']
}

interface Connection {
  readonly user: string
  readonly end: () => void
}

/** Decides who may open a publication, and ends the connections of those who no longer may. As a task, it follows their groups. */
export class PublicationAccess implements Task {
  readonly name = 'check-readers'
  readonly period = 15_000
  readonly #deps: PublicationAccessDeps
  readonly #connections = new Map<string, Set<Connection>>()
  readonly #groups: LRUCache<string, readonly string[], { user: string; named: readonly string[] }>

  constructor(deps: PublicationAccessDeps) {
    this.#deps = deps
    this.#groups = new LRUCache({
      max: 50_000,
      ttl: GROUPS_MS,
      // While the name service is out, the access of the user decides for how long the last groups count.
      allowStaleOnFetchRejection: true,
      async fetchMethod(_key, _stale, { context: { user, named } }) {
        const groups = await deps.groupsOf(user, named)
        return named.filter((group) => groups.includes(group))
      },
    })
  }

  /**
   * Returns a publication that the user may open now. Throws PUBLICATION_NOT_FOUND, also if the user is no reader, and
   * PUBLICATION_CLOSED.
   */
  async require(id: string, user: string): Promise<Publication> {
    const { known } = this.#deps
    let publication = known.get(id)
    if (publication === undefined || !(await this.isReader(publication, user))) {
      // Another node may have created or shared it a moment ago.
      publication = await known.read(id)
      if (publication === undefined || !(await this.isReader(publication, user)))
        throw new AtelierError('PUBLICATION_NOT_FOUND')
    }
    const closure = await this.closureOf(publication)
    if (closure !== undefined) throw new AtelierError('PUBLICATION_CLOSED', closure)
    return publication
  }

  /** Returns whether the user is the owner or in the audience. */
  async isReader(publication: Publication, user: string): Promise<boolean> {
    if (publication.user === user) return true
    if (namesUser(audienceOf(publication, this.#deps.sharing()), user)) return true
    return (await this.groupsOf(publication, user)).length > 0
  }

  /** Returns those groups of the audience that the user is in. Throws NAME_SERVICE_UNAVAILABLE. */
  async groupsOf(publication: Publication, user: string): Promise<readonly string[]> {
    const named = groupsIn(audienceOf(publication, this.#deps.sharing()))
    if (named.length === 0) return []
    const key = JSON.stringify([user, named])
    const groups = await this.#groups.fetch(key, { context: { user, named } }).catch(() => null)
    if (groups == null) throw new AtelierError('NAME_SERVICE_UNAVAILABLE')
    return groups
  }

  /** Returns why nobody can open a publication; undefined if its readers can. A document outlasts its owner's absence. */
  async closureOf({ user, closedReason, current, next }: Publication): Promise<string | undefined> {
    const { isLocked, hasAccess } = this.#deps
    if (closedReason !== null)
      return `An administrator has closed this publication. ${closedReason}`.trim()
    const isApp = (current ?? next)?.form === 'app'
    if (!isLocked(user) && (!isApp || (await hasAccess(user)))) return undefined
    return `This publication is closed, because its owner ${user} has no access. An administrator can pass it to a colleague.`
  }

  /** Calls `end` when the user may no longer open the publication. Returns a function that cancels this. */
  follow(publication: Publication, user: string, end: () => void): () => void {
    const { id } = publication
    const connections = this.#connections.get(id) ?? new Set()
    const connection = { user, end }
    this.#connections.set(id, connections.add(connection))
    if (this.#deps.known.get(id) !== publication) void this.check(id)
    return () => {
      connections.delete(connection)
      if (connections.size === 0 && this.#connections.get(id) === connections)
        this.#connections.delete(id)
    }
  }

  /** Ends the connections to a publication that its present state does not allow. Never throws. */
  async check(id: string): Promise<void> {
    const checks = [...(this.#connections.get(id) ?? [])].map(async ({ user, end }) => {
      if (!(await this.#isOpen(id, user).catch(() => false))) end()
    })
    await Promise.all(checks)
  }

  async run(): Promise<void> {
    await Promise.all([...this.#connections.keys()].map((id) => this.check(id)))
  }

  async #isOpen(id: string, user: string): Promise<boolean> {
    const publication = this.#deps.known.get(id)
    if (publication === undefined || !(await this.isReader(publication, user))) return false
    return (await this.closureOf(publication)) === undefined
  }
}
