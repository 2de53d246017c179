import type { IncomingMessage } from 'node:http'
import type { Context } from 'koa'
import { z } from 'zod'
import { addUser, type AddUserDeps } from '../../auth/accounts/add-user.ts'
import type { Administrator } from '../../auth/users/user-administration.ts'
import { AtelierError } from '../../errors.ts'
import type { Jobs } from '../../jobs/jobs.ts'
import type { Teams } from '../../teams/teams.ts'
import { textList } from '../response-fields.ts'
import type { Api } from '../api.ts'
import { requireReach } from '../others.ts'
import { stopJobFor, stopSessionFor } from '../stops.ts'
import { leftHomes, type LeftHomesDeps } from './left-homes.ts'
import { seenAccessQuery, userDetailsResponse } from './user-json.ts'
import { collectUserDetails, USER_PARAMS, type UserDeps, workOf } from './users.ts'
import { renameWarnings } from '../../auth/users/rename.ts'
import type { LiveConfig } from '../../config/live-config.ts'

export interface UserChangeDeps extends UserDeps {
  readonly live: Pick<LiveConfig, 'config'>
  readonly homes: LeftHomesDeps
  readonly newUsers: AddUserDeps
  readonly workbenchJobs: Pick<Jobs, 'stopJob'>
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
}

const ofUser = {
  administrators: true,
  params: USER_PARAMS,
  query: seenAccessQuery,
  errors: ['USER_NOT_FOUND', 'STATE_CHANGED'],
  responses: { 200: { description: 'The user as it is now.', body: userDetailsResponse } },
} as const

const createUser = {
  id: 'addUser',
  administrators: true,
  method: 'post',
  path: '/users',
  summary: 'Create the account of a new user on all nodes',
  description: 'Needs `accounts.uids`. The account has a private home, and no password.',
  body: z
    .strictObject({ name: USER_PARAMS.user.describe('The name of the account.') })
    .meta({ id: 'AddUser' }),
  errors: [],
  responses: { 201: { description: 'The new user.', body: userDetailsResponse } },
} as const

const lockUser = {
  ...ofUser,
  id: 'lockUser',
  right: 'lock',
  method: 'put',
  path: '/users/{user}/lock',
  summary: 'Lock a user',
  description:
    'Ends the sign-ins and open connections on every node, revokes the tokens, pauses the schedules, cancels the waiting jobs and closes the shared apps.',
  body: z
    .strictObject({
      reason: z
        .string()
        .trim()
        .min(1)
        .max(500)
        .nullable()
        .default(null)
        .describe('For other administrators. The user does not see it.'),
      stopWork: z.boolean().default(false).describe('Stop the sessions and jobs of the user too.'),
    })
    .meta({ id: 'LockUser' })
    .optional(),
} as const

const unlockUser = {
  ...ofUser,
  id: 'unlockUser',
  right: 'lock',
  method: 'delete',
  path: '/users/{user}/lock',
  summary: 'Unlock a user, who can then sign in again',
} as const

const rebindUser = {
  ...ofUser,
  id: 'rebindUser',
  method: 'post',
  path: '/users/{user}/rebind',
  summary: 'Let the same person continue with another uid or another identity at the provider',
  description:
    'Sign-ins end, and data stays. As soon as uid or identity changes, tokens, schedules, waiting jobs and shared apps end as with a lock.',
  errors: [...ofUser.errors, 'USER_LOCKED'],
} as const

const renameUser = {
  ...ofUser,
  id: 'renameUser',
  method: 'post',
  path: '/users/{user}/rename',
  summary: 'Let the same person continue under a new name',
  description:
    'Moves tokens, schedules, history and a lock to the new name, whose account must have the same uid. Atelier changes no accounts or files.',
  body: z
    .strictObject({
      to: USER_PARAMS.user.describe('The new name.'),
      keepAccount: z
        .boolean()
        .default(false)
        .describe(
          'Only the identity provider has the new name. The user keeps name, account and home.',
        ),
    })
    .meta({ id: 'RenameUser' }),
  errors: [...ofUser.errors, 'USER_HAS_WORK'],
} as const

const releaseUser = {
  ...ofUser,
  id: 'releaseUser',
  method: 'post',
  path: '/users/{user}/release',
  summary: 'Free a name for another person',
  description:
    'Ends sign-ins and tokens, removes a lock, and moves ended sessions, jobs, history and paused schedules to another user. Files in the home directory stay.',
  body: z
    .strictObject({
      dataTo: USER_PARAMS.user
        .nullable()
        .default(null)
        .describe('The user who gets the data; null for a new former user, who cannot sign in.'),
    })
    .meta({ id: 'ReleaseUser' })
    .optional(),
  errors: [...ofUser.errors, 'USER_HAS_WORK', 'USER_HAS_ACCESS'],
  responses: {
    200: {
      description: 'The name is free.',
      body: z.object({
        dataTo: z.string().describe('The user who has the data now.'),
        warnings: textList.describe(
          'One for each home directory or volume that stays for the next person with this name, and for each team that loses its last owner.',
        ),
      }),
    },
  },
} as const

