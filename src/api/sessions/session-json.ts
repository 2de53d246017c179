import { z } from 'zod'
import { isOpen } from '../../sessions/external/next-external-step.ts'
import { BUSY_SIGNS, keptActive } from '../../sessions/idle/busy-cause.ts'
import { MEMORY_CAUSES } from '../../launcher/service/job.ts'
import type { Deadline } from '../../nodes/cluster-node.ts'
import type { Maintenance } from '../../nodes/maintenance/maintenance.ts'
import { keptSentence, resumedSentence, willResume } from '../../sessions/maintenance-stops.ts'
import { publicationPath } from '../../publications/publication.ts'
import type { Precondition } from '../../sessions/sessions.ts'
import type { SessionReport } from '../../sessions/session-reports.ts'
import { type Session, SESSION_DESIRES } from '../../sessions/session.ts'
import { isFinal, SESSION_STATES } from '../../placement/session-state.ts'
import {
  numberOrNull,
  optionalText,
  textList,
  textOrNull,
  time,
  trueOrMissing,
} from '../response-fields.ts'
import { ideName } from './ide-name.ts'
import { titleOfApp } from '../../ides/apps/chosen-app.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { resourceOptions } from '../../placement/resource-options.ts'
import { lineOfText } from '../request-fields.ts'
import { type ClusterOutlook, NO_OUTLOOK, type Outlook, outlookFields } from './cluster-outlook.ts'
import { usedProgramResponse } from './versions.ts'

/** Session fields that change without a new version. */
const times = {
  lastUsedAt: time,
  stopsAt: time
    .nullable()
    .describe('When the session will be stopped if it stays idle; null if never.'),
  stopsFor: z
    .enum(['idle', 'age'])
    .nullable()
    .describe('Why it will be stopped: idle, or too old.'),
}

export const deadlineResponse = z.object({
  at: time.describe('When the sessions and jobs on the node are stopped.'),
  reason: textOrNull.describe('What the administrator has said about it.'),
})

export function deadlineJson({ at, reason }: Deadline) {
  return { at: at.toISOString(), reason }
}

export const keptActiveResponse = z
  .object({
    sign: z
      .enum(BUSY_SIGNS)
      .describe(
        '`terminal` is a program of the user, also one in the background. `ide` is a busy kernel or R.',
      ),
    programs: textList.describe('The names of these programs, if they are known.'),
    since: time,
  })
  .describe('Set while work keeps a session active without its user.')

/** A session as its owner sees it. */
export const sessionResponse = z
  .object({
    id: z.string(),
    user: z.string().describe('The owner.'),
    run: z.int().optional().describe('Increases each time the session is started again.'),
    name: textOrNull.describe('The name that the owner gave it.'),
    ide: ideName,
    app: z
      .object({ title: z.string(), fields: z.record(z.string(), z.string()) })
      .optional()
      .describe(
        'For an app of the site: its title and the values of its fields when the run began.',
      ),
    publication: optionalText.describe('The id of the publication whose app it runs.'),
    python: textOrNull.describe('The id of the chosen Python; null for the default.'),
    r: textOrNull.describe('The id of the chosen R; null for the default.'),
    programs: z
      .array(usedProgramResponse)
      .optional()
      .describe(
        'The Python and R of its terminals, and of notebooks outside of projects. Missing until it has become ready.',
      ),
    profile: textOrNull.describe('The resource profile it was started with; null if none.'),
    folder: textOrNull.describe('The folder that the IDE opens; null for the home directory.'),
    cluster: textOrNull.describe('The Launcher cluster; null for the default one.'),
    options: resourceOptions.nullable(),
    ...outlookFields,
    limits: z
      .object({
        cpus: numberOrNull.describe('Number of processors.'),
        memoryBytes: numberOrNull,
      })
      .describe('Resource limits; null means unlimited.'),
    url: z
      .string()
      .describe('The URL of the IDE: `/s/<id>/`. For a published app, its lasting address.'),
    state: z.enum(SESSION_STATES).describe('Stopped and Failed are final.'),
    desired: z.enum(SESSION_DESIRES).describe('The state that the owner requested.'),
    reason: textOrNull.describe('Why it is in this state, as a sentence.'),
    exposed: trueOrMissing.describe(
      'Set if other accounts of its host can use its app. `reason` has the warning.',
    ),
    suspended: trueOrMissing.describe('Set while its Launcher cluster has suspended it.'),
    maintenance: deadlineResponse
      .extend({
        keeps: z.string().describe('What the stop keeps and what not, in sentences.'),
        canMove: z.boolean().describe('True if another node would take the session now.'),
      })
      .optional()
      .describe('Set while it runs on a server whose maintenance is announced.'),
    willResume: trueOrMissing.describe(
      'Set while it is stopping or stopped, and will start again automatically.',
    ),
    resumed: optionalText.describe(
      'If it runs again after a maintenance or the failure of its server: what was lost, in sentences.',
    ),
    keptActive: keptActiveResponse.optional(),
    outOfMemory: z
      .object({
        cause: z.enum(MEMORY_CAUSES).describe('Which memory was full.'),
        count: z
          .int()
          .optional()
          .describe('The number of killed programs, while the session runs.'),
      })
      .optional()
      .describe('Set if the system is known to have killed a program of its current run.'),
    logTail: textOrNull.describe("The last lines of the IDE's output, if it has failed."),
    createdAt: time,
    startedAt: time.describe(
      'When its current run was requested: at `createdAt` or its last restart.',
    ),
    stateAt: time.describe('When the current state began.'),
    ...times,
    keepUntil: time.nullable().describe('Until when the owner wants to keep it.'),
    keepUntilAtMost: time.describe('The latest time that can be set for `keepUntil`.'),
    node: z.string().describe('The name of the node that holds it.'),
    reachable: z
      .boolean()
      .describe(
        'False while its node does not respond. The session then becomes reachable again, or Lost.',
      ),
    cpuPercent: numberOrNull.describe('Percent of one processor; null if unknown.'),
    memoryBytes: numberOrNull.describe('Null if unknown.'),
    version: z
      .int()
      .describe(
        'Increases with every change of the session, except changes of times and resource use.',
      ),
  })
  .meta({ id: 'Session', description: 'One running IDE of one user.' })

