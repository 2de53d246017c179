import { access } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { Semaphore } from '../../system/semaphore.ts'
import { packageManager, packageNames } from '../../system/package-manager.ts'
import type { InstallBuild } from './build.ts'
import { CommandFailed } from './command.ts'

/** How long to wait for another installation of Debian packages, by Atelier or the system, in ms. */
const LOCK_TIMEOUT_MS = 5 * 60_000
const LOCKED = /Could not get lock|Unable to lock|was locked by another process/

/** IDEs are installed side by side, and `apt-get update` for one would replace the lists that apt reads for another. */
const apt = new Semaphore({ atOnce: 1 })

/** Installs packages, which have their names in Debian. Only for root on a system with apt or dnf. Throws CommandFailed. */
export function installPackages(build: InstallBuild, names: readonly string[]): Promise<void> {
  return apt.take(() => updateAndInstall(build, names))
}

async function updateAndInstall(build: InstallBuild, names: readonly string[]): Promise<void> {
  if (packageManager(build.environment['PATH']) === 'dnf') {
    // dnf updates its lists and waits for its lock itself.
    const options = ['-y', '--setopt=install_weak_deps=False']
    await build.run(['dnf', 'install', ...options, ...packageNames(names, 'dnf')])
    return
  }
  // Completes an interrupted installation, because apt refuses to work until then.
  await runAlone(build, ['dpkg', '--configure', '-a'])
  const retry = ['-o', 'Acquire::Retries=2']
  await runAlone(build, ['apt-get', ...retry, 'update'])
  const install = ['install', '-y', '--no-install-recommends', ...names]
  await runAlone(build, ['apt-get', ...retry, ...install])
}

/** Retries while packages are locked, because apt can wait for only one of its locks, and dpkg for none. */
async function runAlone(build: InstallBuild, words: readonly [string, ...string[]]): Promise<void> {
  const end = Date.now() + LOCK_TIMEOUT_MS
  for (;;) {
    try {
      await build.run(words)
      return
    } catch (error) {
      const isLocked = error instanceof CommandFailed && LOCKED.test(error.output)
      if (!isLocked || Date.now() > end) throw error
      await delay(1000)
    }
  }
}

export function canInstallPackages(build: InstallBuild): boolean {
  return build.root && packageManager(build.environment['PATH']) !== undefined
}

/** Returns whether a program with this name exists in the path, a list of folders like $PATH. */
export async function commandExists(name: string, path: string): Promise<boolean> {
  for (const directory of path.split(delimiter)) {
    try {
      await access(join(directory, name))
      return true
    } catch {
      // Tries the next folder.
    }
  }
  return false
}
