import { z } from 'zod'
import type { UserAccess } from '../../auth/users/user-access.ts'
import { AtelierError } from '../../errors.ts'
import type { KnownPublications } from '../../publications/known-publications.ts'
import type { PublicationStore } from '../../publications/publication-store.ts'
import type { Publication } from '../../publications/publication.ts'
import type { Api } from '../api.ts'
import { requireAdministrator } from '../others.ts'
import { lineOfText, queryFlag } from '../request-fields.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'
import { checkReaders } from './check-readers.ts'
import {
  publicationListResponse,
  publicationResponse,
  versionJson,
  versionResponse,
} from './publication-json.ts'
import { publicationName, readerList } from './publish-bodies.ts'
import { publishedResponse, type PublishingDeps } from './published.ts'

export interface PublicationDeps extends PublishingDeps {
  readonly known: Pick<KnownPublications, 'all' | 'read'>
  readonly store: Pick<PublicationStore, 'change' | 'accept' | 'remove' | 'versions' | 'usedBytes'>
  readonly accounts: Pick<UserAccess, 'judge'>
}

const one = { params: { id: z.string() }, errors: ['PUBLICATION_NOT_FOUND'] } as const
const shown = { 200: { description: 'The publication.', body: publicationResponse } } as const

const listPublications = {
  id: 'listPublications',
  method: 'get',
  path: '/publications',
  summary: 'List what you have published, may open, or may take over',
  forReaders: true,
  query: { all: queryFlag('For administrators: the publications of all users.') },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: {
    200: {
      description: 'The complete list, sorted by name.',
      body: publicationListResponse,
    },
  },
} as const

const getPublication = {
  ...one,
  id: 'getPublication',
  method: 'get',
  path: '/publications/{id}',
  summary: 'Get a publication',
  forReaders: true,
  responses: shown,
} as const

const changePublication = {
  ...one,
  id: 'changePublication',
  method: 'patch',
  path: '/publications/{id}',
  summary: 'Change the name or the readers of a publication',
  description: 'Its address stays. Open connections of removed readers end at once.',
  fromSessions: true,
  body: z
    .strictObject({
      name: publicationName.optional(),
      readers: readerList.optional(),
      seenReaders: readerList
        .optional()
        .describe(
          'The readers that you have seen. If they have changed since, the answer is STATE_CHANGED.',
        ),
      schedule: z.null().optional().describe('Null ends the publishing of its schedule.'),
    })
    .meta({ id: 'ChangePublication' }),
  errors: [
    ...one.errors,
    'PUBLICATION_EXISTS',
    'SHARING_NOT_ALLOWED',
    'PUBLISHING_NOT_ALLOWED',
    'STATE_CHANGED',
  ],
  responses: { 200: publishedResponse },
} as const

const removePublication = {
  ...one,
  id: 'removePublication',
  method: 'delete',
  path: '/publications/{id}',
  summary: 'Remove a publication with all its versions',
  description: 'Its address is never used again. Administrators can remove any.',
  fromSessions: true,
  responses: { 204: { description: 'It is removed.' } },
} as const

const listVersions = {
  ...one,
  id: 'listPublicationVersions',
  method: 'get',
  path: '/publications/{id}/versions',
  summary: 'List the kept versions of your publication',
  responses: {
    200: { description: 'Newest first.', body: z.object({ items: z.array(versionResponse) }) },
  },
} as const

const chooseVersion = {
  ...one,
  id: 'choosePublicationVersion',
  method: 'put',
  path: '/publications/{id}/current',
  summary: 'Go back to an earlier version',
  description: 'The present readers get it. An app takes over once it answers.',
  fromSessions: true,
  body: z.strictObject({ number: z.int().positive() }),
  errors: [...one.errors, 'NOT_FOUND', 'PUBLISHING_NOT_ALLOWED', 'STATE_CHANGED'],
  responses: { 200: publishedResponse },
} as const

