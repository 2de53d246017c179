import { closeSync, constants, lstatSync, openSync, readdirSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { invalidRequest } from '../../service/plugin-error.ts'

/** The usual endings of images. Only other files are opened, because the directory may be large and on a file server. */
const IMAGE_NAME = /\.(sif|simg|img|sqsh|sqfs|squashfs)$/i
/** SIF has its mark after a first line of 32 bytes, and SquashFS at the beginning. */
const IMAGE_START = /^(?:.{32}SIF_MAGIC|hsqs)/s
const START_BYTES = 48

/** The directory with the images that jobs may use; undefined if they cannot run in containers. */
interface ImagePlace {
  readonly imageDirectory: string | undefined
}

/** Returns the names of the images that jobs may use: image files, and directories with an unpacked image. */
export function listImages({ imageDirectory }: ImagePlace): string[] {
  if (imageDirectory === undefined) return []
  try {
    const names = readdirSync(imageDirectory).filter((name) => !name.startsWith('.'))
    return names
      .filter((name) => isImage(join(imageDirectory, name)))
      .toSorted((a, b) => a.localeCompare(b))
  } catch {
    return []
  }
}

/** Returns the path of the image with this name. Throws a PluginError if there is no such image. */
export function imagePath(image: string, { imageDirectory }: ImagePlace): string {
  if (imageDirectory === undefined) {
    throw invalidRequest(
      'This cluster has no container images. An administrator can set image-directory.',
    )
  }
  const images = listImages({ imageDirectory })
  if (images.includes(image)) return join(imageDirectory, image)
  const some = images.length === 0 ? 'There are none at the moment' : `Choose ${images.join(', ')}`
  throw invalidRequest(`There is no container image ${image}. ${some}.`)
}

function isImage(path: string): boolean {
  try {
    const stats = statSync(path)
    // The shell may be a link that only resolves inside the container.
    if (stats.isDirectory()) return !lstatSync(join(path, 'bin/sh')).isDirectory()
    return stats.isFile() && (IMAGE_NAME.test(path) || IMAGE_START.test(startOf(path)))
  } catch {
    return false
  }
}

function startOf(file: string): string {
  const descriptor = openSync(file, constants.O_RDONLY)
  try {
    const bytes = Buffer.alloc(START_BYTES)
    return bytes.toString('latin1', 0, readSync(descriptor, bytes))
  } finally {
    closeSync(descriptor)
  }
}
