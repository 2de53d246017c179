import { Readable } from 'node:stream'
import { z } from 'zod'
import type { PersonalData } from '../../auth/users/personal-data.ts'
import { AtelierError } from '../../errors.ts'
import type { Teams } from '../../teams/teams.ts'
import type { Api } from '../api.ts'
import { seenAccessQuery } from './user-json.ts'
import { leftHomes } from './left-homes.ts'
import type { UserChangeDeps } from './user-changes.ts'
import { USER_PARAMS, workOf } from './users.ts'

export interface PersonalDataDeps extends UserChangeDeps {
  readonly personalData: PersonalData
  /** Returns whether Atelier has created this account, and so removes it. */
  readonly isAssigned?: ((name: string) => Promise<boolean>) | undefined
}

const exportUser = {
  id: 'exportUser',
  administrators: true,
  audited: true,
  method: 'get',
  path: '/users/{user}/export',
  summary: 'Export what Atelier stores about a user',
  params: USER_PARAMS,
  errors: ['USER_NOT_FOUND'],
  responses: {
    200: {
      description: 'The records of the user, without secrets, files and the output of jobs.',
      headers: { 'Content-Disposition': 'The file name.' },
      texts: { 'application/octet-stream': 'A JSON object with a list for each kind of record.' },
    },
  },
} as const

const eraseUser = {
  id: 'eraseUser',
  administrators: true,
  method: 'delete',
  path: '/users/{user}',
  summary: 'Erase what Atelier stores about a user who has no access',
  description:
    'Usage and the audit log keep their figures and actions under a pseudonym. A lock ends too. Files in the home directory stay.',
  params: USER_PARAMS,
  query: seenAccessQuery,
  errors: [
    'USER_NOT_FOUND',
    'STATE_CHANGED',
    'USER_HAS_ACCESS',
    'USER_HAS_WORK',
    'NAME_SERVICE_UNAVAILABLE',
  ],
  responses: {
    200: {
      description: 'The user was erased.',
      body: z.object({
        pseudonym: z.string(),
        warnings: z.array(z.string()).describe('What remains outside Atelier.'),
      }),
    },
  },
} as const

export function personalDataRoutes(
  api: Api,
  deps: PersonalDataDeps,
  teams: Pick<Teams, 'warningsWithout'>,
): void {
  const { userAdministration, personalData, accounts } = deps

  api.add('admin', exportUser, async ({ params }) => {
    const { name } = await userAdministration.findUser(params.user)
    const file = `atelier-user-${name.replaceAll(/[^\w.@-]/g, '_')}.json`
    const headers = { 'Content-Disposition': `attachment; filename="${file}"` }
    const content = Readable.from(personalData.exportUser(name))
    return { status: 200, headers, text: { type: 'application/octet-stream', content } }
  })

  api.add('admin', eraseUser, async ({ params, query, user, ctx }) => {
    const { name, lock } = await userAdministration.findUser(params.user, query.accessVersion)
    if ((await accounts.judge(name, 'lookUpNow')).admitted) {
      throw new AtelierError('USER_HAS_ACCESS')
    }
    if (lock !== null && (await accounts.isAdministrator(name))) {
      const message = `Erasing would end the lock of the administrator ${name}. First remove the account from the group of administrators.`
      throw new AtelierError('USER_HAS_ACCESS', message)
    }
    const work = workOf(name, deps)
    if (work.sessions.length + work.jobs.length > 0) throw new AtelierError('USER_HAS_WORK')
    const warnings = [
      ...(await leftHomes(name, deps.homes)),
      ...(await teams.warningsWithout(name)),
    ]
    const losesAccount = await deps.isAssigned?.(name)
    const by = { actor: user, address: deps.clientOf(ctx.req).address }
    const pseudonym = await personalData.eraseUser(name, by)
    // The audit log records this request with its parameters.
    ctx.params = { ...ctx.params, user: pseudonym }
    if (!losesAccount && (await accounts.judge(name).catch(() => undefined))?.admitted) {
      warnings.push(`The account ${name} can sign in again, as a new user. Disable or delete it.`)
    }
    return { status: 200, body: { pseudonym, warnings } }
  })
}
