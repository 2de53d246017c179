import { access, appendFile, copyFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Conda } from '../install/conda.ts'
import { familyPaths, OWN_R } from '../install/installed.ts'
import { NEWEST_R } from './usable-r.ts'

/** The R for servers that have none that rsession can run. Knitting needs stringr. */
export const R_PACKAGES = [
  `r-base=${NEWEST_R}`,
  'r-irkernel',
  'r-rmarkdown',
  'r-shiny',
  'r-stringr',
]

const SITE_PROFILE = new URL('site-profile.R', import.meta.url)

/** Installs R into a build of RStudio, and prepares it for `install.packages()`. Throws CommandFailed. */
export async function installOwnR(conda: Conda, build: string): Promise<void> {
  const bin = dirname(join(build, OWN_R))
  const prefix = dirname(bin)
  await conda.create(prefix, R_PACKAGES)
  const etc = join(prefix, 'lib', 'R', 'etc')
  await copyFile(SITE_PROFILE, join(etc, 'Rprofile.site'))
  // R calls the compilers of its environment by name, and nothing activates that environment.
  await appendFile(join(etc, 'Renviron'), `PATH="\${PATH}:${bin}"\n`)
}

/** Returns whether the build that this one replaces has its own R. Schedules and users' libraries may depend on it. */
export async function replacesOwnR(build: string): Promise<boolean> {
  const { link } = familyPaths(dirname(build), 'rstudio')
  return access(join(link, OWN_R)).then(
    () => true,
    () => false,
  )
}
