import { AtelierError } from '../../errors.ts'
import type { AppSettings, Publication, Version } from '../../publications/publication.ts'
import type { Session } from '../../sessions/session.ts'
import type { PathRequest } from './publish-bodies.ts'

/** What is published, for the choice of its publication. */
interface Source {
  /** The name of a new publication. */
  readonly defaultName: string
  readonly isSourceOf: (publication: Publication) => boolean
}

/**
 * Returns the name of the publication that a request means, and that publication if it exists. Only a name that the user
 * has given replaces something else, because its readers would see the new content. Throws PUBLICATION_EXISTS.
 */
export function chooseTarget(
  own: readonly Publication[],
  name: string | undefined,
  { defaultName, isSourceOf }: Source,
): { readonly name: string; readonly existing: Publication | undefined } {
  const named = own.find((publication) => publication.name === (name ?? defaultName))
  if (name !== undefined) return { name, existing: named }
  const same = own.filter(isSourceOf)
  if (same.length > 1) {
    const names = same.map((publication) => publication.name).join(', ')
    throw new AtelierError(
      'PUBLICATION_EXISTS',
      `You have published this as ${names}. Give one of these names.`,
    )
  }
  if (same[0] !== undefined) return { name: same[0].name, existing: same[0] }
  const isUnused = named?.current === null && named.next === null && named.schedule === null
  if (named === undefined || isUnused) return { name: defaultName, existing: named }
  throw new AtelierError(
    'PUBLICATION_EXISTS',
    `Your publication ${defaultName} shows something else. Give that name to replace it for its readers, or give another name.`,
  )
}

/** After a rollback, "as before" can mean two versions. Throws BAD_REQUEST if the request omits a choice in which they differ. */
export function refuseUnclearChoices(
  request: Pick<PathRequest, 'showsCode' | 'secrets' | 'live'>,
  current: Version,
  versions: readonly Version[],
): void {
  const newest = versions.find(({ number }) => number !== null) ?? current
  const choices = [
    ['showsCode', '--code or --no-code', ({ hasCode }: Version) => hasCode],
    ['secrets', '--secret or --no-secret', ({ app }: Version) => app?.secrets.join()],
    ['live', '--live or --no-live', ({ app }: Version) => app?.live.join()],
  ] as const
  const unclear = choices.filter(
    ([field, , read]) => request[field] === undefined && read(current) !== read(newest),
  )
  if (newest.form !== current.form || unclear.length === 0) return
  const names = unclear.map(([field, flags]) => `${field} (${flags})`).join(', ')
  const message = `You have gone back to version ${current.number}, whose choices differ from those of version ${newest.number}. Say what the new version gets: ${names}.`
  throw new AtelierError('BAD_REQUEST', message)
}

type Programs = Pick<AppSettings, 'python' | 'r' | 'profile' | 'cluster' | 'options'>

/** Returns with what an app runs: what the request says, else what the previous version had, else what the user's session has. */
export function choosePrograms(
  request: PathRequest,
  folder: string,
  earlier: AppSettings | undefined,
  session: Pick<Session, 'folder' | 'python' | 'r' | 'cluster' | 'options'> | undefined,
): Programs {
  const image = session?.options?.image
  const isInside = session !== undefined && `${folder}/`.startsWith(`${session.folder ?? ''}/`)
  const base: Programs = earlier ?? {
    python: isInside && session.python !== 'default' ? session.python : null,
    r: isInside ? session.r : null,
    profile: null,
    cluster: image == null ? null : (session?.cluster ?? null),
    options: image == null ? null : { image },
  }
  const {
    python = base.python,
    r = base.r,
    profile = base.profile,
    cluster = base.cluster,
  } = request
  const options =
    request.options === undefined
      ? base.options
      : request.options && { ...base.options, ...request.options }
  return { python, r, profile, cluster, options }
}
