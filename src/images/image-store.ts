import { z } from 'zod'
import { imageStatus, type WantedImage } from '../launcher/service/images/image-protocol.ts'

/** A digest that the name of an image stands for, or has stood for. */
export interface ImageVersion extends WantedImage {
  readonly name: string
}

/** Whether the server of a node has a version. */
export const imageCopy = imageStatus.extend({
  name: z.string(),
  digest: z.string(),
  requestedAt: z.string(),
})

export type ImageCopy = Readonly<z.output<typeof imageCopy>>

export interface NodeImages {
  readonly node: string
  readonly isOnline: boolean
  readonly copies: readonly ImageCopy[]
}

/** Stores the site's images. Every method throws DATABASE_UNAVAILABLE if the database does not respond. */
export interface ImageStore {
  /** Returns the versions of all images by name, the current one of a name first. */
  versions(): Promise<readonly ImageVersion[]>
  /** Makes a digest the current one of a name. Returns false if the name exists with `isNew`, or is missing without it. */
  put(version: Omit<ImageVersion, 'requestedAt'>, options: { isNew: boolean }): Promise<boolean>
  /** Removes all versions of a name. Returns false if there is none. */
  remove(name: string): Promise<boolean>
  nodes(): Promise<readonly NodeImages[]>
  report(node: string, copies: readonly ImageCopy[]): Promise<void>
}