/** `sessionResponse` as a type. It leaves out internal fields: epoch, job and location. */
export type SessionJson = DeepReadonly<z.input<typeof sessionResponse>>

/** Values in memory that the API adds to the stored session. */
export interface SessionExtras {
  /** Returns the latest report from the node that holds the session. */
  report(session: Session): SessionReport
  /** Returns the latest time until which a session can be kept. */
  keepUntilAtMost(): Date
  /** False while the node that holds the session does not respond. */
  isReachable(session: Session): boolean
  /** Knows why sessions in other Launcher clusters wait, and when they end. */
  readonly outlook?: ClusterOutlook
  readonly maintenance?: Pick<Maintenance, 'ofSession' | 'canMove'>
}

export function sessionJson(session: Session, extras: SessionExtras): SessionJson {
  const report = extras.report(session)
  const publication = session.app?.publication?.id
  const granted = extras.outlook?.limitsOf(session)
  return {
    id: session.id,
    user: session.user,
    run: session.epoch,
    name: session.name,
    ide: session.ide,
    ...(session.app && { app: { title: titleOfApp(session.app), fields: session.app.values } }),
    ...(publication && { publication }),
    python: session.python,
    r: session.r,
    ...(session.programs != null && session.state !== 'Starting' && { programs: session.programs }),
    profile: session.profile,
    folder: session.folder,
    cluster: session.cluster,
    options: session.options,
    ...outlookOf(session, extras.outlook),
    ...(session.clusterJobId !== undefined && { clusterJobId: session.clusterJobId }),
    limits: {
      cpus: session.limits?.cpus ?? granted?.cpus ?? null,
      memoryBytes: session.limits?.memoryBytes ?? granted?.memoryBytes ?? null,
    },
    url: publication ? publicationPath(publication) : `/s/${session.id}/`,
    state: session.state,
    desired: session.desired,
    reason: session.reason,
    ...(isOpen(session) && session.reasonCode === 'suspended' && { suspended: true }),
    ...(isOpen(session) && session.reasonCode === 'exposed' && { exposed: true }),
    ...maintenanceJson(session, extras),
    ...(willResume(session) && { willResume: true }),
    ...(isOpen(session) && session.isResumed && { resumed: resumedSentence(session) }),
    ...causesJson(session, report),
    logTail: session.logTail,
    createdAt: session.createdAt.toISOString(),
    startedAt: session.startedAt.toISOString(),
    stateAt: session.stateAt.toISOString(),
    ...reportJson(report),
    keepUntil: session.keepUntil?.toISOString() ?? null,
    keepUntilAtMost: extras.keepUntilAtMost().toISOString(),
    node: session.node,
    reachable: isFinal(session.state) || extras.isReachable(session),
    version: session.version,
  }
}

function causesJson(
  session: Session,
  { lastUsedAt, memoryKills }: SessionReport,
): Pick<SessionJson, 'keptActive' | 'outOfMemory'> {
  if (session.reasonCode === 'memory-limit') return { outOfMemory: { cause: 'limit' } }
  if (!isOpen(session)) return {}
  const active = keptActive({ ...session, lastUsedAt: new Date(lastUsedAt) })
  return { ...(active && { keptActive: active }), ...(memoryKills && { outOfMemory: memoryKills }) }
}

