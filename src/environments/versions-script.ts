import { programText, shellWords, withValues } from '../system/program-text.ts'
import { environmentValues, pathWords, repositoryValues } from './environment-values.ts'
import type { LanguagePaths, LanguageVersion } from './language-version.ts'

/** Where to search for versions. */
export interface VersionPaths {
  /** Jupyter's build, which lends ipykernel to environments; see `IdeContext.jupyterBuild`. */
  readonly jupyterBuild?: string
  /** RStudio's build, by the path that updates keep. Its default R counts as a version. */
  readonly rstudio?: string
  readonly python: LanguagePaths
  readonly r: LanguagePaths
  /** The site's index of Python packages. */
  readonly index?: string | undefined
}

const SCRIPT = programText(new URL('list-versions.sh', import.meta.url))
const ADD_KERNEL = programText(new URL('python/add-kernel.sh', import.meta.url))
const DESCRIBE_PYTHON = programText(new URL('python/describe-python.py', import.meta.url))

/**
 * Returns a script that prints a line for each Python and R that the current account can run. `opt` is the folder with
 * versions side by side, such as /opt/python/3.12.1 and /opt/R/4.4.1.
 */
export function versionsScript(
  { jupyterBuild, rstudio, python, r }: VersionPaths,
  opt = '/opt',
): string {
  return withValues(SCRIPT, {
    GIVEN_DESCRIBE_PYTHON: DESCRIBE_PYTHON,
    GIVEN_JUPYTER_BUILD: jupyterBuild ?? '/nonexistent',
    GIVEN_RSTUDIO_BUILD: rstudio ?? '',
    GIVEN_OPT: opt,
    GIVEN_PYTHON_PLACES: pathWords(python.paths),
    GIVEN_PYTHON_MODULES: shellWords(python.modules),
    GIVEN_R_PLACES: pathWords(r.paths),
    GIVEN_R_MODULES: shellWords(r.modules),
    GIVEN_R_ENVIRONMENT: '',
  })
}

/** Returns a script that installs ipykernel for this Python, and prints why if that fails. */
export function addKernelScript(
  python: LanguageVersion,
  { jupyterBuild, index }: VersionPaths,
): string {
  return withValues(ADD_KERNEL, {
    ...environmentValues({ versions: { python }, ...(jupyterBuild && { jupyterBuild }) }),
    ...repositoryValues({ repositories: { python: index } }),
  })
}
