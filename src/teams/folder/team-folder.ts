import * as fs from 'node:fs'
import { join } from 'node:path'
import { pid, umask } from 'node:process'
import { errorMessage, systemCode } from '../../errors.ts'
import type { TeamReport, TeamWork } from '../../launcher/service/team-folders.ts'
import { PIN, pinnedPath } from '../../system/pinned.ts'
import { TEAM_BIN, TEAMS_MARKER } from '../team.ts'
import { ACL_NAMES, type AclKind, aclOf } from './acl.ts'
import { exists, Keeper, lockByte, readAttribute, writeAttributes } from './keeper.ts'
import { SharedTree } from './share-tree.ts'

const REPORT_MS = 1000
const EXAMPLES = 5

/**
 * Does one order for a team's folder, in a process of root that does nothing else. It ends early if `send` throws.
 * Problems are part of the last report.
 */
export function workOnTeamFolder(work: TeamWork, send: (report: TeamReport) => void): void {
  const report: TeamReport = { isDone: false, checked: 0, left: 0, examples: [], problem: null }
  let sentAt = performance.now()
  const onEntry = (left: string | undefined): void => {
    report.checked += 1
    if (left !== undefined && (report.left += 1) <= EXAMPLES) report.examples.push(left)
    if (performance.now() - sentAt < REPORT_MS) return
    sentAt = performance.now()
    send(report)
  }
  const folder = join(work.directory, work.name)
  try {
    prepareDirectory(work)
    const keeper = new Keeper(work.keeper)
    const { kind, marker } = openDirectory(work)
    if (work.operation === 'apply') {
      lockByte(marker, ownFolder(folder, keeper).ino % 2 ** 31)
      // The node may have given up this order while it waited for the lock.
      send(report)
      new SharedTree({ ...work, keeper, kind, onEntry }).share(folder)
    } else if (work.operation === 'remove') remove(folder)
    else {
      tryAcls(work.directory, kind, keeper)
      if (work.operation !== 'try') create(folder, keeper, work.operation === 'adopt')
    }
  } catch (error) {
    const code = systemCode(error)
    report.problem =
      code === undefined ? errorMessage(error) : `The file system reports ${code} for ${folder}.`
  }
  send({ ...report, isDone: true })
}

/** Gives the keeper a directory that is missing, or empty and root's. Where that fails, `openDirectory` has the advice. */
function prepareDirectory({ directory, keeper }: TeamWork): void {
  try {
    umask(0o022)
    if (!exists(directory)) fs.mkdirSync(directory)
    const { uid, mode } = fs.statSync(directory)
    const isUnused = uid === 0 && (mode & 0o022) === 0 && fs.readdirSync(directory).length === 0
    if (isUnused) fs.chownSync(directory, keeper.uid, keeper.gid)
  } catch {
    // NFS refuses root.
  }
}

function openDirectory({ directory, keeper }: TeamWork): { kind: AclKind; marker: number } {
  const found = fs.statSync(directory, { throwIfNoEntry: false })
  if (found?.uid !== keeper.uid || (found.mode & 0o027) !== 0o005) {
    throw new Error(
      `${directory} must belong to ${keeper.name} and have the mode 755. An administrator runs, on the file server if there is one: install -d -m 755 -o ${keeper.uid} ${directory}`,
    )
  }
  if (fs.readFileSync('/proc/sys/fs/protected_hardlinks', 'utf8').trim() !== '1') {
    throw new Error(
      "Users could link other users' files into a team folder. An administrator sets fs.protected_hardlinks = 1 with sysctl.",
    )
  }
  const kind = readAttribute(directory, ACL_NAMES.nfs4).length > 0 ? 'nfs4' : 'posix'
  return { kind, marker: fs.openSync(join(directory, TEAMS_MARKER), 'a', 0o600) }
}

/** Throws unless a new file gets the ACL of its folder, also with the strictest umask. */
function tryAcls(directory: string, kind: AclKind, keeper: Keeper): void {
  const folder = fs.mkdtempSync(join(directory, `.try-${pid}-`))
  let finding = 'the umask overrides them, as on NFS before 4.2'
  try {
    const grants = [{ isGroup: false, id: keeper.uid, canWrite: true }]
    writeAttributes(folder, aclOf(kind, grants, { mode: 0, isFolder: true }))
    umask(0o077)
    fs.writeFileSync(join(folder, 'file'), '')
    if ((fs.statSync(join(folder, 'file')).mode & 0o060) === 0o060) return
  } catch (error) {
    finding = systemCode(error) ?? String(error)
  } finally {
    fs.rmSync(folder, { recursive: true })
  }
  throw new Error(`ACLs do not work on the file system of ${directory} (${finding}).`)
}

/** The files of an existing folder may be those of a team that the database has lost. */
function create(folder: string, keeper: Keeper, mayHaveFiles: boolean): void {
  if (!exists(folder)) fs.mkdirSync(folder, 0o700)
  ownFolder(folder, keeper)
  if (mayHaveFiles || fs.readdirSync(folder).length === 0) return
  throw new Error(`${folder} exists and has files. Choose another name.`)
}

function ownFolder(folder: string, keeper: Keeper): fs.Stats {
  const found = fs.lstatSync(folder, { throwIfNoEntry: false })
  if (found?.isDirectory() === true && found.uid === keeper.uid) return found
  throw new Error(`${folder} is missing, or does not belong to the uid ${keeper.uid}.`)
}

/** Removes a folder that has at most an empty bin. */
function remove(folder: string): void {
  const bin = join(folder, TEAM_BIN)
  try {
    if (exists(bin)) {
      const pinned = pinnedPath(fs.openSync(bin, PIN | fs.constants.O_DIRECTORY))
      for (const name of fs.readdirSync(pinned).toSorted()) fs.rmdirSync(join(pinned, name))
      fs.rmdirSync(bin)
    }
    if (exists(folder)) fs.rmdirSync(folder)
  } catch (error) {
    const message = `${folder} is not empty. Remove its files, also the hidden ones, and empty its bin.`
    throw systemCode(error) === 'ENOTEMPTY' ? new Error(message) : error
  }
}
