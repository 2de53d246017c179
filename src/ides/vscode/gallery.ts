/**
 * Returns the variable that makes code-server use another gallery of extensions than its own, or none for undefined.
 * The URL is that of the gallery's API.
 */
export function galleryVariable(serviceUrl: string | undefined): Readonly<Record<string, string>> {
  if (serviceUrl === undefined) return {}
  return { EXTENSIONS_GALLERY: JSON.stringify({ serviceUrl: serviceUrl.replace(/\/+$/, '') }) }
}

/** With this variable, code-server has no gallery. */
export const NO_GALLERY = { EXTENSIONS_GALLERY: '{}' } as const
