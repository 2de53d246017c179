import { dirname } from 'node:path'
import { findAccount } from '../../../system/accounts/accounts.ts'
import { failed, ok, skipped, warning, type Check } from '../check.ts'
import type { DoctorContext } from '../doctor-context.ts'
import { findRemoteMount } from './home-mount.ts'
import { requireLocalHomes } from './local-homes.ts'
import { runOwnScript, runScript } from './run-script.ts'

/** Checks the file that shows whether home directories are mounted. Without it, sessions could start in empty folders. */
export const homeMarker: Check = {
  name: 'home-marker',
  area: 'users',
  looksAt: 'the file that shows that home directories are mounted (launcher.home_marker)',
  async run(context) {
    const { config } = context
    const { home_marker: marker } = config.launcher
    if (marker === undefined) {
      requireLocalHomes(config)
      const mount = findRemoteMount(await homeOf(context))
      if (mount === undefined && !config.cluster.enabled)
        return skipped('Not configured, which is fine for home directories on this server.')
      const homes = mount ? `home directories from ${mount.source}` : 'shared home directories'
      return warning(
        `If the ${homes} are not mounted, sessions start in empty ones.`,
        'Create a file on the shared file system, such as /home/.atelier-homes, and set launcher.home_marker to it.',
      )
    }
    const seen = await runOwnScript('[ ! -e "$1" ] || echo exists', [marker]).catch(() => 'silent')
    if (seen === 'exists') return ok(`${marker} exists, so the home directories are mounted.`)
    const check = `findmnt --target ${dirname(marker)}`
    if (seen === 'silent') {
      return failed(
        `${marker} does not respond, so sessions cannot start.`,
        `Check the file server of the home directories: ${check}`,
      )
    }
    return failed(
      `${marker} is missing, so sessions cannot start.`,
      `Mount the home directories (mount --all). If the file never existed, create it on the shared file system: touch ${marker}. To check the mount, run: ${check}`,
    )
  },
}

/** Returns the home of the checked account with its links resolved, or the usual place of homes. */
async function homeOf({ user, account: self }: DoctorContext): Promise<string> {
  const account = user === undefined ? undefined : await findAccount(user)
  if (account === undefined) return '/home'
  return runScript(account, 'cd "$1" && pwd -P', [account.home], self).catch(() => account.home)
}
