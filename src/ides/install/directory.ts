import { chmod, mkdtemp, readdir, readFile, realpath, rename, rm, symlink } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { nanoid } from 'nanoid'
import { makeFolder } from '../../system/files/make-folder.ts'
import { type FamilyPaths, readBuild } from './installed.ts'
import { InstallError } from './error.ts'
import { foldersOfR, inheritLibraries, isLinkToCurrent } from './r-libraries.ts'
import { reachableByAll } from '../system-programs.ts'

/**
 * Creates the IDEs' folder. Throws an InstallError if root creates it where `account`, or any account without it, has
 * no access.
 */
export async function prepareIdesDirectory(
  directory: string,
  options: { root: boolean; account?: string },
): Promise<void> {
  const first = await makeFolder(directory)
  if (!options.root) return
  if (first !== undefined) await openFolders(first, directory)
  if (await canReach(directory, options.account)) return
  throw new InstallError(
    'The accounts of sessions cannot access the folder for IDEs.',
    `Set ides.directory (now ${directory}) to a folder that all accounts can access, such as /var/lib/atelier/ides.`,
  )
}

/** Opens the folders that we created, because our umask may be too strict for sessions. */
async function openFolders(first: string, last: string): Promise<void> {
  await chmod(last, 0o755)
  if (last !== first && dirname(last) !== last) await openFolders(first, dirname(last))
}

async function canReach(directory: string, account: string | undefined): Promise<boolean> {
  if (account === undefined) return reachableByAll(directory)
  const result = await execa('runuser', ['-u', account, '--', 'test', '-x', directory], {
    cwd: '/',
    stdin: 'ignore',
    timeout: 20_000,
    reject: false,
  })
  return !result.failed
}

/**
 * Returns the folder of a finished build that is linked into the IDEs' folder, or undefined for our own build.
 * Administrators who link a build also update it, for example on a server without access to a registry.
 */
export async function linkedFrom(directory: string, build: string): Promise<string | undefined> {
  return dirname(build) === (await realpath(directory)) ? undefined : build
}

export async function makeBuild(paths: FamilyPaths): Promise<string> {
  const build = await mkdtemp(paths.buildPrefix)
  await chmod(build, 0o755)
  return build
}

/** Makes this build the current installation of the family, atomically. The build that it replaces becomes the previous one. */
export async function publishBuild(paths: FamilyPaths, build: string): Promise<void> {
  await inheritLibraries(paths, build)
  const replaced = await readBuild(paths.link)
  if (replaced !== undefined) await link(paths, { from: paths.previous, to: replaced.build })
  await link(paths, { from: paths.link, to: build })
}

async function link(paths: FamilyPaths, { from, to }: { from: string; to: string }): Promise<void> {
  const draft = `${paths.buildPrefix}${nanoid(8)}`
  await symlink(basename(to), draft)
  try {
    await rename(draft, from)
  } catch (error) {
    await rm(draft, { force: true })
    throw error
  }
}

/** Removes leftovers of killed installers, and builds older than the previous one that no process uses. */
export async function removeOldBuilds(paths: FamilyPaths): Promise<void> {
  const directory = dirname(paths.link)
  const kept = await Promise.all(
    [paths.link, paths.previous].map((each) => realpath(each).then(basename, () => undefined)),
  )
  const old = (await readdir(directory)).filter(
    (name) =>
      (name.startsWith(basename(paths.buildPrefix)) ||
        name.startsWith(`${basename(paths.state)}.`)) &&
      !kept.includes(name),
  )
  const used = await buildsInUse(directory, old)
  const unused = old.filter((name) => !used.has(name))
  await Promise.all(unused.map((name) => removeBuild(paths, join(directory, name))))
}

async function removeBuild(paths: FamilyPaths, build: string): Promise<void> {
  if (await isLinkToCurrent(paths, build)) return
  const hasR = (await foldersOfR(build)).length > 0
  // With another name, a build that is removed only in part cannot hide the link.
  const doomed = hasR ? `${paths.buildPrefix}${nanoid(8)}` : build
  if (hasR) {
    await rename(build, doomed)
    await symlink(basename(paths.link), build)
  }
  await rm(doomed, { recursive: true, force: true, maxRetries: 3 })
}

/** Returns the names of the builds that a process of this server uses, by its command line or the files it has mapped. */
async function buildsInUse(
  directory: string,
  names: readonly string[],
): Promise<ReadonlySet<string>> {
  if (names.length === 0) return new Set()
  const real = await realpath(directory)
  const used = new Set<string>()
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    for (const file of ['cmdline', 'maps']) {
      // A process that has just exited has neither.
      const text = await readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '')
      for (const name of names) if (text.includes(`${real}/${name}/`)) used.add(name)
    }
  }
  return used
}
