import { readdir } from 'node:fs/promises'
import { delimiter, isAbsolute, join } from 'node:path'
import type { BuiltInIde } from '../../config/ide-names.ts'
import type { InstallBuild } from './build.ts'
import { InstallError } from './error.ts'
import { installCommand } from './installed.ts'
import { canInstallPackages, installPackages } from './system-packages.ts'
import { usableByAll } from '../system-programs.ts'

const SYSTEM_FOLDERS = ['/usr/bin', '/usr/local/bin']

/** Prints the path of the real program if it is new enough and can create an environment with pip. */
const QUESTION =
  'import sys, venv, ensurepip; assert sys.version_info >= (3, 9); print("python", sys.executable)'

/**
 * Finds a Python from 3.9 on that can create virtual environments. Root needs one that every account can run, prefers
 * the system's, and installs Debian's if there is none. Other users get the first one in their PATH. Throws
 * an InstallError with the command that installs Python and `ide`.
 */
export async function choosePython(build: InstallBuild, ide: BuiltInIde): Promise<string> {
  const found = await findPython(build)
  if (found !== undefined) return found
  if (await canInstallPackages(build)) {
    await installPackages(build, ['python3', 'python3-venv'])
    const installed = await findPython(build)
    if (installed !== undefined) return installed
  }
  throw new InstallError(
    'There is no Python 3.9 or newer that can create virtual environments.',
    `sudo apt-get install -y python3 python3-venv && ${installCommand(ide)}`,
  )
}

async function findPython(build: InstallBuild): Promise<string | undefined> {
  for (const candidate of await candidates(build)) {
    if (build.root && !(await usableByAll(candidate))) continue
    try {
      const output = await build.run([candidate, '-I', '-c', QUESTION])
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
