import { z } from 'zod'
import { dataPaths, type Config } from '../config.ts'
import { needsInstallation } from '../ides/ide.ts'
import { hasOtherHosts, Ides } from '../ides/ides.ts'
import type { InstallOptions } from '../ides/install/options.ts'
import { installInTerminal, type Terminal } from '../ides/install/terminal.ts'
import type { Log } from '../log.ts'
import { IDE_NAMES, type BuiltInIde } from '../config/ide-names.ts'

export interface InstallContext {
  readonly config: Config
  readonly log: Log
  readonly root: boolean
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly signal: AbortSignal
  readonly terminal: Terminal
  /** Gets the warnings instead of the terminal. */
  readonly warn?: (text: string) => void
}

/** Installs missing and broken IDEs unless `ides.install` is false, and prints the progress. A failure is only a warning. */
export async function installMissing(context: InstallContext): Promise<void> {
  const { config, log } = context
  if (!config.ides.install) return
  const statuses = await new Ides({
    directory: dataPaths(config).ides,
    rserver: config.ides.rserver,
    hasOtherHosts: hasOtherHosts(config),
    log,
  }).list()
  const missing = statuses.filter(needsInstallation).map(({ name }) => name)
  if (missing.length > 0) await install(missing, context)
}

/**
 * Installs these IDEs, and with `update` also newer versions of installed ones. Returns false if one fails. Throws if a
 * name is unknown.
 */
export async function installNamed(
  names: readonly string[],
  context: InstallContext & { readonly update: boolean },
): Promise<boolean> {
  const wanted = names.map((name) => {
    const known = z.enum(IDE_NAMES).safeParse(name)
    if (known.success) return known.data
    throw new Error(`Unknown IDE ${name}. Valid names are: ${IDE_NAMES.join(', ')}`)
  })
  return install(wanted, context)
}

function install(
  names: readonly BuiltInIde[],
  context: InstallContext & { readonly update?: boolean },
): Promise<boolean> {
  const { config, ...rest } = context
  return installInTerminal(names, { ...rest, ...installSettings(config) })
}

/** Returns the options of an installation that come from the configuration. */
export function installSettings(
  config: Config,
): Pick<InstallOptions, 'directory' | 'extensions' | 'jupyter' | 'newestR' | 'account'> {
  const { user } = config.launcher
  return {
    directory: dataPaths(config).ides,
    extensions: {
      names: config.ides.vscode_extensions,
      gallery: config.ides.vscode_gallery,
      vsixDirectory: config.ides.vscode_vsix_directory,
    },
    jupyter: { packages: config.ides.jupyter_packages, versions: config.ides.jupyter_versions },
    newestR: config.ides.newest_r,
    ...(user !== undefined && { account: user }),
  }
}
