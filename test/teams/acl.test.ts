import t from 'tap'
import { buildAcl, type Grants, grantsIn } from '../../src/teams/folder/acl.ts'
import { fc } from '../fixtures/properties.ts'

const [READ_DATA, WRITE_DATA, APPEND_DATA, DELETE_CHILD] = [0x1, 0x2, 0x4, 0x40]

const grants = fc.uniqueArray(
  fc.record({
    isGroup: fc.boolean(),
    id: fc.constantFrom(7, 1000, 12_345),
    canWrite: fc.boolean(),
  }),
  { selector: ({ isGroup, id }) => `${isGroup}${id}` },
)
const folderAcl = (kind: 'posix' | 'nfs4', all: Grants) =>
  buildAcl(kind, all, { mode: 0, isFolder: true })[0]?.[1] ?? Buffer.of()

/** Decides as a server with native NFS 4 ACLs: the first entry that matches and has the permission counts. */
function allows(acl: Buffer, user: { uid: number; gids: number[] }, permission: number): boolean {
  for (let at = 4; at < acl.length;) {
    const [type, flags = 0, mask = 0, length = 0] = [0, 4, 8, 12].map((n) =>
      acl.readUInt32BE(at + n),
    )
    const id = Number(acl.toString('ascii', at + 16, at + 16 + length))
    if ((flags & 0x40 ? user.gids.includes(id) : id === user.uid) && mask & permission)
      return type === 0
    at += 16 + 4 * Math.ceil(length / 4)
  }
  return false
}

t.test("with native NFS 4 ACLs, a user's own role wins over those of groups", async (t) => {
  const user = { uid: 1000, gids: [7, 1000] }
  const rule = fc.property(grants, (all) => {
    const own = all.filter(({ isGroup, id }) => !isGroup && id === user.uid)
    const held =
      own.length > 0 ? own : all.filter(({ isGroup, id }) => isGroup && user.gids.includes(id))
    const may = (permission: number) => allows(folderAcl('nfs4', all), user, permission)
    const isEditor = held.some(({ canWrite }) => canWrite)
    return (
      may(READ_DATA) === held.length > 0 &&
      [WRITE_DATA, APPEND_DATA, DELETE_CHILD].every((each) => may(each) === isEditor)
    )
  })
  await t.resolves(fc.assert(rule))
})

t.test("a folder's ACL gives its members back", async (t) => {
  const sorted = (all: Grants) =>
    all
      .map((each) => JSON.stringify(each))
      .toSorted()
      .join()
  const rule = fc.property(
    fc.constantFrom('posix', 'nfs4'),
    grants,
    (kind, all) => sorted(grantsIn(kind, folderAcl(kind, all))) === sorted(all),
  )
  await t.resolves(fc.assert(rule))
})
