import { type Config, dataPaths } from '../config.ts'
import type { VersionPaths } from '../environments/versions-script.ts'
import { familyPaths } from './install/installed.ts'

/** Returns the additional places with versions of Python and R from the configuration. */
export function versionPaths(config: Config): VersionPaths {
  return {
    jupyterBuild: familyPaths(dataPaths(config).ides, 'jupyter').link,
    rstudio: familyPaths(dataPaths(config).ides, 'rstudio').link,
    python: { paths: config.python.paths, modules: config.python.modules },
    r: { paths: config.r.paths, modules: config.r.modules },
    index: config.python.index,
  }
}
