import { posix } from 'node:path'
import type { Context } from 'koa'
import { z } from 'zod'
import type { Clients } from '../../auth/clients.ts'
import type { Secrets } from '../../credentials/secrets/secrets.ts'
import { AtelierError } from '../../errors.ts'
import type { PackHead } from '../../files/protocol.ts'
import { FRAMEWORKS } from '../../ides/apps/published/published-run.ts'
import { appHostOf } from '../../publications/apps/app-host.ts'
import { nameOfPath } from '../../publications/names.ts'
import type { AppSettings, Content, Publication, Version } from '../../publications/publication.ts'
import { sizeOf } from '../../publications/version-files.ts'
import type { SessionCache } from '../../sessions/session-cache.ts'
import { ownAddress } from '../../sessions/web-apps/app-address.ts'
import type { Api } from '../api.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import type { FileServers } from '../files/file-servers.ts'
import { textList, textOrNull } from '../response-fields.ts'
import { ownCommand } from '../../system/own-command.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'
import { withPack } from './bundles.ts'
import { choosePrograms, chooseTarget, refuseUnclearChoices } from './choose-target.ts'
import { PUBLISH_ERRORS, published, publishedResponse, type PublishingDeps } from './published.ts'
import { form, publicationResponse } from './publication-json.ts'
import { pathBody, type PathRequest } from './publish-bodies.ts'

const SHOWN_FILES = 200
const APP_FIELDS = ['secrets', 'python', 'r', 'profile', 'cluster', 'options'] as const

export interface PublishDeps extends PublishingDeps, Pick<Clients, 'clientOf'> {
  readonly fileServers: Pick<FileServers, 'open' | 'request'>
  readonly secrets: Pick<Secrets, 'list'>
  readonly sessionCache: Pick<SessionCache, 'get'>
  readonly versions: (id: string) => Promise<readonly Version[]>
  readonly appDomain: () => string | undefined
  /** True if the site has a public address. A request from its server then says nothing about the names of apps. */
  readonly isShared: boolean
}

const previewResponse = z
  .object({
    name: z.string(),
    existing: publicationResponse
      .nullable()
      .describe('The publication that would get a new version.'),
    form,
    framework: z.enum(FRAMEWORKS).nullable(),
    folder: z.string().describe('The folder to which the paths are relative.'),
    fileCount: z.int(),
    bytes: z.number(),
    files: textList.describe(`The first ${SHOWN_FILES} paths that would be copied.`),
    live: textList.describe('The paths that an app would use in the project.'),
    warnings: textList,
    conflict: textOrNull.describe('Why the request needs a name.'),
  })
  .meta({ id: 'PublishPreview', description: 'What a request would publish.' })

export type PreviewJson = DeepReadonly<z.input<typeof previewResponse>>

const shared = {
  method: 'post',
  fromSessions: true,
  body: pathBody,
  errors: [...PUBLISH_ERRORS, 'APP_ADDRESS_MISSING', 'FOLDER_NOT_FOUND'],
} as const

const previewPublication = {
  ...shared,
  id: 'previewPublication',
  path: '/publications/preview',
  summary: 'Show what a request would publish',
  responses: { 200: { description: 'The preview.', body: previewResponse } },
} as const

const publishPath = {
  ...shared,
  id: 'publishPath',
  path: '/publications',
  summary: 'Publish a document or an app',
  description:
    'A document is live at once. An app is `managed.next` until it answers. If it fails, `managed.problem` says why.',
  needsTerms: true,
  responses: { 201: publishedResponse },
} as const

/** Routes that publish a file or folder. */
export function publishRoutes(api: Api, deps: PublishDeps): void {
  const { publisher, fileServers, views } = deps

  api.add('files', previewPublication, async (request) => {
    const { user, body } = request
    await publisher.requireRight(user, 'file')
    const path = normalized(body.path)
    const {
      name,
      existing,
      conflict = null,
    } = await findTarget(deps, user, body).catch(asConflict(path))
    const query = { user, ...toQuery(body, existing), isPreview: true }
    const head = await withPack(fileServers, query, async (found) => found)
    await toContent(deps, request, head, existing)
    const copied = head.files.filter(({ target }) => target === undefined)
    const preview = {
      name,
      existing: existing ? await views.json(request, existing) : null,
      form: head.form,
      framework: head.framework ?? null,
      folder: head.folder,
      fileCount: copied.length,
      bytes: sizeOf(copied),
      files: copied.slice(0, SHOWN_FILES).map((file) => file.path),
      live: head.live,
      warnings: warningsOf(head),
      conflict,
    }
    return { status: 200, body: preview }
  })

  api.add('files', publishPath, async (request) => {
    const { user, body } = request
    await publisher.requireRight(user, 'file')
    const target = await findTarget(deps, user, body)
    const { current = null, id = '' } = target.existing ?? {}
    if (current !== null) refuseUnclearChoices(body, current, await deps.versions(id))
    return withPack(
      fileServers,
      { user, ...toQuery(body, target.existing) },
      async (head, bytes) => {
        const content = await toContent(deps, request, head, target.existing)
        const bundle = { content, files: head.files, bytes }
        return published(
          deps,
          request,
          { ...target, readers: body.readers },
          bundle,
          warningsOf(head),
        )
      },
    )
  })
}

