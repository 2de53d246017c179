import type { ImageStatus } from '../launcher/service/images/image-protocol.ts'
import type { ImageCopy, ImageVersion } from './image-store.ts'

/** Returns the current version of each image. `versions` is in the order of the store. */
export function currentVersions(versions: readonly ImageVersion[]): readonly ImageVersion[] {
  return versions.filter(({ name }, index) => versions[index - 1]?.name !== name)
}

/**
 * Decides what a server fetches and keeps. `awaited` has the digests of its waiting jobs. The version before the current one
 * stays for "Run again", because its source may be gone.
 */
export function planImages(
  versions: readonly ImageVersion[],
  awaited: ReadonlySet<string | undefined>,
): { readonly wanted: readonly ImageVersion[]; readonly kept: readonly string[] } {
  const current = currentVersions(versions)
  const previous = currentVersions(versions.filter((version) => !current.includes(version)))
  return {
    wanted: versions.filter((version) => current.includes(version) || awaited.has(version.digest)),
    kept: previous.map(({ digest }) => digest),
  }
}

/** Returns what a node has reported about a version. A failure counts only for the request that has caused it. */
export function findStatus(
  copies: readonly ImageCopy[],
  { name, digest, requestedAt }: ImageVersion,
): ImageStatus | undefined {
  return copies.find(
    (copy) =>
      copy.name === name &&
      copy.digest === digest &&
      (copy.state === 'ready' || copy.requestedAt === requestedAt),
  )
}

/** Returns why work waits for an image on a node. */
export function waitSentence(name: string, node: string, status: ImageStatus | undefined): string {
  const waiting = `Waiting until the server ${node} has fetched the image ${name}.`
  if (!status?.problem) return waiting
  return `${waiting} Its last attempt has failed, so please tell an administrator. ${status.problem}`
}
