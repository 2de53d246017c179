import { readdir } from 'node:fs/promises'
import { delimiter, isAbsolute, join } from 'node:path'
import type { InstallBuild } from '../install/build.ts'
import { CommandFailed } from '../install/command.ts'
import { rsessionIn } from '../install/installed.ts'
import { usableByAll } from '../system-programs.ts'
import { NEWEST_R, preloadFor, problemWithR } from './usable-r.ts'

const SYSTEM_FOLDERS = ['/usr/local/bin', '/usr/bin']
const SIDE_BY_SIDE = '/opt/R'

/**
 * Returns an R of the server that works with the build's rsession, or undefined. Root needs one that every account can
 * run. The first in the PATH wins, then the newest in /opt/R.
 */
export async function findSystemR(
  build: InstallBuild,
): Promise<{ program: string; version: string } | undefined> {
  for (const program of await candidates(build)) {
    if (build.root && !(await usableByAll(program))) continue
    const version = await usableVersion(build, program)
    if (version !== undefined) return { program, version }
  }
  return undefined
}

/** Returns the version of an R if the build's rsession can load it. That also needs R's shared library. */
export async function usableVersion(
  build: InstallBuild,
  program: string,
): Promise<string | undefined> {
  try {
    const version = /^R version (\S+)/m.exec(await build.run([program, '--version']))?.[1]
    if (version === undefined || problemWithR({ version }, NEWEST_R)) return undefined
    const home = /^\/.*$/m.exec(await build.run([program, 'RHOME']))?.[0] ?? ''
    // Without its own libR.so, the loader could take that of another R.
    await build.run(['test', '-e', join(home, 'lib', 'libR.so')])
    const environment = {
      // R CMD sets up the other libraries, but the R of conda-forge omits this folder.
      LD_LIBRARY_PATH: join(home, 'lib'),
      // Makes the loader resolve all functions at once.
      LD_BIND_NOW: '1',
      // Keeps the log out of the home directory.
      RS_LOGGER_TYPE: 'stderr',
    }
    const rsession = ['env', `LD_PRELOAD=${preloadFor(version)}`, rsessionIn(build.directory)]
    await build.run([program, 'CMD', ...rsession, '--version'], { environment })
    return version
  } catch (error) {
    if (error instanceof CommandFailed) return undefined
    throw error
  }
}

async function candidates(build: InstallBuild): Promise<readonly string[]> {
  const path = (build.environment['PATH'] ?? '').split(delimiter).filter(isAbsolute)
  const sideBySide = (await readdir(SIDE_BY_SIDE).catch((): string[] => []))
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .map((name) => join(SIDE_BY_SIDE, name, 'bin'))
  const folders = build.root ? [...SYSTEM_FOLDERS, ...path] : [...path, ...SYSTEM_FOLDERS]
  return [...new Set([...folders, ...sideBySide])].map((folder) => join(folder, 'R'))
}
