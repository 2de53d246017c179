import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { failed, ok, skipped, warning, type Check } from '../check.ts'
import { requireLocalHomes } from './local-homes.ts'

/** Checks the file that shows whether home directories are mounted. Without it, sessions could start in empty folders. */
export const homeMarker: Check = {
  name: 'home-marker',
  area: 'users',
  looksAt: 'the file that shows that home directories are mounted (launcher.home_marker)',
  async run({ config }) {
    const { home_marker: marker } = config.launcher
    if (marker === undefined) {
      requireLocalHomes(config)
      if (!config.cluster.enabled)
        return skipped('Not configured, which is fine for home directories on this server.')
      return warning(
        'If the shared home directories are not mounted, sessions start in empty ones.',
        'Create a file on the shared file system, such as /home/.atelier-homes, and set launcher.home_marker to it.',
      )
    }
    if (existsSync(marker)) return ok(`${marker} exists, so the home directories are mounted.`)
    return failed(
      `${marker} is missing, so sessions cannot start.`,
      `Mount the home directories (mount --all). If the file never existed, create it on the shared file system: touch ${marker}. To check the mount, run: findmnt --target ${dirname(marker)}`,
    )
  },
}
