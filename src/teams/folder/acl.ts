import type { TeamWork } from '../../launcher/service/team-folders.ts'
import type { Attributes } from './attributes.ts'

/** The extended attribute that has a file's ACL, on file systems with POSIX ACLs and on NFS 4. */
export const ACL_NAMES = { posix: 'system.posix_acl_access', nfs4: 'system.nfs4_acl' } as const

/** The extended attribute that has the POSIX ACL for the new entries of a folder. */
export const DEFAULT_ACL = 'system.posix_acl_default'

/** The kind of ACLs of a file system. */
export type AclKind = keyof typeof ACL_NAMES

/** The extended attributes that make up an ACL. */
export type Acl = readonly (readonly [name: string, value: Buffer])[]

/** The users and groups of an ACL. An NFS server that maps ids returns names, such as `ada@example.org`. */
export type Grants = readonly (Omit<TeamWork['grants'][number], 'id'> & { id: number | string })[]

const [READ, WRITE, EXECUTE] = [4, 2, 1]
const TAG = { owner: 1, user: 2, ownGroup: 4, group: 8, mask: 16, other: 32 } as const
const NO_ID = 0xff_ff_ff_ff

/** Flags and permissions of RFC 7530, section 6.2.1. Everybody may read attributes, and only the owner may change the ACL. */
const FLAG = { inherit: 0x3, group: 0x40 } as const
const MAY = { look: 0x12_00_80, own: 0x4_01_00, read: 0x9, write: 0x1_16, deleteChild: 0x40 }
const MAY_EXECUTE = 0x20
const MAY_WRITE_DATA = 0x2
const TYPE = { allow: 0, deny: 1 } as const

/** Returns the kind of ACLs that the file system of a path would have. */
export function aclKindOf(attributes: Attributes, path: string): AclKind {
  return attributes.read(path, ACL_NAMES.nfs4).length > 0 ? 'nfs4' : 'posix'
}

/**
 * Returns the extended attributes that open a file or folder to the members only. Editors get
 * what the owner has in `mode`, so that programs stay executable and Git's objects read-only.
 */
export function buildAcl(
  kind: AclKind,
  grants: Grants,
  { mode, isFolder }: { readonly mode: number; readonly isFolder: boolean },
): Acl {
  const most = isFolder ? READ | WRITE | EXECUTE : READ | ((mode >> 6) & 7)
  if (kind === 'nfs4') return [[ACL_NAMES.nfs4, nfs4Acl(grants, most, isFolder)]]
  const names = [ACL_NAMES.posix, ...(isFolder ? [DEFAULT_ACL] : [])]
  return names.map((name) => [name, posixAcl(grants, most)])
}

/** Returns the extended attributes that replace an ACL with a plain mode. `isInherited` counts only on NFS 4. */
export function plainAcl(
  kind: AclKind,
  { mode, isFolder, isInherited }: { mode: number; isFolder: boolean; isInherited: boolean },
): Acl {
  const [owner, group, other] = [(mode >> 6) & 7, (mode >> 3) & 7, mode & 7]
  if (kind === 'posix') {
    const access = posixEntries([
      [TAG.owner, owner, NO_ID],
      [TAG.ownGroup, group, NO_ID],
      [TAG.other, other, NO_ID],
    ])
    // The kernel removes an ACL that has no entries.
    return [
      [ACL_NAMES.posix, access],
      ...(isFolder ? [[DEFAULT_ACL, posixEntries([])] as const] : []),
    ]
  }
  const flags = isInherited ? FLAG.inherit : 0
  const entries = nfs4Entries([
    [TYPE.allow, flags, nfs4Mask(owner, isFolder) | MAY.own, 'OWNER@'],
    [TYPE.allow, flags, nfs4Mask(group, isFolder), 'GROUP@'],
    [TYPE.allow, flags, nfs4Mask(other, isFolder), 'EVERYONE@'],
  ])
  return [[ACL_NAMES.nfs4, entries]]
}

/** Returns the users and groups that an ACL names. */
export function grantsIn(kind: AclKind, acl: Buffer): Grants {
  return kind === 'posix' ? posixGrants(acl) : nfs4Grants(acl)
}

/** Returns the bits for group and others that give no account more than this POSIX ACL does. */
export function plainRights(acl: Buffer): number {
  const shared = new Map<number, number>()
  for (let at = 4; at + 8 <= acl.length; at += 8) {
    const tag = acl.readUInt16LE(at)
    shared.set(tag, (shared.get(tag) ?? 7) & acl.readUInt16LE(at + 2))
  }
  const masked = (tag: number) => {
    const bits = shared.get(tag)
    return bits === undefined ? 7 : bits & (shared.get(TAG.mask) ?? 7)
  }
  const group = masked(TAG.ownGroup) & masked(TAG.user)
  return (group << 3) | ((shared.get(TAG.other) ?? 0) & masked(TAG.user) & masked(TAG.group))
}

