import { constants, type Stats } from 'node:fs'
import { lstat, mkdir, stat } from 'node:fs/promises'
import { homedir } from 'node:os'
import { posix } from 'node:path'
import { AtelierError, ignoring } from '../errors.ts'
import { makeFolder } from '../system/files/make-folder.ts'
import { PIN, withPinned } from '../system/files/pinned.ts'
import { TEAMS_MARKER } from '../teams/team.ts'
import { disk } from './disk.ts'
import { type Bytes, contains, onDisk, realPath, shownText } from './path-text.ts'

/** New files in a folder with this bit get the folder's group. Folders inherit it. */
export const SET_GROUP = 0o2000

/** A team folder, or the folder of a group with the setgid bit. Colleagues may change whatever arrives there. */
export interface Shared {
  /** Its path without links. */
  readonly top: Bytes
  /** The permissions that the folder gives to all other users. */
  readonly others: number
  /** True if ACLs give the access, and not the group. */
  readonly isTeam?: true
}

/** The shared folders of an entry before and after a move or copy. */
export interface Crossing {
  readonly leaves?: Shared | undefined
  readonly enters?: Shared | undefined
}

/** Returns the shared folder that a folder is in, or will be in once it exists. */
export async function findSharedFolder(folder: Bytes): Promise<Shared | undefined> {
  const real = await realPath(folder).catch(() => undefined)
  if (real === undefined)
    return folder === '/' ? undefined : findSharedFolder(posix.dirname(folder))
  const chain: { readonly path: Bytes; readonly found: Stats | undefined }[] = []
  for (let path = real; chain.at(-1)?.path !== '/'; path = posix.dirname(path)) {
    chain.push({ path, found: await stat(onDisk(path)).catch(() => undefined) })
  }
  for (const [n, { path, found }] of chain.entries()) {
    // Asks for the marker only here, because each name in a folder of autofs starts a search.
    const isLikely = found !== undefined && (found.mode & 0o777) === 0o770
    if (!isLikely || found.uid !== chain[n + 1]?.found?.uid) continue
    const marker = await lstat(onDisk(`${posix.dirname(path)}/${TEAMS_MARKER}`)).catch(() => null)
    if (marker?.uid === found.uid) return { top: path, others: 0, isTeam: true }
  }
  const own = chain[0]?.found
  const isOfGroup = (found: Stats | undefined) =>
    found?.gid === own?.gid && found?.dev === own?.dev && ((found?.mode ?? 0) & 0o3020) === 0o2020
  const top = chain[chain.findIndex(({ found }) => !isOfGroup(found)) - 1]
  // Kubernetes gives whole homes this mode.
  const home = await realPath(Buffer.from(homedir()).toString('latin1')).catch(() => undefined)
  const above = chain.find(({ path }) => path === home)?.found
  if (top === undefined || (above?.gid === own?.gid && above?.dev === own?.dev)) return undefined
  return { top: top.path, others: (own?.mode ?? 0) & 0o005 }
}

/** Returns the mode that gives colleagues the owner's permissions. With an ACL, the group's bits limit all its entries. */
function sharedMode({ others }: Shared, found: Pick<Stats, 'mode' | 'isDirectory'>): number {
  if (found.isDirectory()) return 0o770 | (found.mode & (SET_GROUP | others))
  return (found.mode & (0o700 | others)) | ((found.mode & 0o700) >> 3)
}

/** Returns the permissions of an entry at its new place. In a team, the group's bits were those of the members. */
export function modeAfter(
  { leaves, enters }: Crossing,
  found: Pick<Stats, 'mode' | 'isDirectory'>,
): number {
  if (enters) return sharedMode(enters, found) & 0o777
  if (leaves) return found.mode & (leaves.isTeam ? 0o700 : 0o755)
  return found.mode & 0o777
}

/** Opens a new file or folder of the user to the colleagues, whatever the umask. Does nothing outside shared folders. */
export async function share(shared: Shared | undefined, path: Bytes): Promise<void> {
  if (shared === undefined) return
  await withPinned(onDisk(path), PIN, async (pinned) => {
    const found = await disk.stat(pinned)
    // Some NFS servers drop the ACL at each change of the mode.
    if ((found.mode & 0o020) === 0) await disk.chmod(pinned, sharedMode(shared, found))
  }).catch(() => undefined)
}

/** Creates a folder, with the folders above it that are missing. In a shared folder, they are shared too. */
export async function makeFolderIn(shared: Shared | undefined, path: Bytes): Promise<void> {
  if (shared === undefined) return void (await makeFolder(onDisk(path)))
  if ((await stat(onDisk(path)).catch(() => undefined))?.isDirectory() === true) return
  await makeFolderIn(shared, posix.dirname(path))
  await within(shared, path, async (at) => {
    await mkdir(onDisk(at)).catch(ignoring('EEXIST'))
    await share(shared, at)
  })
}

/**
 * Calls `use` with a path to the same entry that no colleague can redirect. Throws FILE_CLOSED if a link leads out of the
 * shared folder. Without a shared folder, `use` gets the path itself.
 */
export async function within<T>(
  shared: Shared | undefined,
  path: Bytes,
  use: (at: Bytes) => Promise<T>,
): Promise<T> {
  if (shared === undefined) return use(path)
  const folder = posix.dirname(path)
  return withPinned(onDisk(folder), constants.O_DIRECTORY, async (pinned) => {
    if (!contains(shared.top, (await disk.readlink(pinned)).toString('latin1'))) {
      const message = `${shownText(path)} is outside of the shared folder ${shownText(shared.top)}.`
      throw new AtelierError('FILE_CLOSED', message)
    }
    return use(`${pinned}/${posix.basename(path)}`).catch((error: unknown) => {
      if (!(error instanceof AtelierError)) throw error
      const message = error.message.split(`${pinned}/`).join(`${shownText(folder)}/`)
      throw new AtelierError(error.code, message)
    })
  })
}
