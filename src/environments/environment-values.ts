import { dirname, join } from 'node:path'
import { type ShellValues, shellWords } from '../system/program-text.ts'
import { shellQuote } from '../system/shell-quote.ts'
import {
  type ChosenVersions,
  type LanguagePaths,
  isEnvironment,
  type LanguageVersion,
} from './language-version.ts'

const SYSTEM_FOLDERS = new Set(['/usr/local/bin', '/usr/bin', '/bin'])

/** What the environment of a session or job depends on. */
export interface EnvironmentContext {
  /** The chosen versions of Python and R, if any. */
  readonly versions?: ChosenVersions
  /**
   * Jupyter's build, by the path that updates keep. It has the template of personal Python environments. Undefined if
   * sessions get no personal environment.
   */
  readonly jupyterBuild?: string
  /** The configured places of R, among which a project finds its version. */
  readonly rPaths?: LanguagePaths | undefined
  /** The RStudio Server that the configuration names. Sessions and jobs use its Quarto. */
  readonly rserver?: string | undefined
  /** The URLs of the site's package repositories. */
  readonly repositories?:
    | { readonly r?: string | undefined; readonly python?: string | undefined }
    | undefined
}

/** Returns the values for chosen-programs.sh, python-environment.sh, project-r.sh and lent-quarto.sh. A missing thing has an empty value. */
export function environmentValues({
  versions = {},
  jupyterBuild,
  rPaths,
  rserver,
}: EnvironmentContext): ShellValues {
  const { r } = versions
  // An environment is entered, so it needs no commands of ours.
  const environment =
    versions.python && isEnvironment(versions.python) ? versions.python : undefined
  const python = environment === undefined ? versions.python : undefined
  const folders = [python, r].flatMap((version) => (version ? [dirname(version.program)] : []))
  const own = [...new Set(folders)].filter((folder) => !SYSTEM_FOLDERS.has(folder))
  return {
    GIVEN_JUPYTER_BUILD: jupyterBuild ?? '',
    GIVEN_PYTHON: versions.python?.program ?? '',
    GIVEN_PYTHON_VERSION: versions.python?.version ?? '',
    GIVEN_ENVIRONMENT: environment?.prefix ?? '',
    GIVEN_PYTHON_MODULE: moduleOf(python),
    GIVEN_PYTHON_COMMAND: python ? shellQuote(python.program) : '',
    GIVEN_R: r?.program ?? '',
    GIVEN_R_ID: r?.id ?? '',
    GIVEN_R_PLACES: pathWords(rPaths?.paths ?? []),
    GIVEN_R_MODULES: shellWords(rPaths?.modules ?? []),
    GIVEN_RSERVER: rserver ?? '',
    GIVEN_R_VERSION: r?.version ?? '',
    GIVEN_R_ENVIRONMENT:
      r?.source === 'conda' || r?.source === 'pixi' ? join(r.program, '../..') : '',
    GIVEN_R_MODULE: moduleOf(r),
    GIVEN_R_COMMAND: r ? shellQuote(r.program) : '',
    GIVEN_RSCRIPT_COMMAND: r ? shellQuote(rscriptOf(r)) : '',
    // The folders of the chosen programs as the beginning of PATH, with and without those of the system.
    GIVEN_FOLDERS: folders.map((folder) => `${folder}:`).join(''),
    GIVEN_OWN_FOLDERS: own.map((folder) => `${folder}:`).join(''),
  }
}

/** Returns the values for repositories.sh. */
export function repositoryValues({ repositories = {} }: EnvironmentContext): ShellValues {
  const { r, python = '' } = repositories
  return {
    GIVEN_PYTHON_INDEX: python,
    // In the syntax of R.
    GIVEN_R_REPOSITORY: r ? JSON.stringify(r.replace(/\/$/, '')) : '',
  }
}

export function rscriptOf({ program }: LanguageVersion): string {
  return join(dirname(program), 'Rscript')
}

function moduleOf(version: LanguageVersion | undefined): string {
  return version?.source === 'module' ? version.name : ''
}

/** Returns paths as words for the shell in which only `*` and a leading `~/` are special. */
export function pathWords(paths: readonly string[]): string {
  const glob = (path: string) => {
    const home = path.startsWith('~/')
    const words = (home ? path.slice(1) : path).split('*').map(shellQuote)
    return `${home ? '"$HOME"' : ''}${words.join('*')}`
  }
  return paths.map(glob).join(' ')
}
