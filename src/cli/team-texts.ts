import type { AdoptionJson, TeamJson } from '../api/teams/team-json.ts'
import { textTable } from './print.ts'

/** Returns a table of teams, followed by the entries that keep other permissions. */
export function teamsText(teams: readonly TeamJson[]): string {
  const rows = teams.map((team) => [team.name, team.path, membersText(team), team.note ?? '-'])
  const lists = teams.flatMap((team) => {
    const advice = `To replace them with copies, an owner stops the programs that use them and runs: atelier team repair ${team.name} --copy`
    return unchangedTexts(team, advice)
  })
  return [textTable(['NAME', 'FOLDER', 'MEMBERS', 'NOTE'], rows), ...lists].join('\n\n')
}

/** Returns the preview of an adoption. */
export function adoptionText(preview: AdoptionJson): string {
  const { path, checked, taken, isComplete } = preview
  const summary = [
    `${path} would become a team folder. Only its members would have access.`,
    `Members: ${membersText(preview)}`,
    `Files and folders: ${checked}${isComplete ? '' : ', and more that this preview does not cover'}`,
    `Would pass to Atelier's account, because no editor owns them: ${taken}`,
  ]
  const end = 'Nothing was changed. To adopt the folder, repeat the command with --apply.'
  return [summary.join('\n'), ...unchangedTexts(preview), end].join('\n\n')
}

function membersText({ members }: Pick<TeamJson, 'members'>): string {
  return members.map((each) => `${each.name} (${each.isAbsent ? 'gone' : each.role})`).join(', ')
}

function unchangedTexts(team: Pick<TeamJson, 'path' | 'unchanged'>, advice?: string): string[] {
  return (team.unchanged ?? []).map(({ meaning, needsCopy, count, paths }) => {
    const rows = paths.map((path) => [`  ${team.path}/${path}`])
    if (count > paths.length) rows.push([`  and ${count - paths.length} more`])
    if (needsCopy && advice !== undefined) rows.push([advice])
    return textTable([meaning], rows)
  })
}
