import { asAtelierError } from '../../../errors.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { orderNow } from '../../../teams/teams.ts'
import { type Check, failed, ok, skipped, warning } from '../check.ts'

const WRONG_MKDIR = warning(
  "This server's mkdir gives new folders of teams a wrong mode, as that of Ubuntu 26.04 does. With the sticky bit, editors cannot replace or delete the files of colleagues.",
  `Install GNU's coreutils. On Ubuntu: apt-get install --allow-remove-essential coreutils-from-gnu coreutils-from-uutils-. Then repair each team: ${ownCommand('team repair NAME')}`,
)

/** Lets the Launcher try ACLs in the directory of team folders. */
export const teamFolders: Check = {
  name: 'team-folders',
  area: 'users',
  looksAt: 'the file system of team folders (teams.directory)',
  isFor: (config) => config.teams.directory !== undefined,
  async run({ config, launcher }) {
    try {
      const order = launcher.orderForTeam.bind(launcher)
      const { isMkdirWrong } = await orderNow({ order }, { operation: 'try', name: 'doctor' })
      if (isMkdirWrong === true) return WRONG_MKDIR
      return ok(`ACLs work in ${config.teams.directory}, and new files inherit them.`)
    } catch (error) {
      const { code, message } = asAtelierError(error)
      if (code === 'LAUNCHER_UNAVAILABLE') return skipped('The Launcher does not run.')
      return failed(
        message,
        'docs/administrators/team-folders.md has the steps, also without ACLs.',
      )
    }
  },
}
