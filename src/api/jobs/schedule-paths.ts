import { z } from 'zod'
import type { UserFiles } from '../../jobs/requests/read-script.ts'
import { schedulesWithoutFile } from '../../jobs/schedules/missing-files.ts'
import { withTeamLinks } from '../../jobs/schedules/moved-paths.ts'
import type { Schedule } from '../../jobs/schedules/schedule.ts'
import type { Schedules } from '../../jobs/schedules/schedules.ts'
import { type AuditedDeps, recordRequest } from '../admin/audited-requests.ts'
import type { Api } from '../api.ts'
import { absolutePath } from './job-bodies.ts'

const namedSchedules = z.object({ items: z.array(z.object({ id: z.string(), name: z.string() })) })

const listSchedulesWithoutFile = {
  id: 'listSchedulesWithoutFile',
  method: 'get',
  path: '/schedule-paths/missing',
  summary: 'List your schedules whose file is missing',
  responses: {
    200: {
      description:
        'Leaves out schedules that name a Launcher cluster, and files that cannot be checked now.',
      body: namedSchedules,
    },
  },
} as const

const moveSchedulePaths = {
  id: 'moveSchedulePaths',
  method: 'post',
  path: '/schedule-paths/move',
  summary: 'Give your schedules the new paths of files and folders that you have moved',
  description: 'It moves no file, and changes no argument or variable of a job.',
  body: z.strictObject({
    moves: z.array(z.strictObject({ from: absolutePath, to: absolutePath })).max(500),
    preview: z.boolean().default(false).describe('Only list the schedules that would change.'),
  }),
  errors: ['VERSION_CONFLICT'],
  responses: {
    200: { description: 'The schedules that name an old path.', body: namedSchedules },
  },
} as const

interface SchedulePathDeps extends AuditedDeps {
  readonly schedules: Pick<Schedules, 'listSchedules' | 'followMoves'>
  readonly userFiles: UserFiles
  /** The directory of the team folders; undefined if the site has none. */
  readonly teams: string | undefined
  /** Returns undefined if this server has no such account. */
  readonly homeOf: (user: string) => Promise<string | undefined>
}

/** The routes that keep schedules and their files together. */
export function schedulePathRoutes(api: Api, deps: SchedulePathDeps): void {
  const { schedules, userFiles, teams, homeOf } = deps
  api.add('read', listSchedulesWithoutFile, async ({ user }) =>
    toResponse(await schedulesWithoutFile(userFiles, await schedules.listSchedules(user))),
  )
  api.add('jobs', moveSchedulePaths, async ({ user, origin, body, ctx }) => {
    const { preview } = body
    const home = teams && (await homeOf(user))
    const moves = teams && home ? withTeamLinks(body.moves, { home, teams }) : body.moves
    const affected = await schedules.followMoves(user, moves, { preview, origin })
    for (const { id, name, request } of preview ? [] : affected) {
      const details = { schedule: id, name, script: request.script, fields: ['request'] }
      recordRequest(deps, ctx, { action: 'schedule.changed', user, details })
    }
    return toResponse(affected)
  })
}

function toResponse(schedules: readonly Schedule[]) {
  return { status: 200 as const, body: { items: schedules.map(({ id, name }) => ({ id, name })) } }
}
