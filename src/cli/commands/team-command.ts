import { Command, Option } from 'commander'
import type { TeamJson } from '../../api/teams/teams.ts'
import { TEAM_ROLES } from '../../teams/team.ts'
import { apiCommand } from '../api-command.ts'
import { connect } from '../client/connect.ts'
import type { ConfigOptions } from '../config-options.ts'
import type { CliContext } from '../context.ts'
import { describe, type JsonOption } from '../describe.ts'
import { CommandFailure } from '../failure.ts'
import { print, textTable } from '../print.ts'
import type { UserOption } from '../user-option.ts'

type Options = ConfigOptions & JsonOption & UserOption

const TEAM = ['<team>', 'the name of the team folder'] as const
const MEMBER = ['<member>', 'a user, or @ and a group'] as const

/** `atelier team` */
export function teamCommand(context: CliContext): Command {
  const command = describe(new Command('team'), {
    summary: 'share folders with colleagues',
    description: 'Team folders, which their members can use in all sessions and jobs.',
    examples: [['atelier team create survey', 'creates a folder that you own']],
  })
  const leaf = (name: string, summary: string, description: string, example: [string, string]) => {
    const added = apiCommand(name, { summary, description, examples: [example] })
    command.addCommand(added)
    return added
  }
  const ask = async (options: Options, method: string, path: string, body?: object) =>
    (await connect(context, options)).request(method, `/api/v1/teams${path}`, body)
  const change = async (...request: Parameters<typeof ask>) => {
    const team = (await ask(...request)) as TeamJson
    if (team.state === 'failed') throw new CommandFailure('FAILED', team.note ?? '')
    print(context, request[0], { text: tableOf([team]), json: team })
  }

  leaf('list', 'show your team folders', 'Shows your team folders with their members.', [
    'atelier team list',
    'as a table',
  ])
    .option('--all', 'for administrators: the folders of all teams')
    .action(async (options: Options & { all?: true }) => {
      const json = (await ask(options, 'GET', options.all ? '?all=true' : '')) as {
        items: TeamJson[]
      }
      print(context, options, { text: tableOf(json.items), json })
    })
  leaf('create', 'create a team folder', 'Creates a team folder, with you as its owner.', [
    'atelier team create survey',
    'prints its path',
  ])
    .argument(...TEAM)
    .action((name: string, options: Options) => change(options, 'POST', '', { name }))
  leaf('add', 'add a member', 'Adds a member, or changes a role. Owners manage the members.', [
    'atelier team add survey @students --role reader',
    'lets this group read all files',
  ])
    .argument(...TEAM)
    .argument(...MEMBER)
    .addOption(new Option('--role <role>', 'the role').choices(TEAM_ROLES).default('editor'))
    .action((team: string, member: string, options: Options & { role: string }) =>
      change(options, 'PUT', pathOf(team, 'members', member), { role: options.role }),
    )
  leaf('remove', 'remove a member', "Removes a member. The member's files stay with the team.", [
    'atelier team remove survey ada',
    'ends the access of this user',
  ])
    .argument(...TEAM)
    .argument(...MEMBER)
    .action((team: string, member: string, options: Options) =>
      change(options, 'DELETE', pathOf(team, 'members', member)),
    )
  leaf('repair', 'repair permissions', "Gives all files in the folder the team's permissions.", [
    'atelier team repair survey',
    'after you have used mv or unzip',
  ])
    .argument(...TEAM)
    .action((team: string, options: Options) => change(options, 'POST', pathOf(team, 'repair')))
  leaf('delete', 'delete a team folder', 'Deletes a team folder. It must be empty, like its bin.', [
    'atelier team delete survey',
    'frees the name',
  ])
    .argument(...TEAM)
    .action(async (name: string, options: Options) => {
      await ask(options, 'DELETE', pathOf(name))
      print(context, options, { text: `${name}  deleted`, json: { name, deleted: true } })
    })
  return command
}

function pathOf(...steps: readonly string[]): string {
  return steps.map((step) => `/${encodeURIComponent(step)}`).join('')
}

function tableOf(teams: readonly TeamJson[]): string {
  const rows = teams.map(({ name, path, members, note }) => {
    const all = members.map((each) => `${each.name} (${each.isAbsent ? 'gone' : each.role})`)
    return [name, path, all.join(', '), note ?? '-']
  })
  return textTable(['NAME', 'FOLDER', 'MEMBERS', 'NOTE'], rows)
}
