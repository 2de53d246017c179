import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { pid, umask } from 'node:process'
import { systemCode } from '../../errors.ts'
import type { TeamWork } from '../../launcher/service/team-folders.ts'
import { TEAMS_MARKER } from '../team.ts'
import { type AclKind, aclKindOf, buildAcl } from './acl.ts'
import { attributes, exists, type FolderOwner } from './folder-owner.ts'

/** Gives the keeper a directory that is missing, or empty and root's. Where that fails, `openDirectory` has the advice. */
export function prepareDirectory({ directory, keeper }: TeamWork): void {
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

/** Checks the directory, and opens its marker, which holds the locks of the folders. */
export function openDirectory({ directory, keeper }: TeamWork): { kind: AclKind; marker: number } {
  const found = fs.statSync(directory, { throwIfNoEntry: false })
  if (found?.uid !== keeper.uid || (found.mode & 0o027) !== 0o005) {
    throw new Error(
      `${directory} must belong to ${keeper.name} and have the mode 755. An administrator runs, on the file server if there is one: install -d -m 755 ${directory} && chown ${keeper.uid} ${directory}`,
    )
  }
  if (fs.readFileSync('/proc/sys/fs/protected_hardlinks', 'utf8').trim() !== '1') {
    throw new Error(
      "Users could link other users' files into a team folder. An administrator sets fs.protected_hardlinks = 1 with sysctl.",
    )
  }
  const kind = aclKindOf(attributes, directory)
  return { kind, marker: fs.openSync(join(directory, TEAMS_MARKER), 'a', 0o600) }
}

/** Throws unless a new file gets the ACL of its folder, also with the strictest umask. */
export function tryAcls(directory: string, kind: AclKind, keeper: FolderOwner): void {
  const folder = fs.mkdtempSync(join(directory, `.try-${pid}-`))
  let finding = 'the umask overrides them, as on NFS before 4.2'
  try {
    const grants = [{ isGroup: false, id: keeper.uid, canWrite: true }]
    attributes.write(folder, buildAcl(kind, grants, { mode: 0, isFolder: true }))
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

/**
 * Returns whether the command `mkdir` gives a folder in a team another mode than the system call does. That of uutils 0.8
 * derives the mode from the ids in the ACL, and these two ids lead to the sticky bit.
 */
export function isMkdirWrong(directory: string, kind: AclKind): boolean {
  // Only the keeper can enter the outer folder, so the accounts with these ids get no access.
  const outer = fs.mkdtempSync(join(directory, `.try-${pid}-`))
  const grants = [1000, 1001].map((id) => ({ isGroup: false, id, canWrite: true }))
  const team = join(outer, 'team')
  const [byCall, byCommand] = [join(team, 'by-call'), join(team, 'by-command')]
  try {
    umask(0o022)
    fs.mkdirSync(team)
    attributes.write(team, buildAcl(kind, grants, { mode: 0, isFolder: true }))
    fs.mkdirSync(byCall)
    execFileSync('mkdir', ['--', byCommand], { stdio: 'ignore' })
    return fs.statSync(byCommand).mode !== fs.statSync(byCall).mode
  } finally {
    fs.rmSync(outer, { recursive: true })
  }
}
