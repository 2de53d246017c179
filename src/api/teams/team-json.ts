import { join } from 'node:path'
import { z } from 'zod'
import {
  type TeamReport,
  UNCHANGED_REASONS,
  type UnchangedReason,
} from '../../launcher/service/team-folders.ts'
import type { AdoptionPlan } from '../../teams/adoption.ts'
import { ownersOf, stateOf, type Team, TEAM_ROLES, type TeamRole } from '../../teams/team.ts'

const MEANINGS: Readonly<Record<UnchangedReason, string>> = {
  private:
    'These came from outside and are private, so members cannot read them. The user who owns them can share them with a repair.',
  system:
    'These belong to root or another system account, and keep their permissions. An administrator can give them to a member with chown.',
  linked:
    'These have hard links outside the folder, and keep their permissions. Members may lack access, and a former member with such a link keeps it.',
  reader:
    'These belong to a reader, who can still change them, because the file system does not let Atelier change their owner.',
  'not-copied':
    'These were not replaced with copies, because a program writes to them or the disk has no room. The originals are intact.',
  failed:
    'The file system refused to change these, so they keep their permissions. The disk may be full, or another one is mounted there.',
}

const FIXED_BY_COPY: ReadonlySet<UnchangedReason> = new Set(['linked', 'reader', 'not-copied'])

export const role = z.enum(TEAM_ROLES)

export const teamResponse = z.object({
  name: z.string(),
  path: z.string(),
  role: role.nullable().describe('Your role.'),
  members: z.array(
    z.object({
      name: z.string().describe('A user, or @ and a group.'),
      role,
      isAbsent: z.boolean().describe('The account or group is gone, and has no access.'),
    }),
  ),
  state: z.enum(['ready', 'changing', 'failed']).describe('Whether the files follow the members.'),
  note: z.string().nullable().describe('The progress, the problem, or which files were left out.'),
  unchanged: z
    .array(
      z.object({
        reason: z.enum(UNCHANGED_REASONS),
        meaning: z.string(),
        needsCopy: z.boolean().describe('Whether a repair with `copy` can fix them.'),
        count: z.int(),
        paths: z.array(z.string()).describe('The first 100, relative to the folder.'),
      }),
    )
    .optional()
    .describe('The files and folders that Atelier cannot change safely.'),
})

/** A team as the API returns it. */
export type TeamJson = z.infer<typeof teamResponse>

export const adoptionResponse = teamResponse
  .pick({ path: true, members: true, unchanged: true })
  .extend({
    checked: z.int().describe('The number of files and folders.'),
    taken: z.int().describe("How many of them are not an editor's, and pass to Atelier's account."),
    isComplete: z.boolean().describe('False if the figures cover only the first 45 seconds.'),
  })

/** The preview of an adoption as the API returns it. */
export type AdoptionJson = z.infer<typeof adoptionResponse>

export function teamJson(
  directory: string,
  found: { team: Team; role: TeamRole | null },
): TeamJson {
  const { team } = found
  const ownerless = `This team has no owner. An administrator runs: atelier team add ${team.name} USER --role owner`
  const notes = [folderNote(team), ownersOf(team).length === 0 ? ownerless : null]
  return {
    name: team.name,
    path: join(directory, team.name),
    role: found.role,
    members: membersJson(team),
    state: stateOf(team),
    note: notes.filter((note) => note !== null).join(' ') || null,
    unchanged: unchangedJson(stateOf(team) === 'ready' ? team.report?.unchanged : []),
  }
}

export function adoptionJson(path: string, plan: AdoptionPlan): AdoptionJson {
  const { checked, taken, isDone, unchanged } = plan.report
  const members = membersJson(plan)
  return { path, members, checked, taken, isComplete: isDone, unchanged: unchangedJson(unchanged) }
}

function membersJson({ members }: Pick<Team, 'members'>): TeamJson['members'] {
  return members.map(({ id: _id, ...member }) => member)
}

function unchangedJson(unchanged: TeamReport['unchanged'] = []): TeamJson['unchanged'] {
  return unchanged.map((each) => ({
    ...each,
    meaning: MEANINGS[each.reason],
    needsCopy: FIXED_BY_COPY.has(each.reason),
  }))
}

function folderNote(team: Team): string | null {
  const { checked = 0, left = 0, examples = [], problem = null } = team.report ?? {}
  if (stateOf(team) === 'changing') return `Updating the permissions: ${checked} files so far.`
  if (problem !== null) return `${problem} Atelier tries again every 30 seconds.`
  if (left === 0) return null
  const more = left > examples.length ? ` and ${left - examples.length} more` : ''
  return `These keep other permissions: ${examples.join(', ')}${more}.`
}
