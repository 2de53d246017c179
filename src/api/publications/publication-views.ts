import { AtelierError } from '../../errors.ts'
import type { AppSessions } from '../../publications/apps/app-sessions.ts'
import type { KnownPublications } from '../../publications/known-publications.ts'
import type { PublicationAccess } from '../../publications/publication-access.ts'
import type { Publication } from '../../publications/publication.ts'
import { type Caller, reachOf } from '../others.ts'
import { type PublicationJson, publicationJson } from './publication-json.ts'

interface PublicationViewsDeps {
  readonly known: Pick<KnownPublications, 'read'>
  readonly access: Pick<PublicationAccess, 'isReader' | 'closureOf'>
  readonly appSessions: Pick<AppSessions, 'find'>
  readonly publicUrl: () => string | undefined
}

/** Finds publications for the callers of the API, and shows each caller what that one may know. */
export class PublicationViews {
  readonly #deps: PublicationViewsDeps

  constructor(deps: PublicationViewsDeps) {
    this.#deps = deps
  }

  /** Returns a publication of the caller. With `orAdministrator`, an administrator gets any. Throws PUBLICATION_NOT_FOUND. */
  async own(caller: Caller, id: string, { orAdministrator = false } = {}): Promise<Publication> {
    const publication = await this.#deps.known.read(id)
    if (publication?.user === caller.user) return publication
    if (publication === undefined || !orAdministrator || reachOf(caller) === undefined)
      throw new AtelierError('PUBLICATION_NOT_FOUND')
    caller.usesPower?.(publication.user)
    return publication
  }

  /** Returns whether a publication is among those of a user. Readers get none without a version or a schedule. */
  async isListed(publication: Publication, user: string): Promise<boolean> {
    if (publication.user === user || publication.offeredTo === user) return true
    if (publication.current === null && publication.schedule === null) return false
    return this.#deps.access.isReader(publication, user)
  }

  /** Reads a publication again, and returns it for the caller. Throws PUBLICATION_NOT_FOUND. */
  async read(caller: Caller, id: string): Promise<PublicationJson> {
    const publication = await this.#deps.known.read(id)
    const isListed = publication !== undefined && (await this.isListed(publication, caller.user))
    return this.json(
      caller,
      isListed ? publication : await this.own(caller, id, { orAdministrator: true }),
    )
  }

  async json(caller: Caller, publication: Publication): Promise<PublicationJson> {
    const { access, appSessions, publicUrl } = this.#deps
    return publicationJson(publication, {
      user: caller.user,
      isAdministrator: reachOf(caller) !== undefined,
      mayOpen: await access.isReader(publication, caller.user),
      closure: await access.closureOf(publication),
      session: appSessions.find(publication, publication.current),
      publicUrl: publicUrl(),
    })
  }
}
