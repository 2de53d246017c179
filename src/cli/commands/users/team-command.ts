import { Command, Option } from 'commander'
import type { AdoptionJson, TeamJson } from '../../../api/teams/team-json.ts'
import { TEAM_ROLES } from '../../../teams/team.ts'
import { apiCommand } from '../../api-command.ts'
import { connect, connectAsAdministrator } from '../../client/connect.ts'
import { type ConfigOptions, withConfig } from '../../options/config-options.ts'
import type { CliContext } from '../../context.ts'
import { describe, type JsonOption, withJson } from '../../describe.ts'
import { CommandFailure } from '../../failure.ts'
import { print } from '../../print.ts'
import { adoptionText, teamsText } from '../../team-texts.ts'
import type { UserOption } from '../../options/user-option.ts'

type Options = ConfigOptions & JsonOption & UserOption

const TEAM = ['<team>', 'the name of the team folder'] as const
const MEMBER = ['<member>', 'a user, or @ and a group'] as const
/** The routes that change a team wait for its folder, which takes longer than other responses. */
const ANSWER_MS = 60_000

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
  const ask = async (options: Options, method: string, path: string, body?: object) => {
    const usual = await connect(context, options)
    const client = method === 'GET' ? usual : usual.waitingUpTo(ANSWER_MS)
    return client.request(method, `/api/v1/teams${path}`, body)
  }
  const change = async (...request: Parameters<typeof ask>) =>
    printChange(context, request[0], (await ask(...request)) as TeamJson)

  leaf('list', 'show your team folders', 'Shows your team folders with their members.', [
    'atelier team list',
    'as a table',
  ])
    .option('--all', 'for administrators: the folders of all teams')
    .action(async (options: Options & { all?: true }) => {
      const json = (await ask(options, 'GET', options.all ? '?all=true' : '')) as {
        items: TeamJson[]
      }
      print(context, options, { text: teamsText(json.items), json })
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
    .option(
      '--copy',
      'for owners: replace what cannot be changed with copies; stop the programs that use it first',
    )
    .action((team: string, options: Options & { copy?: true }) =>
      change(options, 'POST', pathOf(team, 'repair'), options.copy && { copy: true }),
    )
  leaf('delete', 'delete a team folder', 'Deletes a team folder. It must be empty, like its bin.', [
    'atelier team delete survey',
    'only you can use the name again',
  ])
    .argument(...TEAM)
    .action(async (name: string, options: Options) => {
      await ask(options, 'DELETE', pathOf(name))
      print(context, options, { text: `${name}  deleted`, json: { name, deleted: true } })
    })
  return command.addCommand(moveCommand(context)).addCommand(adoptCommand(context))
}

/** Jupyter moves files with this command, so that it gives the same result as the page Files. */
function moveCommand(context: CliContext): Command {
  return describe(withJson(new Command('move')), {
    summary: 'move files into or out of a team folder',
    description:
      'Moves a file or folder as the page Files does: it gets the permissions of its new place. It replaces nothing.',
    examples: [['atelier team move results teams/survey/results', 'shares this folder']],
  })
    .argument('<path>', 'a file or folder on this machine')
    .argument('<new-path>', 'its new path, with its name')
    .action(async (path: string, newPath: string, options: JsonOption) => {
      const { moveAsUser } = await import('../../../files/move-as-user.ts')
      const json = await moveAsUser(context.environment, path, newPath)
      print(context, options, {
        text: `Moved to ${json.newPath}. ${json.note ?? ''}`.trim().replaceAll(/\p{Cc}/gu, '?'),
        json,
      })
    })
}

function adoptCommand(context: CliContext): Command {
  const teaching = {
    summary: "make a group's folder a team folder",
    description:
      "For administrators: makes a group's folder in teams.directory a team folder, with the group as a member. Without --apply, it only shows what would change.",
    examples: [['atelier team adopt lab --owner ada', 'shows what would change']],
  } as const
  return apiCommand('adopt', teaching, withConfig)
    .argument(...TEAM)
    .requiredOption('--owner <user>', 'the user who manages the team')
    .option('--apply', 'make the changes')
    .action(async (team: string, options: Options & { owner: string; apply?: true }) => {
      const client = (await connectAsAdministrator(context, options)).waitingUpTo(ANSWER_MS)
      const path = `/api/v1/teams${pathOf(team, 'adoption')}`
      const { owner, apply } = options
      if (apply)
        return printChange(
          context,
          options,
          (await client.request('POST', path, { owner })) as TeamJson,
        )
      const json = (await client.request(
        'GET',
        `${path}?owner=${encodeURIComponent(owner)}`,
      )) as AdoptionJson
      print(context, options, { text: adoptionText(json), json })
    })
}

function printChange(context: CliContext, options: JsonOption, team: TeamJson): void {
  if (team.state === 'failed') throw new CommandFailure('FAILED', team.note ?? '')
  print(context, options, { text: teamsText([team]), json: team })
}

function pathOf(...steps: readonly string[]): string {
  return steps.map((step) => `/${encodeURIComponent(step)}`).join('')
}
