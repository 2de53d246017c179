import type { IncomingMessage } from 'node:http'
import type { AppCookie } from '../../auth/app-passes.ts'
import { comesFromUs } from '../../auth/clients.ts'
import type { Admission } from '../../auth/session-access.ts'
import type { SignIns } from '../../auth/sign-ins.ts'
import { AtelierError } from '../../errors.ts'
import type { Session } from '../../sessions/session.ts'
import type { KnownPublications } from '../known-publications.ts'
import type { PublicationAccess } from '../publication-access.ts'
import { publicationOfHost } from './app-host.ts'
import { visitorHeaders } from './visitor-headers.ts'

/** The access of a request to the session of a published app. */
export interface VisitorAdmission extends Admission {
  readonly visitorHeaders: Readonly<Record<string, string>>
}

interface VisitorAccessDeps {
  readonly access: Pick<PublicationAccess, 'require' | 'groupsOf' | 'follow'>
  readonly known: Pick<KnownPublications, 'read'>
  readonly signIns: Pick<SignIns, 'readerWith' | 'roleOf' | 'used' | 'follow' | 'renewed'>
  readonly cookie: Pick<AppCookie, 'open' | 'seal'>
  readonly sessions: { get(id: string): Promise<Session | undefined> }
  readonly isSecure: (request: IncomingMessage) => boolean
  readonly domain: () => string | undefined
}

/** Checks the requests to the own address of a published app. They must come from the app's pages, and from a reader. */
export class VisitorAccess {
  readonly #deps: VisitorAccessDeps

  constructor(deps: VisitorAccessDeps) {
    this.#deps = deps
  }

  /** Throws NOT_SIGNED_IN, PUBLICATION_NOT_FOUND and PUBLICATION_CLOSED. */
  async visit(request: IncomingMessage, kind: 'request' | 'upgrade') {
    const { access, signIns, cookie, isSecure, domain } = this.#deps
    const id = publicationOfHost(request.headers.host, domain())
    if (id === undefined || !comesFromUs(request, kind))
      throw new AtelierError('PUBLICATION_NOT_FOUND')
    const pass = cookie.open(request.headers, { publication: id }, isSecure(request))
    const reader = pass && (await signIns.readerWith(pass.signIn, request))
    if (pass === undefined || reader === undefined) throw new AtelierError('NOT_SIGNED_IN')
    return { publication: await access.require(id, reader.user), reader, pass }
  }

  /** Like `visit`, for a session, which must run the current version. */
  async admit(
    request: IncomingMessage,
    sessionId: string,
    kind: 'request' | 'upgrade',
  ): Promise<VisitorAdmission> {
    const { access, known, signIns, sessions, cookie, isSecure } = this.#deps
    const { publication, reader, pass } = await this.visit(request, kind)
    const { id, user } = publication
    const session = await sessions.get(sessionId)
    const version = session?.user === user ? session.app?.publication?.version : undefined
    // The node that has forwarded the request may know a newer version.
    const current =
      version === publication.current?.id ? publication.current : (await known.read(id))?.current
    const role = await signIns.roleOf(user)
    if (
      session === undefined ||
      version === undefined ||
      version !== current?.id ||
      role === undefined
    )
      throw new AtelierError('PUBLICATION_NOT_FOUND')
    return {
      session,
      visitorHeaders: visitorHeaders(reader.user, await access.groupsOf(publication, reader.user)),
      used: () => signIns.used(reader.signIn),
      follow(end) {
        const leaves = [
          signIns.follow(reader, end),
          signIns.follow({ user, role, signIn: undefined }, end),
          access.follow(publication, reader.user, end),
        ]
        return () => leaves.forEach((leave) => leave())
      },
      async renewal() {
        const signIn = signIns.renewed(reader.signIn)
        return signIn && cookie.seal({ publication: id }, { ...pass, signIn }, isSecure(request))
      },
    }
  }
}
