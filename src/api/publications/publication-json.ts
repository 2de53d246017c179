import { z } from 'zod'
import { FRAMEWORKS } from '../../ides/apps/published/published-run.ts'
import { isAwake } from '../../publications/apps/next-app-step.ts'
import {
  FORMS,
  type Problem,
  type Publication,
  publicationPath,
  type Version,
} from '../../publications/publication.ts'
import type { Session } from '../../sessions/session.ts'
import { isFinal } from '../../placement/session-state.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { textList, textOrNull, time } from '../response-fields.ts'

const CRASH_SHOWN_MS = 3 * 86_400_000

export const form = z
  .enum(FORMS)
  .describe(
    '`pages` is HTML, also a site or the record of a job. `file` is a PDF, a table or a picture.',
  )

export const versionResponse = z
  .object({
    id: z.string(),
    number: z.int().nullable().describe('Null until it has gone live.'),
    form,
    entry: z.string().describe('The file that readers see first, or that starts the app.'),
    hasCode: z.boolean().describe('True for a notebook with its code.'),
    bytes: z.number(),
    createdAt: time,
    ranAt: time.nullable().describe('When the job ended that it comes from.'),
    source: textOrNull.describe('The published path. Null for a job, and for readers.'),
    job: textOrNull.describe('The id of its job. Null for readers.'),
    app: z
      .object({
        framework: z.enum(FRAMEWORKS),
        command: textOrNull,
        live: textList,
        secrets: textList.describe('Their names.'),
      })
      .optional()
      .describe('How an app runs. Missing for readers.'),
  })
  .meta({ id: 'PublicationVersion', description: 'A copy of what was published.' })

const problem = z
  .object({
    message: z.string(),
    log: textOrNull.describe("The last lines of the app's output. Only for the owner."),
    at: time,
  })
  .nullable()

export const publicationResponse = z
  .object({
    id: z.string(),
    name: z.string(),
    owner: z.string(),
    url: z.string().describe('Its lasting address: `/p/<id>/`.'),
    link: textOrNull.describe('The whole address, if the site has a public URL.'),
    current: versionResponse
      .nullable()
      .describe('What readers get; null before the first version.'),
    closed: textOrNull.describe('Why it is closed; null if it is open.'),
    mayOpen: z.boolean().describe('True if you are its owner or a reader.'),
    offeredTo: textOrNull.describe('The user who may take it over. Null for other readers.'),
    offer: z
      .object({ readers: textList, hasSchedule: z.boolean() })
      .optional()
      .describe('Only for the user who may take it over.'),
    managed: z
      .object({
        readers: textList,
        visits: z.int().describe('All that a reader opens within an hour is one visit.'),
        schedule: textOrNull.describe('The schedule whose results become its versions.'),
        next: versionResponse
          .nullable()
          .describe('The version of an app that takes over once it answers.'),
        problem: problem.describe('Why the last version has not gone live.'),
        crash: problem.describe(
          'The last failure of the current version of an app, within three days.',
        ),
        session: textOrNull.describe('The session of an app, which has its log.'),
        state: z.enum(['awake', 'starting', 'asleep']).nullable().describe('Null for documents.'),
        isClosedByAdministrator: z.boolean(),
      })
      .optional()
      .describe('Only for its owner and administrators.'),
  })
  .meta({ id: 'Publication', description: 'A document or an app at a lasting address.' })

export const publicationListResponse = z.object({
  items: z.array(publicationResponse),
  mayPublish: z.enum(['nothing', 'documents', 'all']),
  usedBytes: z.number().describe('What all versions of your publications take.'),
  limitBytes: z.number(),
})

export type PublicationListJson = DeepReadonly<z.input<typeof publicationListResponse>>
export type PublicationJson = DeepReadonly<z.input<typeof publicationResponse>>
export type VersionJson = DeepReadonly<z.input<typeof versionResponse>>

/** The user who looks at a publication, and what is known about it beside its row. */
export interface View {
  readonly user: string
  readonly isAdministrator: boolean
  readonly mayOpen: boolean
  readonly closure: string | undefined
  readonly session: Session | undefined
  readonly publicUrl: string | undefined
}

export function publicationJson(publication: Publication, view: View): PublicationJson {
  const { id, name, user: owner, current, next, offeredTo, readers, visits, schedule } = publication
  const { user, isAdministrator, mayOpen, closure, session, publicUrl } = view
  const { crash } = publication
  const isOwner = owner === user
  const manages = isOwner || isAdministrator
  const seesDetails = manages || offeredTo === user
  const problemJson = (found: Problem | null) =>
    found && { message: found.message, at: found.at, log: isOwner ? found.log : null }
  const managed = {
    readers,
    visits,
    schedule,
    next: next && versionJson(next, true),
    problem: problemJson(publication.problem),
    crash: problemJson(crash && Date.now() - Date.parse(crash.at) < CRASH_SHOWN_MS ? crash : null),
    session: session?.id ?? null,
    state: current?.form === 'app' ? stateOf(session) : null,
    isClosedByAdministrator: publication.closedReason !== null,
  }
  return {
    id,
    name,
    owner,
    url: publicationPath(id),
    link: publicUrl === undefined ? null : new URL(publicationPath(id), publicUrl).href,
    current: current && versionJson(current, seesDetails),
    closed: closure ?? null,
    mayOpen,
    offeredTo: seesDetails ? offeredTo : null,
    ...(offeredTo === user && { offer: { readers, hasSchedule: schedule !== null } }),
    ...(manages && { managed }),
  }
}

export function versionJson(version: Version, seesDetails: boolean): VersionJson {
  const { id, number, entry, hasCode = false, bytes, createdAt, source, job, app } = version
  const { framework = 'command', command = null, live = [], secrets = [] } = app ?? {}
  return {
    id,
    number,
    form: version.form,
    entry,
    hasCode,
    bytes,
    createdAt,
    ranAt: job?.endedAt ?? null,
    source: seesDetails ? source : null,
    job: seesDetails ? (job?.id ?? null) : null,
    ...(seesDetails && app && { app: { framework, command, live, secrets } }),
  }
}

function stateOf(session: Session | undefined): 'awake' | 'starting' | 'asleep' {
  if (session === undefined || isFinal(session.state)) return 'asleep'
  return isAwake(session) ? 'awake' : session.state === 'Starting' ? 'starting' : 'asleep'
}
