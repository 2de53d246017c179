import { pinnedPath } from '../system/files/pinned.ts'
import { ACL_NAMES, grantsIn, plainRights } from '../teams/folder/acl.ts'
import { type Attributes, bindAttributes } from '../teams/folder/attributes.ts'

let loading: Promise<Attributes | undefined> | undefined

/**
 * Returns the mode for a copy that lacks the ACL of its open original. With an ACL, the group's bits are the mask, and a named
 * user may have fewer rights than all others. Where koffi is missing, the mode stays.
 */
export async function modeWithoutAcl(descriptor: number, mode: number): Promise<number> {
  if ((mode & 0o077) === 0) return mode
  loading ??= import('koffi')
    .then(({ default: koffi }) => bindAttributes(koffi))
    .catch(() => undefined)
  const attributes = await loading
  if (!attributes?.hasAny(descriptor)) return mode
  const original = pinnedPath(descriptor)
  const posix = attributes.read(original, ACL_NAMES.posix)
  if (posix.length > 0) return mode & (~0o077 | plainRights(posix))
  const isShared = grantsIn('nfs4', attributes.read(original, ACL_NAMES.nfs4)).length > 0
  return isShared ? mode & ~0o077 : mode
}
