import { join } from 'node:path'
import { packageCommand } from '../../system/package-manager.ts'
import type { InstallBuild } from '../install/build.ts'
import { CommandFailed } from '../install/command.ts'
import { runNpm } from './install-npm.ts'
import { canInstallPackages, commandExists, installPackages } from '../install/system-packages.ts'

/**
 * Modules that need a compiler. Without them, VS Code cannot write its log files (the Output panel) or exit with its
 * parent.
 */
const NATIVE_MODULES = ['@vscode/spdlog', '@vscode/native-watchdog']

const COMPILER = ['g++', 'make', 'python3']

/** Installs a missing compiler if root can do so. VS Code works without it, so a failure is only a warning. */
export async function bringCompiler(build: InstallBuild): Promise<void> {
  const path = build.environment['PATH'] ?? ''
  const found = await Promise.all(COMPILER.map((name) => commandExists(name, path)))
  if (!found.includes(false) || !canInstallPackages(build)) return
  await attempt(build, () => installPackages(build, COMPILER))
}

/** Compiles the native modules of VS Code in the folder `vscode` with the Node in `node`. A failure is only a warning. */
export async function compileModules(
  build: InstallBuild,
  { vscode, node }: { vscode: string; node: string },
): Promise<void> {
  const rebuild = ['rebuild', '--ignore-scripts=false', '--foreground-scripts']
  await attempt(build, () =>
    runNpm(build, [...rebuild, ...NATIVE_MODULES], {
      cwd: vscode,
      // Uses this Node only here. npm reads the npmrc next to its own Node, and downloads may need the system's npmrc.
      node: join(node, 'bin'),
      environment: { npm_config_nodedir: node },
    }),
  )
}

async function attempt(build: InstallBuild, act: () => Promise<unknown>): Promise<void> {
  try {
    await act()
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error
    const mend = `sudo ${packageCommand(['-y', ...COMPILER], build.environment['PATH'])}`
    build.log.warn(
      { err: error, mend },
      'VS Code is installed, but without support for its own log files',
    )
  }
}