const revokeUserToken = {
  ...ofUser,
  id: 'revokeUserToken',
  right: 'lock',
  method: 'delete',
  path: '/users/{user}/tokens/{id}',
  summary: 'Revoke an API token of a user',
  params: { ...USER_PARAMS, id: z.string() },
  query: {},
  errors: ['TOKEN_NOT_FOUND'],
  responses: { 204: { description: 'The token was revoked.' } },
} as const

/** Routes with which administrators end the access of users, and hand names over. */
export function userChangeRoutes(
  api: Api,
  deps: UserChangeDeps,
  teams: Pick<Teams, 'warningsWithout'>,
): void {
  const { userAdministration: administration, apiTokens, sessions, workbenchJobs } = deps
  const by = ({ user, ctx }: { readonly user: string; readonly ctx: Context }): Administrator => ({
    actor: user,
    address: deps.clientOf(ctx.req).address,
  })

  api.add('admin', createUser, async (request) => {
    const { name } = request.body
    await addUser(deps.newUsers, name, by(request))
    return {
      status: 201,
      body: await collectUserDetails(await administration.findUser(name), deps),
    }
  })

  api.add('admin', lockUser, async (request) => {
    const { params, body } = request
    if (body?.stopWork === true) await requireReach({ ...request, right: 'stop' }, params.user)
    const user = await administration.lockUser(
      params.user,
      body?.reason ?? null,
      by(request),
      request.query.accessVersion,
    )
    if (body?.stopWork === true) {
      const work = workOf(user.name, deps)
      for (const job of work.jobs) await stopJobFor(request, workbenchJobs, job, { force: false })
      for (const each of work.sessions)
        await stopSessionFor(request, sessions, each, { force: false })
    }
    return { status: 200, body: await collectUserDetails(user, deps) }
  })

  api.add('admin', unlockUser, async (request) => {
    const { params, query } = request
    const user = await administration.unlockUser(params.user, by(request), query.accessVersion)
    return { status: 200, body: await collectUserDetails(user, deps) }
  })

  api.add('admin', rebindUser, async (request) => {
    await administration.findUser(request.params.user, request.query.accessVersion)
    const user = await administration.rebindUser(request.params.user, by(request))
    return { status: 200, body: await collectUserDetails(user, deps) }
  })

  api.add('admin', renameUser, async (request) => {
    const { params, query, body } = request
    await administration.findUser(params.user, query.accessVersion)
    const work = workOf(params.user, deps)
    if (!body.keepAccount && work.sessions.length + work.jobs.length > 0) {
      // The usual advice, a lock, would revoke the tokens that a rename keeps.
      const message = 'This user has sessions or jobs that have not ended. Stop them first.'
      throw new AtelierError('USER_HAS_WORK', message)
    }
    const how = body.keepAccount ? 'aliasUser' : 'renameUser'
    const user = await administration[how](params.user, body.to, by(request))
    const warnings = renameWarnings(deps.live.config, params.user, user.name)
    return { status: 200, body: { ...(await collectUserDetails(user, deps)), warnings } }
  })

  api.add('admin', releaseUser, async (request) => {
    const { params, body } = request
    const { name, lock } = await administration.findUser(params.user, request.query.accessVersion)
    if (lock !== null && (await deps.accounts.isAdministrator(name))) {
      const message = `A release would end the lock of the administrator ${name}. First remove the account from the group of administrators, or unlock it.`
      throw new AtelierError('USER_HAS_ACCESS', message)
    }
    // The database checks this again, but the user is signed out by then.
    const work = workOf(params.user, deps)
    if (work.sessions.length + work.jobs.length > 0) throw new AtelierError('USER_HAS_WORK')
    // First, because a release forgets the home and the groups that a provider has named.
    const warnings = [
      ...(await leftHomes(params.user, deps.homes)),
      ...(await teams.warningsWithout(params.user)),
    ]
    const dataTo = await administration.releaseUser(params.user, body?.dataTo ?? null, by(request))
    return { status: 200, body: { dataTo, warnings } }
  })

  api.add('admin', revokeUserToken, async ({ params, origin }) => {
    await apiTokens.revokeToken(params.user, params.id, origin)
    return { status: 204 }
  })
}
