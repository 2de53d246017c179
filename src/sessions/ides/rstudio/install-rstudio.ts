import { mkdir, readFile, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { arch } from 'node:process'
import type { InstallPlan } from '../install/build.ts'
import { chooseConda, type Conda } from '../install/conda.ts'
import { InstallError } from '../install/error.ts'
import { defaultRIn, OWN_R } from '../install/installed.ts'
import { findSystemR, worksWithR } from './default-r.ts'
import { INSTALL_SERVER, processorProblem } from './find-rstudio.ts'
import { installOwnR, R_PACKAGES, replacesOwnR } from './own-r.ts'
import { tryRStudio } from './try-rstudio.ts'

/** Contains rsession and the front end. Its dependencies (Qt, Java, Quarto, R) cannot be solved and are not needed. */
const RSTUDIO = 'rstudio-desktop=2024.04.2'

/** The libraries that rsession links, and what RStudio needs for spelling, knitting and formulas. */
const PACKAGES = [
  'libboost=1.84',
  'yaml-cpp=0.6.3',
  'soci-core=4.0.3',
  'soci-sqlite=4.0.3',
  'soci-postgresql=4.0.3',
  'openssl>=3.3,<4',
  'libuuid',
  'hunspell-en',
  'pandoc',
  'mathjax=2.7',
]

/** Installs RStudio's rsession and front end from conda-forge, and an R if the server has none that works with them. */
export const rstudioPlan: InstallPlan = {
  recipe: `${[RSTUDIO, ...PACKAGES, ...R_PACKAGES].join(' ')} (1)`,
  steps: (build) => {
    const env = join(build.directory, 'env')
    const scratch = join(build.directory, 'scratch')
    let chosen: Conda | undefined
    const conda = async () => (chosen ??= await chooseConda(build, { scratch, ide: 'rstudio' }))
    return [
      {
        title: 'Installing libraries and pandoc',
        seconds: 20,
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
        run: async () => (await conda()).addAlone(env, RSTUDIO),
      },
      {
        title: 'Preparing R',
        seconds: 20,
        async run() {
          const system = await findSystemR(build)
          if (system === undefined || (await replacesOwnR(build.directory))) {
            await installOwnR(await conda(), build.directory)
          }
          await symlink(system ?? OWN_R, defaultRIn(build.directory))
          await rm(scratch, { recursive: true })
        },
      },
    ]
  },
  async versions(build) {
    if (!(await worksWithR(build, defaultRIn(build.directory)))) {
      throw new Error('rsession cannot load R')
    }
    const version = await readFile(join(build.directory, 'env/lib/rstudio/VERSION'), 'utf8')
    return { rstudio: version.trim() }
  },
  tryOut: tryRStudio,
  // RStudio's version is fixed, so only an R that was upgraded or removed makes a build outdated.
  isNewest: (build) => worksWithR(build, defaultRIn(build.directory)),
}
