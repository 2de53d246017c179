import type { TeamWork } from '../../launcher/service/team-folders.ts'

/** The extended attribute that has a file's ACL, on file systems with POSIX ACLs and on NFS 4. */
export const ACL_NAMES = { posix: 'system.posix_acl_access', nfs4: 'system.nfs4_acl' } as const

/** The kind of ACLs of a file system. */
export type AclKind = keyof typeof ACL_NAMES

type Grants = TeamWork['grants']

const [READ, WRITE, EXECUTE] = [4, 2, 1]
const TAG = { owner: 1, user: 2, ownGroup: 4, group: 8, mask: 16, other: 32 } as const
const NO_ID = 0xff_ff_ff_ff

/** Flags and permissions of RFC 7530, section 6.2.1. Everybody may read attributes, and only the owner may change the ACL. */
const FLAG = { inherit: 0x3, group: 0x40 } as const
const MAY = { look: 0x12_00_80, own: 0x4_01_00, read: 0x9, write: 0x1_16, deleteChild: 0x40 }
const MAY_EXECUTE = 0x20

/**
 * Returns the extended attributes that open a file or folder to the members only. Editors get
 * what the owner has in `mode`, so that programs stay executable and Git's objects read-only.
 */
export function aclOf(
  kind: AclKind,
  grants: Grants,
  { mode, isFolder }: { readonly mode: number; readonly isFolder: boolean },
): readonly (readonly [name: string, value: Buffer])[] {
  const most = isFolder ? READ | WRITE | EXECUTE : READ | ((mode >> 6) & 7)
  if (kind === 'nfs4') return [[ACL_NAMES.nfs4, nfs4Acl(grants, most, isFolder)]]
  const names = [ACL_NAMES.posix, ...(isFolder ? ['system.posix_acl_default'] : [])]
  return names.map((name) => [name, posixAcl(grants, most)])
}

/** Returns whether an ACL has an entry for this uid. */
export function namesUser(kind: AclKind, acl: Buffer, uid: number): boolean {
  if (kind === 'nfs4') return acl.includes(xdrText(String(uid)))
  for (let at = 4; at + 8 <= acl.length; at += 8) {
    if (acl.readUInt16LE(at) === TAG.user && acl.readUInt32LE(at + 4) === uid) return true
  }
  return false
}

const bitsOf = (canWrite: boolean) => READ | EXECUTE | (canWrite ? WRITE : 0)

/** The format of linux/posix_acl_xattr.h. The kernel wants the entries in the order of their tags. */
function posixAcl(grants: Grants, most: number): Buffer {
  const entries: (readonly [tag: number, bits: number, id: number])[] = [
    [TAG.owner, most, NO_ID],
    [TAG.ownGroup, 0, NO_ID],
    [TAG.mask, most, NO_ID],
    [TAG.other, 0, NO_ID],
    ...grants.map(
      ({ isGroup, id, canWrite }) =>
        [isGroup ? TAG.group : TAG.user, bitsOf(canWrite), id] as const,
    ),
  ]
  const acl = Buffer.alloc(4 + 8 * entries.length)
  let at = acl.writeUInt32LE(2)
  for (const [tag, bits, id] of entries.toSorted((a, b) => a[0] - b[0] || a[2] - b[2])) {
    at = acl.writeUInt32LE(id, acl.writeUInt16LE(bits, acl.writeUInt16LE(tag, at)))
  }
  return acl
}

/** Without an inherited entry for OWNER@, the creator of a file could not read it. */
function nfs4Acl(grants: Grants, most: number, isFolder: boolean): Buffer {
  const entry = (who: string, bits: number, { flags = 0, more = 0 }) => {
    const write = MAY.write | (isFolder ? MAY.deleteChild : 0)
    const may = MAY.read | (bits & WRITE ? write : 0) | (bits & EXECUTE ? MAY_EXECUTE : 0)
    const head = [0, flags | (isFolder ? FLAG.inherit : 0), MAY.look | may | more]
    return Buffer.concat([...head.map(xdrNumber), xdrText(who)])
  }
  return Buffer.concat([
    xdrNumber(1 + grants.length),
    entry('OWNER@', most, { more: MAY.own }),
    ...grants.map(({ isGroup, id, canWrite }) =>
      entry(String(id), most & bitsOf(canWrite), { flags: isGroup ? FLAG.group : 0 }),
    ),
  ])
}

function xdrNumber(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

function xdrText(ascii: string): Buffer {
  const padded = ascii.padEnd(Math.ceil(ascii.length / 4) * 4, '\0')
  return Buffer.concat([xdrNumber(ascii.length), Buffer.from(padded)])
}
