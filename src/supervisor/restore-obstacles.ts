import { join } from 'node:path'
import type { NamedAssignment, RestoreObstacle } from '../auth/accounts/restored-ids.ts'
import { privateGroup } from '../launcher/service/accounts/account-commands.ts'

/** The directories that the instructions name. */
interface Directories {
  readonly ledger: string
  readonly homes: string
  /** Undefined if the database is not the built-in one. */
  readonly postgres: string | undefined
}

/** Returns why a restore was refused, and what the administrator must do. */
export function describeObstacles(
  obstacles: readonly RestoreObstacle[],
  directories: Directories,
): string {
  return [
    'Nothing was restored, because Atelier has given out ids that conflict with the backup.',
    ...obstacles.map((obstacle) => `- ${describeObstacle(obstacle, directories)}`),
    'Then stop all nodes, and run this command again.',
  ].join('\n')
}

function describeObstacle(obstacle: RestoreObstacle, directories: Directories): string {
  const { name, id } = obstacle.later
  const home = join(directories.homes, name)
  switch (obstacle.kind) {
    case 'other-person':
      return `Another person than in the backup has signed in as ${name}. Start Atelier, and run "atelier user release ${name}".`
    case 'running-work':
      return `Sessions or jobs of ${name} have not ended, and use the new uid ${id}. Start Atelier, and stop them.`
    case 'owns-home':
      return `${home} belongs to the new uid ${id}, but ${name} has the uid ${obstacle.restored.id} in the backup. Move that folder away, and put the earlier home there with its numeric owner.`
    case 'reused-id':
      return describeReuse(obstacle, directories)
  }
}

function describeReuse(
  { restored, later }: RestoreObstacle,
  { ledger, homes, postgres }: Directories,
): string {
  const { name, id, isGroup } = later
  const removal = isGroup ? `groupdel ${name}` : `userdel ${name} && groupdel ${privateGroup(id)}`
  return [
    `The ${label(later)} has the id ${id}, which the backup has for the ${label(restored)}.`,
    `On each node where ${name} has that id, run "${removal} && rm ${join(ledger, `${id}.json`)} && systemctl restart atelier-launcher".`,
    ...(isGroup ? [] : [`Move ${join(homes, name)} away if it belongs to that id.`]),
    postgres === undefined
      ? 'Drop the database, and create it again.'
      : `Move the built-in database ${postgres} away.`,
  ].join(' ')
}

function label({ name, isGroup }: NamedAssignment): string {
  return `${isGroup ? 'group' : 'account'} ${name}`
}
