import { appendFile, copyFile, readdir, readlink } from 'node:fs/promises'
import { basename, dirname, isAbsolute, join } from 'node:path'
import { shellQuote } from '../../system/shell-quote.ts'
import type { Conda } from '../install/conda.ts'
import { defaultRIn, familyPaths } from '../install/installed.ts'
import { insertLines, trustLikeSystem } from './adapt-build.ts'

/** The packages of each R that Atelier installs. Knitting needs stringr. */
export const R_PACKAGES = [
  ...['recommended', 'ggplot2', 'irkernel', 'rmarkdown', 'shiny', 'stringr'].map(
    (name) => `r-${name}`,
  ),
  // With the libraries of R itself, these are what the sources of the tidyverse need.
  'pkg-config',
  'zlib',
  'liblzma-devel',
  'libxml2-devel',
  'expat',
  'glib',
  'freetype',
  'harfbuzz',
  'libwebp',
]

const SITE_PROFILE = new URL('site-profile.R', import.meta.url)

/** Earlier releases installed this version into the folder `r`, and schedules name that path. */
const FIRST_SERIES = '4.4'

/** Returns the path of an R such as 4.5 below its build. */
export function ownR(series: string): string {
  return `${series === FIRST_SERIES ? 'r' : `r-${series}`}/bin/R`
}

/** Installs an R into a build of RStudio, and prepares it for `install.packages()`. Throws CommandFailed. */
export async function installOwnR(conda: Conda, build: string, series: string): Promise<void> {
  const bin = dirname(join(build, ownR(series)))
  const prefix = dirname(bin)
  await conda.create(prefix, [`r-base=${series}`, ...R_PACKAGES])
  const home = join(prefix, 'lib', 'R')
  await copyFile(SITE_PROFILE, join(home, 'etc', 'Rprofile.site'))
  // R calls the compilers of its environment by name, and nothing activates that environment.
  await appendFile(join(home, 'etc', 'Renviron'), `PATH="\${PATH}:${bin}"\n`)
  // Packages must find pkg-config and xml2-config of this R, because its compilers cannot use the system's libraries.
  await insertLines(join(home, 'bin', 'INSTALL'), [`export PATH=${shellQuote(bin)}:"$PATH"`])
  // Compiled packages must also find their libraries in a new container image, which has no trace of this build.
  const lasting = join(familyPaths(dirname(build), 'rstudio').link, basename(prefix), 'lib')
  await appendFile(
    join(home, 'etc', 'Makeconf'),
    `LDFLAGS += ${shellQuote(`-Wl,-rpath,${lasting}`)}\n`,
  )
  await trustLikeSystem(prefix)
}

/** Returns the own Rs of the build that this one replaces, and its default among them. Schedules and users' libraries depend on them. */
export async function replacedRs(
  build: string,
): Promise<{ readonly series: readonly string[]; readonly standard: string | undefined }> {
  const { link } = familyPaths(dirname(build), 'rstudio')
  const names = await readdir(link).catch(() => [])
  const series = names.flatMap((name) =>
    name === 'r' ? FIRST_SERIES : (/^r-(\d+\.\d+)$/.exec(name)?.[1] ?? []),
  )
  const standard = await readlink(defaultRIn(link)).catch(() => '/')
  return { series, standard: isAbsolute(standard) ? undefined : standard }
}
