import { NODE_ACCOUNT } from '../paths.ts'
import { run, type Step, type StepContext } from '../step.ts'

/** Creates the directories of the homes and of team folders. Existing ones keep their owners and permissions. */
export function foldersStep({ answers, config, origin, server }: StepContext): Step | undefined {
  if (origin.kind === 'join') return undefined
  const homes = config.accounts.uids === undefined ? answers.homes : config.accounts.homes
  const teams = config.teams.directory
  return {
    name: 'folders',
    title: 'Folders',
    follows: ['configuration'],
    plan: () => ({
      actions: [
        server.stat(homes) === undefined && run('install', '-d', '-m', '755', homes),
        teams !== undefined &&
          server.stat(teams) === undefined &&
          run('install', '-d', '-m', '755', '-o', NODE_ACCOUNT, teams),
      ],
    }),
  }
}