function posixGrants(acl: Buffer): Grants {
  const grants = []
  for (let at = 4; at + 8 <= acl.length; at += 8) {
    const tag = acl.readUInt16LE(at)
    if (tag !== TAG.user && tag !== TAG.group) continue
    const canWrite = (acl.readUInt16LE(at + 2) & WRITE) !== 0
    grants.push({ isGroup: tag === TAG.group, id: acl.readUInt32LE(at + 4), canWrite })
  }
  return grants
}

/** Linux servers return each inheritable entry twice. */
function nfs4Grants(acl: Buffer): Grants {
  const grants = new Map<string, Grants[number]>()
  for (let at = 4; at + 16 <= acl.length; at += 16 + padded(acl.readUInt32BE(at + 12))) {
    const who = acl.toString('latin1', at + 16, at + 16 + acl.readUInt32BE(at + 12))
    if (acl.readUInt32BE(at) !== TYPE.allow || who.endsWith('@')) continue
    const isGroup = (acl.readUInt32BE(at + 4) & FLAG.group) !== 0
    const canWrite = (acl.readUInt32BE(at + 8) & MAY_WRITE_DATA) !== 0
    grants.set(`${isGroup} ${who}`, {
      isGroup,
      id: /^\d+$/.test(who) ? Number(who) : who,
      canWrite,
    })
  }
  return [...grants.values()]
}

const bitsOf = (canWrite: boolean) => READ | EXECUTE | (canWrite ? WRITE : 0)

function posixAcl(grants: Grants, most: number): Buffer {
  return posixEntries([
    [TAG.owner, most, NO_ID],
    [TAG.ownGroup, 0, NO_ID],
    [TAG.mask, most, NO_ID],
    [TAG.other, 0, NO_ID],
    ...grants.map(
      ({ isGroup, id, canWrite }) =>
        [isGroup ? TAG.group : TAG.user, bitsOf(canWrite), Number(id)] as const,
    ),
  ])
}

/** The format of linux/posix_acl_xattr.h. The kernel wants the entries in the order of their tags. */
function posixEntries(
  entries: readonly (readonly [tag: number, bits: number, id: number])[],
): Buffer {
  const acl = Buffer.alloc(4 + 8 * entries.length)
  let at = acl.writeUInt32LE(2)
  for (const [tag, bits, id] of entries.toSorted((a, b) => a[0] - b[0] || a[2] - b[2])) {
    at = acl.writeUInt32LE(id, acl.writeUInt16LE(bits, acl.writeUInt16LE(tag, at)))
  }
  return acl
}

type Nfs4Entry = readonly [type: number, flags: number, mask: number, who: string]

function nfs4Acl(grants: Grants, most: number, isFolder: boolean): Buffer {
  const flags = isFolder ? FLAG.inherit : 0
  const readers = grants.filter(({ isGroup, canWrite }) => !isGroup && !canWrite)
  const groupsWrite = grants.some(({ isGroup, canWrite }) => isGroup && canWrite)
  return nfs4Entries([
    // Without an inherited entry for OWNER@, the creator of a file could not read it.
    [TYPE.allow, flags, nfs4Mask(most, isFolder) | MAY.own, 'OWNER@'],
    // Unlike POSIX, NFS 4 adds up the entries of a user and of the user's groups.
    ...(groupsWrite ? readers : []).map(({ id }): Nfs4Entry => [
      TYPE.deny,
      flags,
      writeMask(isFolder),
      String(id),
    ]),
    ...grants.map(({ isGroup, id, canWrite }): Nfs4Entry => {
      const mask = nfs4Mask(most & bitsOf(canWrite), isFolder)
      return [TYPE.allow, flags | (isGroup ? FLAG.group : 0), mask, String(id)]
    }),
  ])
}

const writeMask = (isFolder: boolean) => MAY.write | (isFolder ? MAY.deleteChild : 0)

function nfs4Mask(bits: number, isFolder: boolean): number {
  const write = bits & WRITE ? writeMask(isFolder) : 0
  return MAY.look | (bits & READ ? MAY.read : 0) | write | (bits & EXECUTE ? MAY_EXECUTE : 0)
}

function nfs4Entries(entries: readonly Nfs4Entry[]): Buffer {
  const encoded = entries.flatMap(([type, flags, mask, who]) => [
    ...[type, flags, mask, who.length].map(xdrNumber),
    Buffer.from(who.padEnd(padded(who.length), '\0'), 'latin1'),
  ])
  return Buffer.concat([xdrNumber(entries.length), ...encoded])
}

function xdrNumber(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

const padded = (length: number) => Math.ceil(length / 4) * 4
