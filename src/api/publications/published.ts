// The end that all ways to publish share.
import { z } from 'zod'
import { AtelierError } from '../../errors.ts'
import type { Publication } from '../../publications/publication.ts'
import type { Bundle, Publisher } from '../../publications/publisher.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { textList, textOrNull } from '../response-fields.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'
import { checkReaders, type ReaderDeps } from './check-readers.ts'
import { publicationResponse } from './publication-json.ts'
import type { PublicationViews } from './publication-views.ts'

export interface PublishingDeps extends ReaderDeps {
  readonly publisher: Publisher
  readonly views: PublicationViews
  /** Reads the publications of a user from the database. */
  readonly ownPublications: (user: string) => Promise<readonly Publication[]>
}

export const PUBLISH_ERRORS = [
  'PUBLISHING_NOT_ALLOWED',
  'SHARING_NOT_ALLOWED',
  'PUBLICATION_EXISTS',
  'PUBLICATION_NOT_FOUND',
  'LIMIT_REACHED',
  'STATE_CHANGED',
  'FILE_NOT_FOUND',
  'FILE_CLOSED',
  'LAUNCHER_UNAVAILABLE',
] as const

export const publishedResponse = {
  description: 'The publication.',
  body: z
    .object({
      publication: publicationResponse,
      version: textOrNull.describe('The id of the version that this request has added or chosen.'),
      warnings: textList,
    })
    .meta({ id: 'Published' }),
} as const

export type PublishedJson = DeepReadonly<z.input<typeof publishedResponse.body>>

export interface NamedTarget {
  readonly name: string
  readonly existing: Publication | undefined
  readonly readers: readonly string[] | undefined
}

/** Checks the readers, stores the bundle, records that, and returns the response. */
export async function published(
  deps: PublishingDeps,
  request: SignedIn,
  { name, existing, readers: given }: NamedTarget,
  bundle: Bundle,
  warnings: readonly string[] = [],
): Promise<{ readonly status: 201; readonly body: PublishedJson }> {
  const { user, origin } = request
  const { form, source, job } = bundle.content
  const earlier = existing?.readers ?? []
  const checked = await checkReaders(deps, given ?? earlier, { earlier, isApp: form === 'app' })
  const readers = given && checked.readers
  const result = await deps.publisher.publish({ user, name, origin, readers }, bundle)
  if (result === undefined) throw new AtelierError('STATE_CHANGED')
  const { publication, version } = result
  const details = {
    publication: publication.id,
    form,
    source,
    job: job?.id,
    with: checked.readers,
  }
  request.record?.({ action: 'publication.published', user, details })
  const json = await deps.views.json(request, publication)
  return {
    status: 201,
    body: { publication: json, version, warnings: [...warnings, ...checked.warnings] },
  }
}
