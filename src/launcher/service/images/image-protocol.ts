import { join } from 'node:path'
import { z } from 'zod'

/** The name that users choose. It is also the name of a folder in their homes. */
export const imageName = z
  .string()
  .regex(
    /^[a-z0-9][a-z0-9._-]{0,62}$/,
    'must have at most 63 lower-case letters, digits, dots, dashes and underscores, and begin with a letter or digit',
  )

/** The hash of an image's manifest, as registries name it. */
export const imageDigest = z.string().regex(/^sha256:[\da-f]{64}$/)

const IN_REGISTRY = /^docker:\/\/\w[\w.-]*(:\d+)?(\/[\w.-]+)*(:[\w.-]+)?(@sha256:[\da-f]{64})?$/
const IN_FILE = /^(oci|docker)-archive:\/\P{Cc}+$/u

/** Where skopeo gets an image. Its other transports would read the stores of daemons. */
export const imageSource = z
  .string()
  .max(1000)
  .refine(
    (source) => IN_REGISTRY.test(source) || IN_FILE.test(source),
    'must be docker://REGISTRY/NAME:TAG without a password, or oci-archive: or docker-archive: with the absolute path of a file',
  )

const wantedImage = z.object({
  digest: imageDigest,
  source: imageSource,
  /** When an administrator last asked for it. A later time ends the wait after a failure. */
  requestedAt: z.string().max(40),
})

export type WantedImage = Readonly<z.output<typeof wantedImage>>

/** What a server should have. It fetches the `wanted` images, and deletes all others but the `kept` ones and those in use. */
export const imageOrder = z.object({ wanted: z.array(wantedImage), kept: z.array(imageDigest) })

export type ImageOrder = z.output<typeof imageOrder>

/** Whether a server has an image. After a failure it waits, and then fetches the image again if that can help. */
export const imageStatus = z.object({
  state: z.enum(['ready', 'fetching', 'failed']),
  problem: z.string().max(1000).nullable().describe('Why the last attempt has failed.'),
})

export type ImageStatus = Readonly<z.output<typeof imageStatus>>

export const imageReport = z.object({
  /** In the order of `wanted`. */
  statuses: z.array(imageStatus),
  /** True if the server has no files of images. */
  isEmpty: z.boolean(),
})

export type ImageReport = z.output<typeof imageReport>

/** The images of a server. */
export interface ServerImages {
  /** Returns the digest that a source has now. Throws IMAGE_UNUSABLE with the reason. */
  resolve(source: string): Promise<string>
  /** Begins the work that an order needs, and returns the current state. */
  apply(order: ImageOrder): Promise<ImageReport>
}

/** Returns the `container.image` of a job for the local plugin. */
export function formatImageReference(name: string, digest: string): string {
  return `${name}@${digest}`
}

const imageReference = z.tuple([imageName, imageDigest])

/** Parses the result of `formatImageReference`; undefined for any other text. */
export function parseImageReference(text: string): { name: string; digest: string } | undefined {
  const { data } = imageReference.safeParse(text.split('@'))
  return data && { name: data[0], digest: data[1] }
}

/** In the folder of an image: its files, and the list of its variables as JSON. */
export const ROOT_FOLDER = 'rootfs'
export const VARIABLES_FILE = 'variables.json'

/** Returns the folder of an image, which exists only while it is complete. A job that runs there holds a shared lock on it. */
export function imageFolder(store: string, digest: string): string {
  return join(store, digest.replace(':', '-'))
}
