// RStudio gives an upload the mode of its temporary file, or the modes in its ZIP archive. In a team folder, the group's bits
// limit all entries of the ACL, so colleagues could not change these files.
import { execFile } from 'node:child_process'
import { chmod, readlink, realpath, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { PIN, withPinned } from '../../../system/files/pinned.ts'
import { type Call, inHome } from './calls.ts'

const GROUP_WRITES = 0o020
const STICKY = 0o1000
const SET_GROUP = 0o2000
const MAX_LIST_BYTES = 2 ** 26

/** Lets R complete an upload. In a folder of a team or a group, then gives colleagues the owner's permissions. */
export async function shareUpload({
  params: [token, isConfirmed],
  home,
  send,
}: Call): Promise<undefined> {
  const { filename, uploadedTempFile, targetDirectory } = (token ?? {}) as Record<string, unknown>
  if (isConfirmed !== true || typeof filename !== 'string' || typeof targetDirectory !== 'string')
    return
  const folder = await sharedFolder(inHome(targetDirectory, home), home).catch(() => undefined)
  if (folder === undefined) return
  const names = /zip$/i.test(filename) ? await namesIn(String(uploadedTempFile)) : []
  if (!(await send())) return
  for (const name of new Set([filename, ...names].flatMap(withParents))) {
    const path = join(folder, name)
    // An archive also names folders that belong to colleagues.
    if (path.startsWith(`${folder}/`)) await share(path).catch(() => undefined)
  }
}

/** Returns the path without links of a folder outside the home in which only colleagues gain from the group's bits. */
async function sharedFolder(path: string, home: string): Promise<string | undefined> {
  const folder = await realpath(path)
  if (`${folder}/`.startsWith(`${await realpath(home)}/`)) return undefined
  const { mode } = await stat(folder)
  const isOfColleagues = (mode & SET_GROUP) !== 0 || (await isClosedToOthers(folder))
  return isOfColleagues && (mode & (GROUP_WRITES | STICKY)) === GROUP_WRITES ? folder : undefined
}

/** Returns whether a folder, or one above it, has the mode of a team's top folder. */
async function isClosedToOthers(folder: string): Promise<boolean> {
  if (((await stat(folder)).mode & 0o777) === 0o770) return true
  return folder !== '/' && isClosedToOthers(dirname(folder))
}

/** Lists an archive with the program that RStudio uses to unpack it. */
function namesIn(archive: string): Promise<readonly string[]> {
  return promisify(execFile)('unzip', ['-Z1', archive], { maxBuffer: MAX_LIST_BYTES }).then(
    ({ stdout }) => stdout.split('\n'),
    () => [],
  )
}

function withParents(name: string): string[] {
  const parts = name.split('/').filter(Boolean)
  return parts.map((_, at) => parts.slice(0, at + 1).join('/'))
}

/** Follows no link, because a colleague could point it at a private file. */
function share(path: string): Promise<void> {
  return withPinned(Buffer.from(path), PIN, async (pinned) => {
    const found = await stat(pinned)
    const isPlain = found.isDirectory() || (found.isFile() && found.nlink === 1)
    if (!isPlain || (found.mode & GROUP_WRITES) !== 0 || (await readlink(pinned)) !== path) return
    await chmod(pinned, found.mode | ((found.mode & 0o700) >> 3))
  })
}
