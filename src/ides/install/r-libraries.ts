import { existsSync } from 'node:fs'
import { copyFile, readdir, readlink, rename } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { type FamilyPaths, readBuild } from './installed.ts'

// The compiled R packages of users name the libraries of the build that compiled them, by folder and version. So a removed
// build leaves a link to the current one, and the current one has all versions that earlier builds had.

/** Returns the names of the folders in which a finished build has an R. */
export async function foldersOfR(build: string): Promise<readonly string[]> {
  const names = (await readdir(build).catch(() => [])).filter((name) => /^r(-[\d.]+)?$/.test(name))
  return names.length > 0 && (await readBuild(build)) !== undefined ? names : []
}

/** Returns whether a path is the link that a removed build has left. */
export async function isLinkToCurrent(paths: FamilyPaths, build: string): Promise<boolean> {
  return (await readlink(build).catch(() => '')) === basename(paths.link)
}

/** Copies into a build the shared libraries that only the Rs of the family's other builds have. */
export async function inheritLibraries(paths: FamilyPaths, build: string): Promise<void> {
  const directory = dirname(paths.link)
  for (const r of await foldersOfR(build)) {
    const target = join(build, r, 'lib')
    for (const other of (await readdir(directory)).map((name) => join(directory, name))) {
      if (!other.startsWith(paths.buildPrefix) || !(await foldersOfR(other)).includes(r)) continue
      const source = join(other, r, 'lib')
      const present = new Set(await readdir(target).catch(() => []))
      for (const name of (await libraryNames(source)).filter((each) => !present.has(each))) {
        await copyFile(join(source, name), join(target, '.inherited'))
        await rename(join(target, '.inherited'), join(target, name))
      }
    }
  }
}

/** Returns the names by which programs load the libraries of a folder: libxml2.so.2, but not its target libxml2.so.2.13.8. */
async function libraryNames(folder: string): Promise<readonly string[]> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => /\.so\.[\d.]+$/.test(name))
  return names.filter(
    (name) =>
      !names.some((other) => name.startsWith(`${other}.`)) && existsSync(join(folder, name)),
  )
}
