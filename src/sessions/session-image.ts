import { parseImageReference } from '../launcher/service/images/image-protocol.ts'
import type { Launcher } from '../launcher/service/launcher.ts'
import type { ImageWork } from '../images/site-images.ts'
import type { Session } from './session.ts'

/** Begins the tag of a session's run that has its image, as NAME@DIGEST. */
export const IMAGE_TAG = 'atelier-image:'

/**
 * Returns the digest with which a session runs, if the work names the same image. Undefined for a session of another node, or
 * one that release 0.5.0 has started. Throws LAUNCHER_UNAVAILABLE.
 */
export async function findSessionDigest(
  launcher: Pick<Launcher, 'get'>,
  session: Pick<Session, 'jobId' | 'cluster' | 'options'> | undefined,
  { cluster = null, options }: ImageWork,
): Promise<string | undefined> {
  if (options?.image == null || options.image !== session?.options?.image) return undefined
  if (session.jobId === null || session.cluster !== cluster) return undefined
  const tag = (await launcher.get(session.jobId))?.tags.find((text) => text.startsWith(IMAGE_TAG))
  return tag && parseImageReference(tag.slice(IMAGE_TAG.length))?.digest
}
