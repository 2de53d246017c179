import { existsSync } from 'node:fs'
import { appendFile, readlink, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { type HeldLock, tryLock } from '../../system/process-lock.ts'
import { prepareIdesDirectory, publishBuild, removeOldBuilds } from './directory.ts'
import { isLinkToCurrent } from './r-libraries.ts'
import { buildIn } from './family.ts'
import {
  type Description,
  DESCRIPTION_FILE,
  descriptionSchema,
  findObstacles,
  ownPlatform,
  PART_TITLES,
  partPaths,
  tar,
} from './ide-file.ts'
import { type InstallPlans, plansFor } from './install-ide.ts'
import { readBuild } from './installed.ts'
import type { InstallOptions } from './options.ts'

type Part = Description['parts'][number]
type UnpackOptions = Omit<InstallOptions, 'ide'>

/**
 * Installs the IDEs of a file that `packIdes` has written, and returns its description. Sessions get them only after
 * all have been tried. Throws an error for users, and then nothing has changed.
 */
export async function unpackIdes(
  file: string,
  options: UnpackOptions,
  plans: InstallPlans = plansFor(options),
): Promise<Description> {
  const description = await describedIn(file, options.signal)
  await prepareIdesDirectory(options.directory, options)
  const directory = await realpath(options.directory)
  const obstacles = findObstacles(description, {
    ...(await ownPlatform()),
    directory,
    has: existsSync,
  })
  if (obstacles.length > 0) {
    throw new Error([`The IDEs in ${file} cannot run on this server:`, ...obstacles].join('\n  '))
  }
  const locks: HeldLock[] = []
  try {
    for (const part of description.parts) locks.push(await lockOf(part, directory))
    await install(file, description.parts, { ...options, directory }, plans)
  } finally {
    for (const lock of locks) await lock.release()
  }
  return description
}

async function describedIn(file: string, signal: AbortSignal): Promise<Description> {
  const failure = `${file} is not a file that "atelier ide pack" of this version has written.`
  if (!existsSync(file)) throw new Error(`There is no file ${file}.`)
  const text = await tar(
    ['--extract', '--to-stdout', '--occurrence', '--file', file, DESCRIPTION_FILE],
    failure,
    signal,
  )
  try {
    return descriptionSchema.parse(JSON.parse(text))
  } catch (cause) {
    throw new Error(failure, { cause })
  }
}

async function lockOf({ name }: Part, directory: string): Promise<HeldLock> {
  const paths = partPaths(directory, name)
  const target = await readlink(paths.link).catch(() => '')
  if (target.includes('/'))
    throw new Error(`${paths.link} is linked from ${target}. Update it there, or remove the link.`)
  const lock = await tryLock(paths.lock)
  if (lock !== undefined) return lock
  throw new Error(
    `Another process is installing ${PART_TITLES[name]}. Try again when it has ended.`,
  )
}

async function install(
  file: string,
  parts: readonly Part[],
  options: UnpackOptions,
  plans: InstallPlans,
): Promise<void> {
  const { directory, signal, report } = options
  const buildOf = ({ folder }: Part) => join(directory, folder)
  // A build that stays after this is complete, while a killed command may have left a part of one.
  for (const { name } of parts) await removeOldBuilds(partPaths(directory, name))
  // An old file may bring a removed build back.
  const links = new Set<Part>()
  for (const part of parts) {
    if (await isLinkToCurrent(partPaths(directory, part.name), buildOf(part))) links.add(part)
  }
  for (const part of links) await rm(buildOf(part))
  const fresh = parts.filter((part) => !existsSync(buildOf(part)))
  try {
    if (fresh.length > 0) {
      report({ step: 'Unpacking', percent: 0 })
      const how = ['--extract', '--no-same-owner', '--preserve-permissions', '-C', directory]
      await tar(
        [...how, '--file', file, ...fresh.map(({ folder }) => folder)],
        `Cannot unpack ${file}.`,
        signal,
      )
    }
    for (const part of parts) await tryOut(part, options, plans)
  } catch (error) {
    for (const part of fresh)
      await rm(buildOf(part), { recursive: true, force: true, maxRetries: 3 })
    for (const part of links) await symlink(part.name, buildOf(part))
    throw error
  }
  for (const part of parts) {
    const paths = partPaths(directory, part.name)
    const current = await realpath(paths.link).catch(() => '')
    if (basename(current) !== part.folder) await publishBuild(paths, buildOf(part))
    await removeOldBuilds(paths)
  }
}

async function tryOut(
  { name, folder }: Part,
  options: UnpackOptions,
  plans: InstallPlans,
): Promise<void> {
  if (name === 'vscode-extensions') return
  const [plan, title, paths] = [plans[name], PART_TITLES[name], partPaths(options.directory, name)]
  const build = buildIn(join(options.directory, folder), options, paths)
  options.report({ step: `Trying ${title}`, percent: 99 })
  await writeFile(paths.log, '', { mode: 0o600 })
  try {
    await plan.versions(build)
    await plan.tryOut(build)
  } catch (cause) {
    options.signal.throwIfAborted()
    await appendFile(paths.log, `${String(cause)}\n`)
    throw new Error(
      `${title} does not work on this server, so no IDE was changed. The end of ${paths.log} says why.`,
      { cause },
    )
  }
  if ((await readBuild(build.directory))?.installed.recipe === plan.recipe) return
  options.warn?.(
    `Warning: ${title} was built by another version of Atelier, or with other settings in [ides]. It works, but "atelier ide install" would build it again.`,
  )
}
