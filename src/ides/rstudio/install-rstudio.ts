import { mkdir, readFile, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { arch } from 'node:process'
import type { InstallPlan } from '../install/build.ts'
import { chooseConda, type Conda } from '../install/conda.ts'
import { InstallError } from '../install/error.ts'
import { defaultRIn } from '../install/installed.ts'
import type { InstallOptions } from '../install/options.ts'
import { adaptRStudio, compileRLibrary } from './adapt-build.ts'
import { findSystemR, usableVersion } from './default-r.ts'
import { INSTALL_SERVER, processorProblem } from './find-rstudio.ts'
import { installOwnR, ownR, R_PACKAGES, replacedRs } from './own-r.ts'
import { tryRStudio } from './try-rstudio.ts'
import { NEWEST_R, seriesOf } from './usable-r.ts'

/** Contains rsession and the front end. Its dependencies (Qt, Java, an old Quarto, R) cannot be solved and are not needed. */
const RSTUDIO = 'rstudio-desktop=2024.04.2'

/** The libraries that rsession links, and what RStudio needs for spelling, documents and formulas. */
const PACKAGES = [
  'libboost=1.84',
  'yaml-cpp=0.6.3',
  'soci-core=4.0.3',
  'soci-sqlite=4.0.3',
  'soci-postgresql=4.0.3',
  'openssl>=3.3,<4',
  'libuuid',
  'hunspell-en',
  'quarto=1.9',
  'mathjax=2.7',
]

/**
 * Installs RStudio's rsession and front end, Quarto and the newest R from conda-forge. Without `newestR`, it installs an R
 * only if the server has none that works.
 */
export const rstudioPlan = ({ newestR = true }: Pick<InstallOptions, 'newestR'>): InstallPlan => ({
  recipe: `${[RSTUDIO, ...PACKAGES, ...R_PACKAGES].join(' ')} R ${NEWEST_R} ${newestR} (2)`,
  steps: (build) => {
    const env = join(build.directory, 'env')
    const scratch = join(build.directory, 'scratch')
    let chosen: Conda | undefined
    const conda = async () => (chosen ??= await chooseConda(build, { scratch, ide: 'rstudio' }))
    return [
      {
        title: 'Installing libraries and Quarto',
        seconds: 30,
        async run() {
          const problem = processorProblem(arch)
          if (problem !== undefined) throw new InstallError(problem, INSTALL_SERVER)
          await mkdir(scratch, { mode: 0o700 })
          await (await conda()).create(env, PACKAGES)
        },
      },
      {
        title: 'Installing RStudio',
        seconds: 6,
        async run() {
          await (await conda()).addAlone(env, RSTUDIO)
          await adaptRStudio(env)
          await compileRLibrary(build, await conda(), scratch)
        },
      },
      {
        title: 'Preparing R',
        seconds: newestR ? 90 : 5,
        async run() {
          const system = await findSystemR(build)
          const before = await replacedRs(build.directory)
          const isWanted =
            system === undefined || (newestR && seriesOf(system.version) !== NEWEST_R)
          for (const series of new Set([...before.series, ...(isWanted ? [NEWEST_R] : [])])) {
            await installOwnR(await conda(), build.directory, series)
          }
          const standard = before.standard ?? system?.program ?? ownR(NEWEST_R)
          await symlink(standard, defaultRIn(build.directory))
          await rm(scratch, { recursive: true })
        },
      },
    ]
  },
  async versions(build) {
    if (!(await usableVersion(build, defaultRIn(build.directory)))) {
      throw new Error('rsession cannot load R')
    }
    const version = await readFile(join(build.directory, 'env/lib/rstudio/VERSION'), 'utf8')
    return { rstudio: version.trim() }
  },
  tryOut: tryRStudio,
  // RStudio's version is fixed, so only an R that was upgraded or removed makes a build outdated.
  isNewest: async (build) =>
    (await usableVersion(build, defaultRIn(build.directory))) !== undefined,
})
