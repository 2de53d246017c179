import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Config } from '../../../config.ts'
import { clustersOfType } from '../../../config/launcher-clusters.ts'
import { SYSTEM_PATH } from '../../../ides/ides.ts'
import { ownCommand } from '../../../system/own-command.ts'
import { packageCommand } from '../../../system/package-manager.ts'
import { CheckSkipped } from '../check-skipped.ts'
import { type Check, type Finding, ok, warning } from '../check.ts'

/** The programs that desktop.sh needs, with their packages in Debian. */
const PACKAGES = {
  'Xtigervnc or Xvnc': 'tigervnc-standalone-server',
  xauth: 'xauth',
  'dbus-run-session': 'dbus-daemon',
}
const FILLING = { 'matchbox-window-manager': 'matchbox-window-manager' }

/** Checks that this server has the programs for the desktops that it can run. */
export const desktops: Check = {
  name: 'desktops',
  area: 'server',
  looksAt: 'the programs that desktops need',
  run: async ({ config }) =>
    judgeDesktops(config, (program) =>
      `${SYSTEM_PATH}:/opt/TurboVNC/bin`
        .split(':')
        .some((folder) => existsSync(join(folder, program))),
    ),
}

/** Throws CheckSkipped if this server runs no desktop. */
export function judgeDesktops(config: Config, has: (program: string) => boolean): Finding {
  const local = clustersOfType(config, 'local')
  const here = Object.values(config.apps).filter(
    ({ kind, clusters = local }) =>
      kind === 'desktop' && clusters.some((name) => local.includes(name)),
  )
  if (here.length === 0) throw new CheckSkipped('No desktop runs on this server.')
  const needed = { ...PACKAGES, ...(here.some((app) => app.fill_window) && FILLING) }
  const missing = Object.entries(needed).filter(([program]) => !program.split(' or ').some(has))
  if (missing.length === 0) {
    return ok(`This server can show desktops. To try one, run: ${ownCommand('app check NAME')}`)
  }
  return warning(
    `Desktops need ${missing.map(([program]) => program).join(', ')}, which this server does not have.`,
    `Unless a module provides them, install them: ${packageCommand(missing.map(([, name]) => name))}`,
  )
}
