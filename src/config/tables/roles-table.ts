import { z } from 'zod'
import { KEY_FACTS } from '../key-facts.ts'
import { LIMITS_NAME } from './limits-table.ts'

/** What a role can allow. No right opens a session, a file or the output of a job. */
export const RIGHTS = ['view', 'logs', 'stop', 'lock', 'usage', 'audit', 'secrets'] as const

export type Right = (typeof RIGHTS)[number]

const NEEDED = 'none; every role needs one'
const users = z.string().regex(LIMITS_NAME)

/** `[roles.NAME]`: rights of a group over other users. */
export const rolesTable = z
  .record(
    z.string().regex(/^[a-z][a-z0-9-]{0,30}$/),
    z.strictObject({
      group: z.string().min(1).register(KEY_FACTS, {
        description: 'The members of this group have the role.',
        otherwise: NEEDED,
        example: 'staff',
        right: 'the name of a group, such as "staff"',
        reloadable: true,
      }),
      over: z.union([users, z.array(users).min(1)]).register(KEY_FACTS, {
        description:
          'The users that the role covers: all users ("*"), a group ("@" and its name), one user, or a list of these. It never covers administrators.',
        otherwise: NEEDED,
        example: '@students',
        right: '"*", "@" and the name of a group, the name of a user, or a list of these',
        reloadable: true,
      }),
      may: z
        .array(z.enum(RIGHTS))
        .min(1)
        .register(KEY_FACTS, {
          description:
            'The rights of the role. view: list users and their work. logs: read why a session failed. stop: stop sessions and jobs, and pause schedules. lock: lock and unlock users, and revoke tokens. usage: read the usage and the sizes of homes. audit: read the audit log. secrets: set the keys and passwords of the groups in over. logs, stop and lock include view.',
          otherwise: NEEDED,
          example: ['view', 'stop', 'usage'],
          right: `a list of these rights: ${RIGHTS.map((right) => `"${right}"`).join(', ')}`,
          reloadable: true,
        }),
    }),
  )
  .default({})

/** Returns the groups whose members have a role, and the groups that roles cover. */
export function groupsOfRoles(roles: z.output<typeof rolesTable>) {
  const tables = Object.values(roles)
  return {
    holding: tables.map(({ group }) => group),
    covered: tables.flatMap(({ over }) => over).flatMap((name) => /^@(.+)/.exec(name)?.[1] ?? []),
  }
}