const offerPublication = {
  ...one,
  id: 'offerPublication',
  method: 'put',
  path: '/publications/{id}/offer',
  summary: 'Offer a publication to a colleague',
  description: 'For its owner and administrators. It passes only when the colleague accepts it.',
  fromSessions: true,
  body: z.strictObject({
    user: lineOfText(256)
      .min(1)
      .nullable()
      .describe('Null withdraws the offer. The colleague declines it in this way too.'),
  }),
  responses: { 204: { description: 'The offer is stored.' } },
} as const

const acceptPublication = {
  ...one,
  id: 'acceptPublication',
  method: 'post',
  path: '/publications/{id}/accept',
  summary: 'Take over a publication that is offered to you',
  description:
    'It keeps its address and its readers. An app then runs as your account, with your secrets.',
  fromSessions: true,
  needsTerms: true,
  body: z
    .strictObject({
      name: publicationName.optional().describe('Default: its present name.'),
      withSecrets: z
        .boolean()
        .optional()
        .describe('Must be true for an app that names secrets, because it then gets yours.'),
      version: z
        .string()
        .optional()
        .describe(
          'The id of the version that you have seen. If it has changed, the answer is STATE_CHANGED.',
        ),
    })
    .optional(),
  errors: [
    ...one.errors,
    'PUBLICATION_EXISTS',
    'PUBLISHING_NOT_ALLOWED',
    'LIMIT_REACHED',
    'STATE_CHANGED',
  ],
  responses: shown,
} as const

const closePublication = {
  ...one,
  id: 'closePublication',
  method: 'put',
  path: '/publications/{id}/closure',
  summary: 'Close a publication for everybody',
  administrators: true,
  body: z.strictObject({
    reason: lineOfText(300).default('').describe('Its owner and its readers see it.'),
  }),
  responses: shown,
} as const

const openPublication = {
  ...one,
  id: 'openPublication',
  method: 'delete',
  path: closePublication.path,
  summary: 'Open a closed publication again',
  administrators: true,
  responses: shown,
} as const

