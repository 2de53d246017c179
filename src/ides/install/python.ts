import { readdir } from 'node:fs/promises'
import { delimiter, dirname, isAbsolute, join } from 'node:path'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { packageCommand, packageManager } from '../../system/package-manager.ts'
import { lostPython, readVenv } from '../../environments/python/venv.ts'
import type { InstallBuild } from './build.ts'
import { CommandFailed } from './command.ts'
import { InstallError } from './error.ts'
import { familyPaths, installCommand } from './installed.ts'
import { canInstallPackages, installPackages } from './system-packages.ts'
import { usableByAll } from '../system-programs.ts'

const SYSTEM_FOLDERS = ['/usr/bin', '/usr/local/bin']

/** The oldest Python 3 that runs Jupyter, and the oldest that runs its current version. */
const OLDEST = 9
const CURRENT = 11

const PACKAGES = ['python3', 'python3-venv']

/** Prints the path of the real program if it is as new as its argument says and can create an environment with pip. */
const QUESTION =
  'import sys, venv, ensurepip; assert sys.version_info >= (3, int(sys.argv[1])); print("python", sys.executable)'

/**
 * Finds a Python from 3.9 on that can create virtual environments. Root needs one that every account can run, prefers
 * the system's, and installs the distribution's if there is none. Other users get the first one in their PATH. Throws
 * an InstallError with the command that installs Python and `ide`.
 */
export async function choosePython(build: InstallBuild, ide: BuiltInIde): Promise<string> {
  const current = (await wantsCurrent(build))
    ? await findOrInstall(build, CURRENT).catch((error: unknown) => {
        if (!(error instanceof CommandFailed)) throw error
      })
    : undefined
  const found = current ?? (await findOrInstall(build, OLDEST))
  if (found !== undefined) return found
  throw new InstallError(
    'There is no Python 3.9 or newer that can create virtual environments.',
    `sudo ${packageCommand(['-y', ...PACKAGES], build.environment['PATH'])} && ${installCommand(ide)}`,
  )
}

/**
 * Returns whether to pass over the Python 3.9 of Red Hat. A working build keeps an old Python, because users would otherwise get
 * empty personal environments.
 */
async function wantsCurrent({ root, environment, directory }: InstallBuild): Promise<boolean> {
  if (!root || packageManager(environment['PATH']) !== 'dnf') return false
  const venv = join(familyPaths(dirname(directory), 'jupyter').link, 'venv')
  const { version = `3.${CURRENT}` } = (await readVenv(venv)) ?? {}
  return Number(version.slice(2)) >= CURRENT || (await lostPython(venv)) !== undefined
}

async function findOrInstall(build: InstallBuild, minor: number): Promise<string | undefined> {
  const found = await findPython(build, minor)
  if (found !== undefined || !canInstallPackages(build)) return found
  await installPackages(build, PACKAGES)
  return findPython(build, minor)
}

async function findPython(build: InstallBuild, minor: number): Promise<string | undefined> {
  for (const candidate of await candidates(build)) {
    if (build.root && !(await usableByAll(candidate))) continue
    try {
      const output = await build.run([candidate, '-I', '-c', QUESTION, String(minor)])
      const program = /^python (\/.+)$/m.exec(output)?.[1]
      // A shim, such as pyenv's, runs a program at another path.
      if (program !== undefined && (!build.root || (await usableByAll(program)))) return program
    } catch {
      // Too old, without venv, or not a Python. Tries the next one.
    }
  }
  return undefined
}

async function candidates(build: InstallBuild): Promise<readonly string[]> {
  const path = (build.environment['PATH'] ?? '').split(delimiter).filter(isAbsolute)
  const folders = build.root ? [...SYSTEM_FOLDERS, ...path] : [...path, ...SYSTEM_FOLDERS]
  const named = folders.map((folder) => join(folder, 'python3'))
  // If python3 is too old, there may be a newer one with a versioned name.
  const versioned = await Promise.all(SYSTEM_FOLDERS.map(versionedPythons))
  return [...new Set([...named, ...versioned.flat()])]
}

async function versionedPythons(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch((): string[] => [])
  return names
    .filter((name) => /^python3\.\d+$/.test(name))
    .sort((a, b) => Number(b.slice(8)) - Number(a.slice(8)))
    .map((name) => join(folder, name))
}
