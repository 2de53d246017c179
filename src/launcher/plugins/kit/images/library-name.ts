/** Returns the name of the folder with a user's libraries for an image. All tags and digests of an image share it. */
export function libraryName(image: string): string {
  return image
    .replace(/@.*$/s, '')
    .replace(/:[\w.-]+$/, '')
    .replaceAll(/[^\w.-]/g, '_')
}
