import { SSH_ONLY } from '../../config/ide-names.ts'
import { type AppTable, appsTable } from '../../config/tables/apps-table.ts'
import type { IdeCommand, IdeContext } from '../ide.ts'
import { sessionScript } from '../session-script.ts'

/** Only a node that does not know such sessions runs this command. */
const COMMAND = 'echo "This server needs an upgrade for sessions without an IDE." >&2; exit 1'

/** The session without an IDE is an app of every site, so that rows, limits and pages need no further kind. */
export const SSH_ONLY_APP = appsTable.parse({
  [SSH_ONLY]: {
    title: 'SSH only',
    description: 'For an editor or terminal on your own computer.',
    icon: 'terminal',
    command: COMMAND,
  },
})

/** Returns false for all apps of the site, also for one with the same name. */
export function isSshOnly({ command }: AppTable): boolean {
  return command === COMMAND
}

export function sshOnlyCommand(context: IdeContext): IdeCommand {
  return { script: sessionScript('ides/ssh/ssh-only.sh', context, {}), environment: {} }
}