async function findTarget({ ownPublications }: PublishDeps, user: string, body: PathRequest) {
  const path = normalized(body.path)
  const target = chooseTarget(await ownPublications(user), body.name, {
    defaultName: nameOfPath(path),
    isSourceOf: (publication) => latestOf(publication)?.source === path,
  })
  return { ...target, conflict: undefined as string | undefined }
}

/** Lets a preview continue, so that its dialog can ask for a name. */
function asConflict(path: string) {
  return (error: unknown) => {
    if (!(error instanceof AtelierError && error.code === 'PUBLICATION_EXISTS')) throw error
    return { name: nameOfPath(path), existing: undefined, conflict: error.message }
  }
}

/** What was chosen for one source says nothing about another. */
function earlierChoices(body: PathRequest, existing: Publication | undefined): Content | undefined {
  const latest = existing && latestOf(existing)
  return latest?.source === normalized(body.path) ? latest : undefined
}

function toQuery(body: PathRequest, existing: Publication | undefined) {
  const earlier = earlierChoices(body, existing)
  const { showsCode = earlier?.hasCode ?? false, command } = body
  const app = body.framework === null ? undefined : earlier?.app
  const named = body.framework ?? (app?.isNamed ? app.framework : undefined)
  const framework = command === undefined ? named : 'command'
  const live = body.live ?? app?.live ?? []
  return { path: normalized(body.path), showsCode, framework, live }
}

async function toContent(
  deps: PublishDeps,
  request: SignedIn & { readonly body: PathRequest; readonly ctx: Context },
  head: PackHead,
  existing: Publication | undefined,
): Promise<Content> {
  const { body } = request
  const { form: found, entry } = head
  const plain = { form: found, entry, source: normalized(body.path) }
  if (found === 'app') return { ...plain, app: await toApp(deps, request, head, existing) }
  const unused = APP_FIELDS.find((field) => body[field] != null)
  if (unused !== undefined)
    throw new AtelierError(
      'BAD_REQUEST',
      `${unused}: Only an app has this, and ${entry} is a document.`,
    )
  return {
    ...plain,
    hasCode: (found === 'notebook' && toQuery(body, existing).showsCode) || undefined,
  }
}

async function toApp(
  deps: PublishDeps,
  { user, body, ctx, session: caller }: Parameters<typeof toContent>[1],
  { framework = 'command', folder, live }: PackHead,
  existing: Publication | undefined,
): Promise<AppSettings> {
  const earlier = earlierChoices(body, existing)?.app
  await deps.publisher.requireRight(user, 'app')
  const browser = { scheme: deps.clientOf(ctx.req).scheme, host: ctx.req.headers.host }
  const domain = deps.appDomain()
  if (
    domain === undefined &&
    (deps.isShared || ownAddress(appHostOf('app'), browser, domain) === undefined)
  ) {
    const message = `A published app needs a domain for apps, which this server lacks. An administrator adds one with: ${ownCommand('setup --app-domain apps.example.org')}`
    throw new AtelierError('APP_ADDRESS_MISSING', message)
  }
  const { secrets = earlier?.secrets ?? [] } = body
  const command = framework === 'command' ? (body.command ?? earlier?.command ?? null) : null
  if (framework === 'command' && command === null)
    throw new AtelierError('BAD_REQUEST', 'command: Name the command that starts the app.')
  const available = secrets.length === 0 ? [] : await deps.secrets.list(user)
  const missing = secrets.find((name) => !available.some((secret) => secret.name === name))
  if (missing !== undefined)
    throw new AtelierError(
      'BAD_REQUEST',
      `secrets: You have no secret ${missing}. Add it on the page Settings.`,
    )
  const session = deps.sessionCache.get(body.session ?? caller ?? '')
  const programs = choosePrograms(
    body,
    folder,
    earlier,
    session?.user === user ? session : undefined,
  )
  const isNamed = toQuery(body, existing).framework !== undefined
  return { framework, isNamed, command, folder, live, secrets, ...programs }
}

function warningsOf({ form: found, leftOut }: PackHead): readonly string[] {
  if (leftOut.length === 0) return []
  const advice =
    found === 'app'
      ? 'If the app needs them, name them as live.'
      : 'Readers get only what is in the published folder, and of a single page only what it loads.'
  return [`Not copied: ${leftOut.join(', ')}. ${advice}`]
}

function latestOf({ current, next }: Publication): Content | null {
  return next ?? current
}

function normalized(path: string): string {
  return posix.resolve(path)
}
