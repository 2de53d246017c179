import { existsSync, readFileSync, readlinkSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { tryOr } from '../../../system/fallbacks.ts'
import type { Environment } from './protocol.ts'

const STANDARD_CONFIG = '/etc/rstudio'
const NAME = 'rsession.conf'
/** The key that names the user's library of R packages. */
const LIBRARY = 'r-libs-user'
/** How many links Linux follows in one path. */
const MAX_LINKS = 40

/** A line of an rsession.conf. Key and value are empty if the line is not an option. */
export interface SiteOption {
  readonly key: string
  /** The bytes of the value, as Latin-1. */
  readonly value: string
  /** The line and its file, for messages. */
  readonly origin: string
  /** Why the line cannot apply to any RStudio here, as a clause. */
  readonly problem?: string
}

/** Returns the folder in which RStudio would look for the site's configuration. */
export function siteConfig(environment: Environment): string {
  const { RSTUDIO_CONFIG_DIR: named, XDG_CONFIG_DIRS: all = '' } = environment
  const folders = all.split(':').flatMap((path) => (path === '' ? [] : [join(path, 'rstudio')]))
  return named ?? folders.find((folder) => existsSync(folder)) ?? STANDARD_CONFIG
}

/**
 * Returns the lines of the site's rsession.conf. In an image, whose host has its files below `hostRoot`, the image's lines
 * come first, so that the host's win. Throws if a file exists but is unreadable, because it may have a ban.
 */
export function readSiteOptions(environment: Environment, hostRoot: string): readonly SiteOption[] {
  const file = join(siteConfig(environment), NAME)
  const own = readOptions(file, hostRoot === '' ? file : `the image's ${file}`)
  const options = environment['ATELIER_IMAGE_LIBRARIES']
    ? withoutLibrary(own, 'Atelier keeps a library for each image')
    : own
  if (hostRoot === '') return options
  const hostFile = join(STANDARD_CONFIG, NAME)
  const ofHost = readOptions(resolveBelow(hostRoot, hostFile), `the host's ${hostFile}`)
  return [...options, ...withoutLibrary(ofHost, "the host's packages may not fit the image")]
}

function withoutLibrary(options: readonly SiteOption[], problem: string): readonly SiteOption[] {
  return options.map((option) => (option.key === LIBRARY ? { ...option, problem } : option))
}

function readOptions(file: string, title: string): readonly SiteOption[] {
  try {
    return parseOptions(readFileSync(file, 'latin1'), title)
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    if (code === 'ENOENT') return []
    const advice = 'An administrator must make it a file that all accounts can read.'
    throw new Error(`It cannot read ${title} (${code}). ${advice}`, { cause })
  }
}

/** Parses a file as rsession does, but also accepts the byte order mark that editors on Windows write. */
function parseOptions(text: string, title: string): readonly SiteOption[] {
  return text
    .replace(/^\xEF\xBB\xBF/, '')
    .split('\n')
    .flatMap((line, index): SiteOption[] => {
      const origin = `line ${index + 1} of ${title}`
      // Not trim(), which would take the last byte of some characters for a space.
      const content = line.replace(/#.*/s, '').replaceAll(/^[ \t\r]+|[ \t\r]+$/g, '')
      if (content === '') return []
      const [, key, value = ''] = /^([\w.-]+)[ \t]*=[ \t]*(.*)$/s.exec(content) ?? []
      if (key !== undefined) return [{ key, value, origin }]
      return [{ key: '', value, origin, problem: 'it is not of the form key=value' }]
    })
}

/** Returns where a path of the host is below `root`. The kernel would follow the host's absolute links into the image. */
function resolveBelow(root: string, path: string): string {
  const names = path.split('/')
  let resolved = '/'
  for (let links = 0; names.length > 0;) {
    const next = join(resolved, names.shift() ?? '')
    const target = tryOr(() => readlinkSync(join(root, next)), undefined)
    if (target === undefined || next === '/') {
      resolved = next
      continue
    }
    if (++links > MAX_LINKS) throw new Error(`The links of the host's ${path} form a loop.`)
    resolved = isAbsolute(target) ? '/' : dirname(next)
    names.unshift(...target.split('/'))
  }
  return join(root, resolved)
}
