import { z } from 'zod'
import { roleSecretProblem } from '../../credentials/secrets/secret-rules.ts'
import type { SecretOwner } from '../../credentials/secrets/secret.ts'
import type { Secrets } from '../../credentials/secrets/secrets.ts'
import { AtelierError } from '../../errors.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { type Caller, groupsInReach } from '../others.ts'

const isFile = z
  .boolean()
  .describe('True if the variable has the path of a private file with the value.')
const isAutomatic = z
  .boolean()
  .describe('False if only the jobs get it that name it in their variable `ATELIER_SECRETS`.')

const secretResponse = z
  .object({
    name: z.string(),
    group: z.string().nullable().describe('Null for your own.'),
    isFile,
    isAutomatic,
    isLost: z.boolean().describe('True if it was encrypted with a cluster key that is gone.'),
    changedAt: z.iso.datetime(),
  })
  .meta({ id: 'Secret', description: 'A secret of sessions and jobs. No route returns its value.' })

export type SecretJson = Readonly<z.input<typeof secretResponse>>

const secretBody = z
  .strictObject({
    valueBase64: z.base64().describe('The exact bytes, at most 32 KiB.'),
    isFile: isFile.default(false),
    isAutomatic: isAutomatic.default(true),
  })
  .meta({ id: 'SetSecret' })

const LIST = {
  method: 'get',
  errors: ['NAME_SERVICE_UNAVAILABLE'],
  responses: {
    200: { description: 'The secrets.', body: z.object({ items: z.array(secretResponse) }) },
  },
} as const
const SET = {
  method: 'put',
  body: secretBody,
  responses: { 204: { description: 'New sessions and jobs get it.' } },
} as const
const DELETE = {
  method: 'delete',
  errors: ['NOT_FOUND'],
  responses: { 204: { description: 'Only running sessions and jobs keep it.' } },
} as const

const OWN = { path: '/secrets/{name}', params: { name: z.string().max(200) } } as const
const OF_GROUP = {
  right: 'secrets',
  administrators: true,
  path: '/group-secrets/{name}',
  params: OWN.params,
  query: {
    group: z
      .string()
      .regex(/^[^@\p{Cc}][^\p{Cc}]{0,254}$/u, 'must be the name of a group, without @')
      .describe('The name of the group, without @.'),
  },
} as const

const listSecrets = {
  ...LIST,
  id: 'listSecrets',
  path: '/secrets',
  summary: 'List your secrets and those of your groups',
} as const
const setSecret = { ...SET, ...OWN, id: 'setSecret', summary: 'Add or replace a secret' } as const
const deleteSecret = { ...DELETE, ...OWN, id: 'deleteSecret', summary: 'Delete a secret' } as const
const listGroupSecrets = {
  ...LIST,
  id: 'listGroupSecrets',
  right: 'secrets',
  administrators: true,
  path: '/group-secrets',
  summary: 'List the secrets of all groups, or of those of your role',
} as const
const setGroupSecret = {
  ...SET,
  ...OF_GROUP,
  id: 'setGroupSecret',
  summary: "Add or replace a group's secret, which its members can read",
} as const
const deleteGroupSecret = {
  ...DELETE,
  ...OF_GROUP,
  id: 'deleteGroupSecret',
  summary: "Delete a group's secret",
} as const

/** Routes that list, set and delete secrets. The scope `jobs` is enough for a user's own, because a job could read them. */
export function secretRoutes(api: Api, deps: AuditedDeps & { readonly secrets: Secrets }): void {
  const { secrets } = deps
  const list = async (user: string | null) => {
    const items = (await secrets.list(user)).map((each) => ({
      ...each,
      changedAt: each.changedAt.toISOString(),
    }))
    return { status: 200, body: { items } } as const
  }
  const change = async (
    ctx: Parameters<typeof recordRequest>[1],
    owner: SecretOwner,
    name: string,
    body?: z.output<typeof secretBody>,
  ) => {
    if (body === undefined) await secrets.remove(owner, name)
    else
      await secrets.set(
        owner,
        { ...body, name },
        Buffer.from(body.valueBase64, 'base64'),
        ctx.state.origin,
      )
    recordRequest(deps, ctx, {
      action: body ? 'credential.secret-set' : 'credential.secret-deleted',
      ...(owner.user !== null && { user: owner.user }),
      details: { name, group: owner.group ?? undefined },
    })
    return { status: 204 } as const
  }
  api.add('read', listSecrets, ({ user }) => list(user))
  api.add('jobs', setSecret, ({ ctx, user, params, body }) =>
    change(ctx, { user, group: null }, params.name, body),
  )
  api.add('jobs', deleteSecret, ({ ctx, user, params }) =>
    change(ctx, { user, group: null }, params.name),
  )
  api.add('admin', listGroupSecrets, async (request) => {
    const { status, body } = await list(null)
    const groups = groupsInReach(request)
    const items = body.items.filter(({ group }) => groups?.includes(group ?? '') ?? true)
    return { status, body: { items } }
  })
  api.add('admin', setGroupSecret, (request) =>
    change(request.ctx, groupOwner(request), request.params.name, request.body),
  )
  api.add('admin', deleteGroupSecret, (request) =>
    change(request.ctx, groupOwner(request), request.params.name),
  )
}

/** Returns the group whose secret a request changes. Throws ADMINISTRATORS_ONLY if the caller's role does not allow it. */
function groupOwner(
  request: Caller & { query: { group: string }; params: { name: string } },
): SecretOwner {
  const { group } = request.query
  const groups = groupsInReach(request)
  if (groups === undefined) return { user: null, group }
  const problem = groups.includes(group)
    ? roleSecretProblem(request.params.name)
    : 'Your role does not cover this group.'
  if (problem !== undefined) throw new AtelierError('ADMINISTRATORS_ONLY', problem)
  return { user: null, group }
}
