// What nodes and fronts find out about an installed RStudio Server. A node cannot read an image, so the front does that.
import { accessSync, constants, existsSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { succeeds, tryOr } from '../../system/fallbacks.ts'
import { readText } from '../../system/files/file-access.ts'

/** What the files around the program rserver say about it. */
export interface ServerInstallation {
  readonly file: string
  readonly version: string | null
  /** The program next to it that runs R; null if it is elsewhere. */
  readonly rsession: string | null
  /** True for Posit Workbench, which installs its rserver at the same path as RStudio Server. */
  readonly isWorkbench: boolean
}

/** Where the packages of RStudio Server install it. */
export const STANDARD_SERVER = '/usr/lib/rstudio-server/bin/rserver'

/** The options that private sessions need. RStudio Server has all of them since 2024.12. */
const REQUIRED_OPTIONS = [
  'secure-cookie-key-file',
  'server-data-dir',
  'database-config-file',
  'www-root-path',
  'www-socket',
]

/** Reads the installation of the program `file`. The version is in a file, because rserver has no option `--version`. */
export function readServerInstallation(file: string): ServerInstallation {
  const bin = dirname(tryOr(() => realpathSync(file), file))
  const version = parseServerVersion(readText(join(bin, '../VERSION')) ?? '')
  const rsession = join(bin, 'rsession')
  return {
    file,
    version,
    rsession: succeeds(() => accessSync(rsession, constants.X_OK)) ? rsession : null,
    isWorkbench: existsSync(join(bin, 'license-manager')),
  }
}

/** Returns the version in the text of the file VERSION, such as 2026.04.0+526. */
export function parseServerVersion(text: string): string | null {
  return /^\d+\.\d+\S*/.exec(text)?.[0] ?? null
}

/** Parses the options in the help of a program that uses Boost: one per line, with two dashes. */
export function optionsIn(help: string): ReadonlySet<string> {
  return new Set(
    [...help.matchAll(/^\s*(?:-\w \[ )?--([a-z][a-z0-9-]*)/gm)].map(([, name = '']) => name),
  )
}

/** Explains why a server whose help lists these options cannot run sessions. Returns undefined if it can. */
export function problemWithOptions(
  { file, version }: ServerInstallation,
  options: ReadonlySet<string>,
): string | undefined {
  if (options.size === 0) {
    return `RStudio Server does not start. It may lack a library, or /etc/rstudio/rserver.conf may have a key that it does not know. To see why, run: ${file} --help`
  }
  if (REQUIRED_OPTIONS.every((name) => options.has(name))) return undefined
  return `The installed RStudio Server (${version ?? 'unknown version'}) does not support private sockets. Sessions need 2024.12 or newer.`
}
