import { IDE_TITLES, type IdeName, isBuiltIn } from '../../config/ide-names.ts'

/** A session, or an entry of the history, which knows only the name of its app. */
interface WithIde {
  readonly ide: IdeName
  readonly app?: { readonly title: string } | undefined
}

export function ideTitle({ ide, app }: WithIde): string {
  return app?.title ?? (isBuiltIn(ide) ? IDE_TITLES[ide] : ide)
}

/** Returns the name of a session, or else the title of its IDE. */
export function labelOf(session: WithIde & { readonly name: string | null }): string {
  return session.name ?? ideTitle(session)
}
