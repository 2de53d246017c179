import { asAtelierError } from '../../../errors.ts'
import { orderNow } from '../../../teams/teams.ts'
import { type Check, failed, ok, skipped } from '../check.ts'

/** Lets the Launcher try ACLs in the directory of team folders. */
export const teamFolders: Check = {
  name: 'team-folders',
  area: 'users',
  looksAt: 'the file system of team folders (teams.directory)',
  isFor: (config) => config.teams.directory !== undefined,
  async run({ config, launcher }) {
    try {
      const order = launcher.orderForTeam.bind(launcher)
      await orderNow({ order }, { operation: 'try', name: 'doctor' })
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