/** Routes to list and manage publications. */
export function publicationRoutes(api: Api, deps: PublicationDeps): void {
  const { known, store, views, publisher } = deps
  const change = async (
    request: SignedIn,
    { id, user }: Publication,
    changes: Parameters<typeof store.change>[1],
  ) => {
    await store.change({ id, user, origin: request.origin }, changes)
    const { name, readers, offeredTo, closedReason, schedule } = changes
    request.record?.({
      action: 'publication.changed',
      user,
      details: {
        publication: id,
        name,
        with: readers,
        to: offeredTo,
        reason: closedReason,
        schedule,
      },
    })
    await known.read(id)
  }

  api.add('read', listPublications, async (request) => {
    const { user, onlyReads } = request
    const isAll = request.query.all === 'true'
    if (isAll) requireAdministrator(request)
    const items = []
    for (const publication of known.all().toSorted((a, b) => a.name.localeCompare(b.name)))
      if (isAll || (await views.isListed(publication, user)))
        items.push(await views.json(request, publication))
    const rights = onlyReads
      ? ({ mayPublish: 'nothing', limitBytes: 0 } as const)
      : await publisher.rightsOf(user)
    const hasOwn = items.some(({ owner }) => owner === user)
    return {
      status: 200,
      body: { items, ...rights, usedBytes: hasOwn ? await store.usedBytes(user) : 0 },
    }
  })

  api.add('read', getPublication, async (request) => ({
    status: 200,
    body: await views.read(request, request.params.id),
  }))

  api.add('files', changePublication, async (request) => {
    const { name, readers: given, seenReaders, schedule } = request.body
    const publication = await views.own(request, request.params.id)
    const { id, readers: earlier, current, next } = publication
    if (seenReaders !== undefined && seenReaders.toSorted().join() !== earlier.toSorted().join())
      throw new AtelierError(
        'STATE_CHANGED',
        'The readers have changed since you saw them. Check them and try again.',
      )
    const added = given?.filter((reader) => !earlier.includes(reader)) ?? []
    if (added.length > 0) await publisher.requireRight(request.user, 'file')
    const isApp = added.length > 0 && (next ?? current)?.form === 'app'
    const checked = given && (await checkReaders(deps, given, { earlier, isApp }))
    await change(request, publication, { name, readers: checked?.readers, schedule })
    const body = {
      publication: await views.read(request, id),
      version: null,
      warnings: checked?.warnings ?? [],
    }
    return { status: 200, body }
  })

  api.add('files', removePublication, async (request) => {
    const { id, user } = await views.own(request, request.params.id, { orAdministrator: true })
    await store.remove({ id, user, origin: request.origin })
    request.record?.({ action: 'publication.removed', user, details: { publication: id } })
    await known.read(id)
    return { status: 204 }
  })

  api.add('read', listVersions, async (request) => {
    const { id } = await views.own(request, request.params.id)
    return {
      status: 200,
      body: { items: (await store.versions(id)).map((version) => versionJson(version, true)) },
    }
  })

  api.add('files', chooseVersion, async (request) => {
    const { number } = request.body
    const publication = await views.own(request, request.params.id)
    const { id, user } = publication
    const version = await publisher.goBack(publication, number, request.origin)
    request.record?.({
      action: 'publication.changed',
      user,
      details: { publication: id, version: number },
    })
    return {
      status: 200,
      body: { publication: await views.read(request, id), version, warnings: [] },
    }
  })

  api.add('files', offerPublication, async (request) => {
    const { params, body } = request
    const offered = await known.read(params.id)
    const declines = offered?.offeredTo === request.user && body.user === null
    const publication = declines
      ? offered
      : await views.own(request, params.id, { orAdministrator: true })
    const offeredTo = body.user && (await deps.nameOf(body.user))
    const standing = offeredTo === null ? undefined : await deps.accounts.judge(offeredTo)
    if (standing?.admitted === false || offeredTo === publication.user) {
      const why = standing?.admitted === false ? standing.why : 'That is its owner.'
      throw new AtelierError('BAD_REQUEST', `user: ${offeredTo} cannot take it over. ${why}`)
    }
    await change(request, publication, { offeredTo })
    return { status: 204 }
  })

  api.add('files', acceptPublication, async (request) => {
    const { user, origin, params, body } = request
    const publication = await known.read(params.id)
    if (publication?.offeredTo !== user) throw new AtelierError('PUBLICATION_NOT_FOUND')
    const { id, current } = publication
    const { name = publication.name, version = current?.id } = body ?? {}
    if (version !== current?.id)
      throw new AtelierError(
        'STATE_CHANGED',
        'It has another version than you saw. Check it and try again.',
      )
    const secrets = current?.app?.secrets.join(', ')
    if (secrets && body?.withSecrets !== true)
      throw new AtelierError(
        'BAD_REQUEST',
        `The app would get your secrets ${secrets}. To agree, set withSecrets (--with-secrets).`,
      )
    const limit = await publisher.requireRight(user, current?.form ?? 'file')
    await store.accept({ id, user, name, origin, version: version ?? null }, limit)
    const details = { publication: id, with: [publication.user] }
    request.record?.({ action: 'publication.passed', user, details })
    return { status: 200, body: await views.read(request, id) }
  })

  const setClosure = async (request: SignedIn, id: string, closedReason: string | null) => {
    await change(request, await views.own(request, id, { orAdministrator: true }), { closedReason })
    return { status: 200, body: await views.read(request, id) } as const
  }
  api.add('admin', closePublication, (request) =>
    setClosure(request, request.params.id, request.body.reason),
  )
  api.add('admin', openPublication, (request) => setClosure(request, request.params.id, null))
}
