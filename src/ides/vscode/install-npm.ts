import { delimiter, dirname } from 'node:path'
import { execPath } from 'node:process'
import { packageCommand } from '../../system/package-manager.ts'
import { installCommand } from '../install/installed.ts'
import type { InstallBuild, RunOptions } from '../install/build.ts'
import { InstallError } from '../install/error.ts'
import { commandExists } from '../install/system-packages.ts'

/** Runs npm like `build.run`, with the Node in the folder `node` if it is set. Throws an InstallError if npm is missing. */
export async function runNpm(
  build: InstallBuild,
  words: readonly string[],
  { node, environment, ...options }: RunOptions & { readonly node?: string } = {},
): Promise<void> {
  const path = await npmPath(build)
  const PATH = node === undefined ? path : `${node}${delimiter}${path}`
  await build.run(['npm', ...words], { ...options, environment: { ...environment, PATH } })
}

/**
 * Returns a PATH with `npm` and a suitable Node. It prefers the npm next to Atelier's own Node, which comes with the
 * system packages. Throws an InstallError if npm is missing.
 */
export async function npmPath(
  { environment }: Pick<InstallBuild, 'environment'>,
  own = dirname(execPath),
): Promise<string> {
  const path = environment['PATH'] ?? ''
  if (await commandExists('npm', own)) return `${own}${delimiter}${path}`
  if (await commandExists('npm', path)) return path
  throw new InstallError(
    "npm is missing, which installs VS Code. It is neither next to Atelier's Node nor in the PATH.",
    `sudo ${packageCommand(['-y', 'npm'], path)} && ${installCommand('vscode')}`,
  )
}

/** Returns the newest version of a package in this range. Throws CommandFailed if the registry does not answer. */
export async function newestVersion(
  build: InstallBuild,
  name: string,
  range: string,
): Promise<string | undefined> {
  const versions: string[] = []
  const onLine = (line: string) => {
    const version = /^\s*"(\d[^"]*)",?$/.exec(line)?.[1]
    if (version !== undefined) versions.push(version)
  }
  await runNpm(build, ['view', '--json', `${name}@${range}`, 'version'], { onLine })
  return versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1)
}
