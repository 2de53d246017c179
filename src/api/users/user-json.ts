import { z } from 'zod'
import { ROLES } from '../../auth/account-access.ts'
import type { UserAdmission } from '../../auth/users/user-access.ts'
import {
  accessVersionOf,
  isFormerName,
  NO_ACCOUNT,
  OBSTACLES,
  type User,
} from '../../auth/users/user.ts'
import { optionalText, textOrNull, time } from '../response-fields.ts'
import type { DeepReadonly } from '../deep-readonly.ts'
import { tokenResponse } from '../sign-in/token-json.ts'

/** The query with which a client names the state of a user that it has seen. Nodes of release 0.5.0 ignore it. */
export const seenAccessQuery = {
  accessVersion: z
    .string()
    .max(30)
    .optional()
    .describe(
      'The `accessVersion` that you have seen. If the user has another one, nothing changes.',
    ),
}

export const userResponse = z
  .object({
    name: z.string(),
    access: z
      .enum(['admitted', 'reader', ...OBSTACLES, 'refused', 'former', 'unknown'])
      .describe(
        'reader: the user can only open publications. other-account: the name now has another uid. denied: the identity provider refuses the user. expired: it has not confirmed the user for too long. refused: the account is missing, or not in a required group. former: only the data of an earlier owner of a name. unknown: the name service does not answer.',
      ),
    refusal: textOrNull.describe('The sentence that the user reads; null with access.'),
    role: z.enum(ROLES).nullable(),
    isAdministrator: z
      .boolean()
      .optional()
      .describe('True also for an administrator without access. Missing if unknown.'),
    roles: z
      .array(z.string())
      .optional()
      .describe('The roles that the configuration gives the user.'),
    realName: optionalText.describe(
      'The name of the person, from the identity provider or the account of the system.',
    ),
    email: optionalText.describe('The verified address that the identity provider has sent.'),
    groups: z.array(z.string()).optional().describe('The groups, if they are known.'),
    uid: z.int().nullable().describe('The uid to which the name is bound.'),
    issuer: textOrNull.describe('The identity provider to which the name is bound.'),
    subject: textOrNull.describe('The id of the person there.'),
    alias: textOrNull.describe('Another name there, with which the person signs in.'),
    tokenSubject: optionalText.describe('The subject of the tokens that Atelier signs.'),
    signedInAt: time.nullable(),
    lastActiveAt: time
      .nullable()
      .describe('The last sign-in, use of a session or token, or submission of a job.'),
    signedInBy: textOrNull.describe('The method of the last sign-in.'),
    confirmedAt: time.nullable().describe('When the identity provider last confirmed the user.'),
    accessEndsAt: time
      .nullable()
      .describe('When access ends without a new sign-in; null while Atelier renews the claims.'),
    warning: textOrNull.describe(
      'Why the identity provider does not confirm a user who still has access.',
    ),
    lock: z.object({ at: time, by: z.string(), reason: textOrNull }).nullable(),
    accessVersion: optionalText.describe(
      'Changes with each lock, unlock and other end of the credentials.',
    ),
    counts: z
      .object({ sessions: z.int(), jobs: z.int(), tokens: z.int(), schedules: z.int() })
      .describe('Sessions and jobs that have not ended, valid tokens, and all schedules.'),
  })
  .meta({ id: 'User', description: 'A user name, and the person who owns it.' })

const work = z.object({ id: z.string(), name: textOrNull, state: z.string() })

const limitsResponse = z.object({
  sessions: z.int().nullable().describe('Sessions at the same time.'),
  jobs: z.int().nullable().describe('Running jobs at the same time.'),
  cpus: z.number().nullable().describe('Processors of each session or job.'),
  memoryBytes: z.number().nullable().describe('Memory of each session or job.'),
  gpus: z.int().nullable().describe('GPUs of each session or job.'),
  diskBytes: z.number().nullable().describe('The quota that Atelier sets for the home.'),
  stopIdleAfterSeconds: z
    .number()
    .describe(
      'A session is stopped after this idle time; 0 means never. The default is shorter with a GPU or on an external cluster.',
    ),
  maximumAgeSeconds: z.number().describe('A session is stopped at this age; 0 means never.'),
})

/** A user with all that belongs to the user. */
export const userDetailsResponse = userResponse
  .extend({
    roles: z.array(z.string()).describe('The roles that the configuration gives the user.'),
    warnings: z
      .array(z.string())
      .optional()
      .describe('After a rename: the settings that have the old name.'),
    limits: limitsResponse
      .optional()
      .describe(
        'The limits from the configuration; null means none. Only `getUser` has them, for a user with access.',
      ),
    providerGroups: z.array(z.string()).describe('The groups that the identity provider has sent.'),
    sessions: z
      .array(work.extend({ ide: z.string(), run: z.int().optional() }))
      .describe('Those that have not ended.'),
    failedSessions: z
      .array(work.omit({ state: true }).extend({ ide: z.string(), reason: textOrNull, at: time }))
      .describe('Those that the user has not removed or started again.'),
    jobs: z.array(work).describe('Those that have not ended.'),
    tokens: z.array(tokenResponse),
    schedules: z.array(
      z.object({ id: z.string(), name: z.string(), cron: z.string(), enabled: z.boolean() }),
    ),
  })
  .meta({ id: 'UserDetails', description: 'A user with sessions, jobs, tokens and schedules.' })

export type UserJson = DeepReadonly<z.input<typeof userResponse>>

export type UserDetailsJson = DeepReadonly<z.input<typeof userDetailsResponse>>

/** What is known about a user beside the row. `admission` is undefined if the name service does not answer. */
interface UserFacts {
  readonly admission: UserAdmission | undefined
  readonly accessEnd: Date | null
  readonly warning: string | null
  readonly lastActive: Date | null
  readonly counts: UserJson['counts']
}

export function userJson(user: User, facts: UserFacts): UserJson {
  const { admission, accessEnd, warning, lastActive, counts } = facts
  const { name, uid, person, alias, lock, signedInBy } = user
  return {
    name,
    access: isFormerName(name) ? 'former' : accessOf(user, admission),
    refusal: admission?.admitted === false && !admission.mayRead ? admission.why : null,
    role: admission?.admitted === true ? admission.role : null,
    uid: uid === NO_ACCOUNT ? null : uid,
    issuer: person?.issuer ?? null,
    subject: person?.subject ?? null,
    alias,
    tokenSubject: user.publicId,
    signedInAt: user.signedInAt?.toISOString() ?? null,
    lastActiveAt: lastActive?.toISOString() ?? null,
    signedInBy,
    confirmedAt: user.confirmedAt?.toISOString() ?? null,
    accessEndsAt: accessEnd?.toISOString() ?? null,
    warning: admission?.admitted === true ? warning : null,
    lock: lock && { ...lock, at: lock.at.toISOString() },
    accessVersion: accessVersionOf(user),
    counts,
  }
}

function accessOf({ lock }: User, standing: UserAdmission | undefined): UserJson['access'] {
  if (standing === undefined) return lock === null ? 'unknown' : 'locked'
  if (standing.admitted) return 'admitted'
  return standing.mayRead ? 'reader' : (standing.obstacle ?? 'refused')
}
