import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { errorMessage, systemCode } from '../../errors.ts'
import { TEAM_NAME, type TeamReport, type TeamWork } from '../../launcher/service/team-folders.ts'
import { tryOr } from '../../system/fallbacks.ts'
import { PIN, pinnedPath } from '../../system/files/pinned.ts'
import { TEAM_BIN } from '../team.ts'
import { ACL_NAMES, DEFAULT_ACL } from './acl.ts'
import { recordDeletion, requireUnreserved } from './deleted-teams.ts'
import { attributes, exists, FolderOwner, lockByte } from './folder-owner.ts'
import { Progress } from './progress.ts'
import { SharedTree } from './share-tree.ts'
import { isMkdirWrong, openDirectory, prepareDirectory, tryAcls } from './teams-directory.ts'

/**
 * Does one order for a team's folder, in a process of root that does nothing else. It ends early if `send` throws.
 * Problems are part of the last report.
 */
export function workOnTeamFolder(work: TeamWork, send: (report: TeamReport) => void): void {
  const progress = new Progress(send)
  const folder = join(work.directory, work.name)
  try {
    // An empty directory may be a mount point whose file system is away, so a regular check must not prepare it.
    if (work.operation !== 'inspect') prepareDirectory(work)
    OPERATIONS[work.operation](work, folder, progress)
  } catch (error) {
    const code = systemCode(error)
    progress.report.problem =
      code === undefined ? errorMessage(error) : `The file system reports ${code} for ${folder}.`
  }
  send({ ...progress.report, isDone: true })
}

type Operation = (work: TeamWork, folder: string, progress: Progress) => void

const OPERATIONS: Readonly<Record<TeamWork['operation'], Operation>> = {
  try(work, _folder, { report }) {
    const { kind } = becomeKeeper(work, { triesAcls: true })
    report.isMkdirWrong = isMkdirWrong(work.directory, kind)
  },

  create(work, folder) {
    becomeKeeper(work, { triesAcls: true })
    requireUnreserved(work)
    if (!exists(folder)) fs.mkdirSync(folder, 0o700)
    const found = fs.lstatSync(folder)
    if (found.isDirectory() && found.uid === work.keeper.uid && isEmpty(folder)) return
    throw new Error(`${folder} exists and has files. Choose another name.`)
  },

  // An existing folder is that of a group, or of a team that the database has lost.
  adopt(work, folder) {
    const { keeper } = becomeKeeper(work, { triesAcls: true })
    if (!exists(folder)) {
      requireUnreserved(work)
      fs.mkdirSync(folder, 0o700)
    }
    withFolder(folder, (pinned) => {
      const isKeepers = fs.statSync(pinned).uid === keeper.uid
      if (!isKeepers && !(work.isAdopting && keeper.take(pinned))) throw notKeepers(work, folder)
    })
  },

  preview(work, folder, progress) {
    const { gid, mode } = fs.lstatSync(requireFolder(folder))
    const isOfGroup = gid !== 0 && (mode & 0o2050) === 0o2050
    if (!isOfGroup) throw new Error(`${folder} must belong to a group, with a mode such as 2770.`)
    const group = { isGroup: true, id: gid, canWrite: (mode & 0o020) !== 0 }
    progress.report.group = group
    // With this group, the keeper sees what its members see.
    const opened = becomeKeeper({ ...work, keeper: { ...work.keeper, gid } }, { triesAcls: true })
    const grants = [...work.grants, group]
    const tree = new SharedTree({ ...work, ...opened, grants, mayCopy: false, progress })
    progress.send()
    withFolder(folder, (pinned) => tree.shareContents(pinned))
  },

  apply(work, folder, progress) {
    const { keeper, kind, marker } = becomeKeeper(work)
    withFolder(folder, (pinned) => {
      lockByte(marker, fs.statSync(pinned).ino % 2 ** 31)
      // The node may have given up this order while it waited for the lock.
      progress.send()
      const tree = new SharedTree({ ...work, keeper, kind, progress })
      // Root's `rsync -a` gives the folder the owner of its source.
      const isKeepers = fs.statSync(pinned).uid === keeper.uid || keeper.take(pinned)
      if (!isKeepers) {
        tryOr(() => tree.shareTop(pinned), undefined)
        throw notKeepers(work, folder)
      }
      tree.shareTop(pinned)
      progress.report.fingerprints = { [work.name]: fingerprintOf(pinned) }
      tree.shareContents(pinned)
    })
  },

  inspect(work, _folder, { report }) {
    becomeKeeper(work)
    for (const name of fs.readdirSync(work.directory).filter((each) => TEAM_NAME.test(each))) {
      const folder = join(work.directory, name)
      report.fingerprints[name] = tryOr(() => withFolder(folder, fingerprintOf), '')
    }
  },

  remove(work, folder) {
    becomeKeeper(work)
    if (exists(folder) && !(removeEmptyBin(join(folder, TEAM_BIN)) && isEmpty(folder))) {
      throw new Error(
        `${folder} is not empty. Remove its files, also the hidden ones, and empty its bin.`,
      )
    }
    recordDeletion(work)
    if (exists(folder)) fs.rmdirSync(folder)
  },
}

function becomeKeeper(work: TeamWork, { triesAcls = false } = {}) {
  const keeper = new FolderOwner(work.keeper)
  const { kind, marker } = openDirectory(work)
  if (triesAcls) tryAcls(work.directory, kind, keeper)
  return { keeper, kind, marker }
}

/** Returns a text that changes with the access to a folder. NFS servers rewrite ACLs, so it covers what they return. */
function fingerprintOf(pinned: string): string {
  const { uid, mode } = fs.statSync(pinned)
  const hash = createHash('sha256').update(`${uid} ${mode}`)
  for (const name of [...Object.values(ACL_NAMES), DEFAULT_ACL])
    hash.update(attributes.read(pinned, name))
  return hash.digest('base64url')
}

function notKeepers({ keeper }: TeamWork, folder: string): Error {
  return new Error(
    `${folder} must belong to ${keeper.name}. An administrator runs, on the file server if there is one: chown ${keeper.uid} ${folder}`,
  )
}

/** Returns false if the bin has entries. */
function removeEmptyBin(bin: string): boolean {
  if (!exists(bin)) return true
  try {
    withFolder(bin, (pinned) => {
      for (const name of fs.readdirSync(pinned).toSorted()) fs.rmdirSync(join(pinned, name))
    })
    fs.rmdirSync(bin)
    return true
  } catch (error) {
    if (systemCode(error) === 'ENOTEMPTY') return false
    throw error
  }
}

const isEmpty = (folder: string) => fs.readdirSync(folder).length === 0

function requireFolder(path: string): string {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true) return path
  throw new Error(`${path} is missing, or is not a folder.`)
}

function withFolder<T>(path: string, use: (pinned: string) => T): T {
  const descriptor = fs.openSync(requireFolder(path), PIN | fs.constants.O_DIRECTORY)
  try {
    return use(pinnedPath(descriptor))
  } finally {
    fs.closeSync(descriptor)
  }
}