/** Returns the field `maintenance` of a session, which changes without a new version. */
export function maintenanceJson(
  session: Session,
  { maintenance }: SessionExtras,
): Pick<SessionJson, 'maintenance'> {
  const deadline = maintenance?.ofSession(session)
  if (!maintenance || !deadline || session.desired !== 'running' || isFinal(session.state))
    return {}
  const canMove = session.state !== 'Lost' && maintenance.canMove(session)
  return { maintenance: { ...deadlineJson(deadline), keeps: keptSentence(session), canMove } }
}

function outlookOf(session: Session, known: ClusterOutlook | undefined): Outlook {
  const { location, state, cluster } = session
  // The node itself starts the sessions of the default cluster, at once.
  const hasOutlook = cluster !== null && !isFinal(state)
  const { host, ...rest } = (hasOutlook ? known?.of(session) : undefined) ?? NO_OUTLOOK
  return { ...rest, host: host ?? (location?.kind === 'address' ? location.host : null) }
}

/**
 * Converts the fields that change without a new version: resource use, and when and why the session
 * will be stopped.
 */
export function reportJson({ cpuPercent, memoryBytes, ...report }: Omit<SessionReport, 'id'>) {
  return {
    cpuPercent,
    memoryBytes,
    lastUsedAt: new Date(report.lastUsedAt).toISOString(),
    stopsAt: report.stopsAt === null ? null : new Date(report.stopsAt).toISOString(),
    stopsFor: report.stopsFor,
  }
}

const name = lineOfText(100)
  .transform((text) => (text === '' ? null : text))
  .nullable()
  .describe('A name of your choice.')

/** A name of up to `most` characters that a request may leave to the server. */
const choice = (most: number) => z.string().min(1).max(most).nullable().default(null)

const versionOf = (language: string) =>
  choice(1000).describe(`The id of a ${language} version from /versions; null for the default.`)

/** The Launcher cluster of a request. */
const clusterName = choice(100).describe(
  'The Launcher cluster, one of /session-choices; null for the default one.',
)

export const startBody = z
  .strictObject({
    ide: ideName,
    fields: z
      .record(z.string().max(31), z.union([z.string(), z.number().transform(String)]))
      .default({})
      .describe('The values for the fields of an app, by name. A missing field gets its default.'),
    name: name.default(null),
    python: versionOf('Python').describe(
      'The id of a Python version from /versions; null for the environment of the folder, else your own. A folder other than the home directory remembers your choice for its next sessions, until you choose `default`.',
    ),
    r: versionOf('R'),
    profile: choice(100).describe('The name of a resource profile; null for the default.'),
    cluster: clusterName,
    options: resourceOptions.nullable().default(null),
    folder: z
      .string()
      .max(4096)
      .regex(/^\/[^\p{Cc}\p{Cs}]*$/u, 'must be an absolute path')
      .nullable()
      .default(null)
      .describe('Absolute path of the folder that the IDE opens; null for your home directory.'),
    node: choice(255).describe(
      'For administrators: the node to start it on, even if that node is draining; null for automatic placement.',
    ),
  })
  .meta({ id: 'StartSession', description: 'The request for a new session.' })

/** The settings of a new session. Missing settings have their defaults. */
export type StartJson = z.input<typeof startBody>

export const renameBody = z
  .strictObject({
    name,
    version: z
      .int()
      .positive()
      .optional()
      .describe(
        'Rename the session only if it has this version. If-Match does the same, with a different error code.',
      ),
  })
  .meta({ id: 'RenameSession', description: 'The fields of a session to change.' })

// A proxy that compresses responses may have weakened the tag; it still means the same version.
const TAG = String.raw`(?:W\/)?"[\x21\x23-\x7e]{0,40}"`
const TAGS = new RegExp(String.raw`^(?:\*|${TAG}(?:\s*,\s*${TAG})*)$`)

/** Schema of the headers If-Match and If-None-Match (RFC 9110, 13.1). */
export const etagsHeader = z
  .string()
  .max(1000)
  .regex(TAGS, 'must be * or versions in quotes, such as "7"')

export function etagOf({ version }: { readonly version: number }): string {
  return `"${version}"`
}

/** True if the header contains this version. */
export function namesVersion(header: string, version: number): boolean {
  const tags = header.split(',').map((tag) => tag.trim().replace(/^W\//, ''))
  return header === '*' || tags.includes(etagOf({ version }))
}

/** Converts If-Match to a precondition for a session; undefined without the header. */
export function parsePrecondition(ifMatch: string | undefined): Precondition | undefined {
  return ifMatch === undefined ? undefined : ({ version }) => namesVersion(ifMatch, version)
}
