// Decides what a user's page may load from its sandbox. The page may be hostile, so it gets the parts of a report and no data.
// The session follows no link to a part, because a colleague could link any file.

/** The path below which a session serves the parts of pages: `<PARTS_PATH>/<depth><path>`. `findPart` explains the depth. */
export const PARTS_PATH = '/.atelier/parts'

/** Browsers load modules and fonts only if the page may read them. */
const READABLE_TYPES: Readonly<Record<string, string>> = {
  css: 'text/css',
  js: 'text/javascript',
  mjs: 'text/javascript',
  otf: 'font/otf',
  ttf: 'font/ttf',
  woff: 'font/woff',
  woff2: 'font/woff2',
}
const SHOWN_TYPES: Readonly<Record<string, string>> = {
  avif: 'image/avif',
  gif: 'image/gif',
  htm: 'text/html',
  html: 'text/html',
  ico: 'image/x-icon',
  jpeg: 'image/jpeg',
  jpg: 'image/jpeg',
  mp3: 'audio/mpeg',
  mp4: 'video/mp4',
  png: 'image/png',
  svg: 'image/svg+xml',
  wav: 'audio/wav',
  webm: 'video/webm',
  webp: 'image/webp',
}

/** The folders in which Quarto, R Markdown and pkgdown keep what all pages of a site share. */
const LIBRARIES = ['site_libs', 'libs', 'lib', 'deps']
const PAGE_NAME = /^$|\.html?$/i
/** An IDE that decodes a path again, or splits it after decoding, would take it for another one. */
const AMBIGUOUS = /%2[ef5]|%5c|[\\?#]|\/\//i

/** A file that a page may load. */
export interface Part {
  /** The number of names in its path that lead to the page's folder, or to a folder above. The session follows no link below. */
  readonly depth: number
  readonly type: string
  /** True if the page's scripts may read the file. */
  readonly isReadable: boolean
}

/** Returns the decoded folder of a page; undefined if `url` is no page. `url` is below the session's prefix. */
export function findPageFolder(url: string): string | undefined {
  const [, folder, name = ''] = /^(.*\/)(.*)$/s.exec(decodePath(url) ?? '') ?? []
  return PAGE_NAME.test(name) ? folder : undefined
}

/** Returns the part that `url` names for a page in `folder`; undefined if the page must not load it. */
export function findPart(folder: string, url: string): Part | undefined {
  const names = decodePath(url)?.split('/').slice(1) ?? []
  const folders = folder.split('/').slice(1, -1)
  const fork = folders.findIndex((name, index) => names[index] !== name)
  const depth = fork === -1 ? folders.length : fork
  const below = names.slice(depth)
  const isInLibrary = depth > 0 && LIBRARIES.includes(below[0] ?? '')
  if ((fork !== -1 && !isInLibrary) || below.some((name) => name.startsWith('.'))) return undefined
  const extension = /\.(\w+)$/.exec(below.at(-1) ?? '')?.[1]?.toLowerCase() ?? ''
  const types = [READABLE_TYPES, SHOWN_TYPES].find((each) => Object.hasOwn(each, extension))
  const type = types?.[extension]
  return type === undefined ? undefined : { depth, type, isReadable: types === READABLE_TYPES }
}

function decodePath(url: string): string | undefined {
  try {
    const path = decodeURIComponent(url.split('?', 1)[0] ?? '')
    return AMBIGUOUS.test(path) ? undefined : path
  } catch {
    return undefined
  }
}
