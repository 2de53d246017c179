import { readFile, readlink, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { type HeldLock, tryLock } from '../../system/process-lock.ts'
import { makeBuild, publishBuild, removeOldBuilds } from '../install/directory.ts'
import { buildIn } from '../install/family.ts'
import { type FamilyPaths, installCommand, ownProgram } from '../install/installed.ts'
import type { ExtensionChoice, InstallOptions } from '../install/options.ts'
import { fetchExtensions } from './fetch-extensions.ts'

/** VS Code's list of the extensions in a folder. */
const LIST = 'extensions.json'
/** The choice from which a folder was made. Only folders that have all extensions of their choice contain this file. */
const CHOICE = 'choice.json'
const LOCK_AGAIN_MS = 300

const listSchema = z.array(
  z.object({ identifier: z.object({ id: z.string() }), version: z.string() }),
)

/**
 * Installs the extensions for all users into a folder beside code-server's build, so that another list needs no new
 * build. Sessions copy them from there (copy-extensions.js). Returns the outcome, or undefined if there is nothing to
 * report. VS Code works without extensions, so a failure is only a warning.
 */
export async function installExtensions(options: InstallOptions): Promise<string | undefined> {
  const choice = options.extensions
  if (choice === undefined) return undefined
  const paths = extensionPaths(options.directory)
  // Our own link leads to a neighbour. Administrators who link another folder also update it.
  if ((await readlink(paths.link).catch(() => '')).includes('/')) return undefined
  const lock = await lockOf(paths, options.signal)
  try {
    const last = await readFile(join(paths.link, CHOICE), 'utf8').catch(() => '')
    if (last === JSON.stringify(choice) && options.update !== true) return undefined
    await writeFile(paths.log, '', { mode: 0o600 })
    return await replaceExtensions(choice, paths, options)
  } finally {
    await removeOldBuilds(paths).finally(() => lock.release())
  }
}

async function replaceExtensions(
  choice: ExtensionChoice,
  paths: FamilyPaths,
  options: InstallOptions,
): Promise<string | undefined> {
  const codeServer = (await ownProgram(options.directory, 'vscode'))?.words ?? []
  const directory = await makeBuild(paths)
  options.report({ step: 'Installing extensions', percent: 99 })
  const failure = await fetchExtensions({ choice, codeServer, directory, paths }, options)
  const [before, after] = await Promise.all([versionsIn(paths.link), versionsIn(directory)])
  const missing = choice.names.filter((name) => !after.has(name.replace(/@.*/, '').toLowerCase()))
  const problem = failure ?? missingProblem(missing, choice)
  // A failure must not take away what users have got so far.
  const isWorse = failure !== undefined && [...before.keys()].some((id) => !after.has(id))
  if (problem !== undefined) options.warn?.(warning(problem, missing, isWorse))
  if (isWorse) return undefined
  if (after.size === 0) await writeFile(join(directory, LIST), '[]')
  if (problem === undefined) await writeFile(join(directory, CHOICE), JSON.stringify(choice))
  await rm(join(directory, '.obsolete'), { force: true })
  await buildIn(directory, options, paths).run(['chmod', '-R', 'a+rX,go-w', directory])
  await publishBuild(paths, directory)
  const versions = [...after].map(([id, version]) => `${id} ${version}`).toSorted()
  return versions.length === 0 ? undefined : `extensions: ${versions.join(', ')}`
}

function missingProblem(missing: readonly string[], choice: ExtensionChoice): string | undefined {
  if (missing.length === 0) return undefined
  return `ides.vscode_extensions names more than ${choice.vsixDirectory ?? 'the gallery'} has.`
}

function warning(problem: string, missing: readonly string[], isKept: boolean): string {
  const lacking = missing.length === 0 ? '' : ` Not installed: ${missing.join(', ')}.`
  return [
    `Warning: VS Code works, but not all its extensions could be installed. ${problem}`,
    isKept ? ' The extensions that were installed before stay.' : lacking,
    '\n  How to fix it: check ides.vscode_extensions and ides.vscode_gallery, or put .vsix files into',
    ` ides.vscode_vsix_directory. Then run: ${installCommand('vscode')}`,
  ].join('')
}

/** Returns the versions of the extensions in a folder, by their names in lower case. */
async function versionsIn(directory: string): Promise<ReadonlyMap<string, string>> {
  const text = await readFile(join(directory, LIST), 'utf8').catch(() => '[]')
  const list = listSchema.parse(JSON.parse(text))
  return new Map(list.map(({ identifier, version }) => [identifier.id.toLowerCase(), version]))
}

/** The prefix differs from that of code-server's builds, whose installer removes all others with its prefix. */
export function extensionPaths(directory: string): FamilyPaths {
  const link = join(directory, 'vscode-extensions')
  const buildPrefix = join(directory, '.extensions-')
  return {
    link,
    previous: `${link}.previous`,
    buildPrefix,
    state: `${link}.state.json`,
    lock: `${link}.lock`,
    log: `${link}.log`,
  }
}

async function lockOf(paths: FamilyPaths, signal: AbortSignal): Promise<HeldLock> {
  for (;;) {
    const lock = await tryLock(paths.lock)
    if (lock !== undefined) return lock
    await delay(LOCK_AGAIN_MS, undefined, { signal })
  }
}
