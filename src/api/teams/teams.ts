import { join } from 'node:path'
import { z } from 'zod'
import type { AuditEvent } from '../../audit/audit-event.ts'
import { LIMITS_NAME } from '../../config/tables/limits-table.ts'
import { TEAM_NAME } from '../../launcher/service/team-folders.ts'
import { aboutMember } from '../../teams/reconcile-teams.ts'
import type { Team, TeamRole } from '../../teams/team.ts'
import type { Teams, TeamUser } from '../../teams/teams.ts'
import type { Api } from '../api.ts'
import { type Caller, reachOf, requireAdministrator } from '../others.ts'
import { queryFlag } from '../request-fields.ts'
import type { SignedIn } from '../sign-in/signed-in.ts'
import { adoptionResponse, adoptionJson, role, teamResponse, teamJson } from './team-json.ts'

/** Dependencies of the routes for teams. */
export interface TeamRouteDeps {
  readonly teams: Teams
  readonly directory: string | undefined
}

const teamName = z
  .string()
  .regex(TEAM_NAME, 'use up to 40 small letters, digits, - and _, and begin with no - or _')

const listTeams = {
  id: 'listTeams',
  method: 'get',
  path: '/teams',
  summary: 'List your team folders',
  query: { all: queryFlag('For administrators: all teams.') },
  errors: ['ADMINISTRATORS_ONLY'],
  responses: {
    200: {
      description: 'The teams.',
      body: z.object({ mayCreate: z.boolean(), items: z.array(teamResponse) }),
    },
  },
} as const

const change = {
  description: 'It waits up to ten seconds until the files follow.',
  fromSessions: true,
  params: { team: teamName },
  errors: ['TEAM_NOT_FOUND', 'TEAM_REFUSED'],
  responses: { 200: { description: 'The team.', body: teamResponse } },
} as const

const createTeam = {
  id: 'createTeam',
  method: 'post',
  path: '/teams',
  summary: 'Create a team folder, with you as its owner',
  fromSessions: true,
  body: z.object({ name: teamName }),
  errors: ['TEAM_REFUSED', 'TEAM_EXISTS', 'TEAM_FOLDER', 'LAUNCHER_UNAVAILABLE'],
  responses: { 201: change.responses[200] },
} as const

const removeMember = {
  ...change,
  id: 'removeTeamMember',
  method: 'delete',
  path: '/teams/{team}/members/{member}',
  summary: 'Remove a member, or leave the team',
  errors: [...change.errors, 'STATE_CHANGED'],
  params: { team: teamName, member: z.string().regex(LIMITS_NAME) },
  query: {
    was: role
      .optional()
      .describe(
        'The role that you have seen. If the member has another one, or none, the answer is STATE_CHANGED.',
      ),
  },
} as const

const setMember = {
  ...removeMember,
  id: 'setTeamMember',
  method: 'put',
  summary: 'Add a user or @group, or change a role',
  body: z.object({ role }),
} as const

const repairTeam = {
  ...change,
  id: 'repairTeam',
  method: 'post',
  path: '/teams/{team}/repair',
  summary: "Give all files in a team folder the team's permissions",
  body: z
    .object({
      copy: z
        .boolean()
        .default(false)
        .describe(
          'For owners: replace the entries that have `needsCopy` with copies. Stop the programs that use them first.',
        ),
    })
    .optional(),
} as const

const adoption = {
  administrators: true,
  path: '/teams/{team}/adoption',
  params: { team: teamName },
  errors: createTeam.errors,
} as const
const owner = z.string().regex(LIMITS_NAME).describe('The user who manages the new team.')

const previewAdoption = {
  ...adoption,
  id: 'previewTeamAdoption',
  method: 'get',
  summary: "Show what the adoption of a group's folder would change",
  query: { owner },
  responses: { 200: { description: 'The preview.', body: adoptionResponse } },
} as const

const adoptFolder = {
  ...adoption,
  id: 'adoptTeamFolder',
  method: 'post',
  summary: "Make a group's folder in the directory of teams a team folder",
  body: z.object({ owner }),
  responses: createTeam.responses,
} as const

const deleteTeam = {
  ...change,
  id: 'deleteTeam',
  method: 'delete',
  path: '/teams/{team}',
  summary: 'Delete an empty team folder',
  description: 'Its bin must be empty too. Only you can use the name again.',
  errors: [...change.errors, 'TEAM_FOLDER', 'LAUNCHER_UNAVAILABLE'],
  responses: { 204: { description: 'The folder is gone.' } },
} as const

/** Routes to create team folders and manage their members. */
export function teamRoutes(api: Api, { teams, directory = '' }: TeamRouteDeps): void {
  const json = (found: { team: Team; role: TeamRole | null }) => teamJson(directory, found)
  const changed = async (request: SignedIn, team: string, event: AuditEvent) => {
    request.record?.({ user: request.user, details: { team }, ...event })
    return { status: 200, body: json(await teams.settled(userOf(request), team)) } as const
  }
  const set = async (
    request: SignedIn & {
      params: Record<'team' | 'member', string>
      query: { was?: TeamRole | undefined }
    },
    role: TeamRole | null,
  ) => {
    const { team, member } = request.params
    const name = await teams.setMember(userOf(request), team, member, role, request.query.was)
    const action = role ? 'team.member-changed' : 'team.member-removed'
    return changed(request, team, { action, ...aboutMember(team, { name, role }) })
  }
  api.add('read', listTeams, async (request) => {
    const isAll = request.query.all === 'true'
    if (isAll) requireAdministrator(request)
    const found = await teams.list(userOf(request), isAll)
    return { status: 200, body: { mayCreate: found.mayCreate, items: found.teams.map(json) } }
  })
  api.add('files', createTeam, async (request) => {
    await teams.create(userOf(request), request.body.name)
    const { body } = await changed(request, request.body.name, { action: 'team.created' })
    return { status: 201, body }
  })
  api.add('files', setMember, (request) => set(request, request.body.role))
  api.add('files', removeMember, (request) => set(request, null))
  api.add('files', repairTeam, async (request) => {
    const { team } = request.params
    const copy = request.body?.copy ?? false
    await teams.repair(userOf(request), team, copy)
    return changed(request, team, { action: 'team.repaired', details: { team, copy } })
  })
  api.add('admin', previewAdoption, async ({ params: { team }, query }) => {
    const plan = await teams.previewAdoption(team, query.owner)
    return { status: 200, body: adoptionJson(join(directory, team), plan) }
  })
  api.add('admin', adoptFolder, async (request) => {
    const { team } = request.params
    const members = (await teams.adopt(team, request.body.owner)).map(({ name }) => name)
    const details = { team, group: members[1]?.slice(1) }
    const event = { action: 'team.created', user: members[0] ?? null, details } as const
    return { status: 201, body: (await changed(request, team, event)).body }
  })
  api.add('files', deleteTeam, async (request) => {
    const { team } = request.params
    await teams.remove(userOf(request), team)
    request.record?.({ action: 'team.deleted', user: request.user, details: { team } })
    return { status: 204 }
  })
}

function userOf(caller: Caller & Pick<SignedIn, 'origin'>): TeamUser {
  const isAdministrator = reachOf(caller) !== undefined
  return {
    name: caller.user,
    origin: caller.origin,
    isAdministrator,
    usesPower: () => caller.usesPower?.(undefined),
  }
}
