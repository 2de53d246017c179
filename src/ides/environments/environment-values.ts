import { dirname, join } from 'node:path'
import { programText, type ShellValues, shellWords, withValues } from '../../system/program-text.ts'
import { shellQuote } from '../../system/shell-quote.ts'
import type { IdeContext } from '../ide.ts'
import { isEnvironment, type LanguageVersion } from './language-version.ts'

const LOAD_MODULE = programText(new URL('load-module.sh', import.meta.url))
const JUPYTER_COMMAND = programText(new URL('python/jupyter-command.sh', import.meta.url))
const LENT_PIP = programText(new URL('python/lent-pip.py', import.meta.url))
const ACTIVATE_CONDA = withValues(
  programText(new URL('conda/activate-conda.sh', import.meta.url)),
  {
    GIVEN_CONDA_VARIABLES: programText(new URL('conda/conda-variables.py', import.meta.url)),
  },
)
const R_REPOSITORY = programText(new URL('r/repository.R', import.meta.url))
const SYSTEM_FOLDERS = new Set(['/usr/local/bin', '/usr/bin', '/bin'])

/** What the environment of a session or job depends on. */
export type EnvironmentContext = Pick<
  IdeContext,
  'versions' | 'jupyterBuild' | 'rPlaces' | 'repositories'
>

/** Returns the values for chosen-programs.sh, python-environment.sh and project-r.sh. A value is empty if there is no such thing. */
export function environmentValues({
  versions = {},
  jupyterBuild,
  rPlaces,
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
    GIVEN_JUPYTER_COMMAND: JUPYTER_COMMAND,
    GIVEN_LENT_PIP: LENT_PIP,
    GIVEN_ACTIVATE_CONDA: ACTIVATE_CONDA,
    GIVEN_PYTHON: versions.python?.program ?? '',
    GIVEN_PYTHON_VERSION: versions.python?.version ?? '',
    GIVEN_ENVIRONMENT: environment?.prefix ?? '',
    GIVEN_PYTHON_MODULE: moduleOf(python),
    GIVEN_PYTHON_COMMAND: python ? commandOf(python, [python.program]) : '',
    GIVEN_PIP_COMMAND: python ? commandOf(python, [python.program, '-m', 'pip']) : '',
    GIVEN_R: r?.program ?? '',
    GIVEN_R_ID: r?.id ?? '',
    GIVEN_R_PLACES: placeWords(rPlaces?.paths ?? []),
    GIVEN_R_MODULES: shellWords(rPlaces?.modules ?? []),
    GIVEN_LOAD_MODULE: LOAD_MODULE,
    GIVEN_R_VERSION: r?.version ?? '',
    GIVEN_R_ENVIRONMENT:
      r?.source === 'conda' || r?.source === 'pixi' ? join(r.program, '../..') : '',
    GIVEN_R_MODULE: moduleOf(r),
    GIVEN_R_COMMAND: r ? commandOf(r, [r.program]) : '',
    GIVEN_RSCRIPT_COMMAND: r ? commandOf(r, [rscriptOf(r)]) : '',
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
    GIVEN_R_PROFILE: r
      ? R_REPOSITORY.replace('REPOSITORY', () => JSON.stringify(r.replace(/\/$/, '')))
      : '',
  }
}

export function rscriptOf({ program }: LanguageVersion): string {
  return join(dirname(program), 'Rscript')
}

function moduleOf(version: LanguageVersion | undefined): string {
  return version?.source === 'module' ? version.name : ''
}

/** Returns a script that runs these words with its arguments, after it has loaded the version's module. */
function commandOf(version: LanguageVersion, words: readonly string[]): string {
  const name = moduleOf(version)
  const load = name === '' ? '' : `${LOAD_MODULE}load_module ${shellQuote(name)}\n`
  return `#!/bin/sh\n${load}exec ${shellWords(words)} "$@"\n`
}

/** Returns paths as words for the shell in which only `*` and a leading `~/` are special. */
export function placeWords(paths: readonly string[]): string {
  const glob = (path: string) => {
    const home = path.startsWith('~/')
    const words = (home ? path.slice(1) : path).split('*').map(shellQuote)
    return `${home ? '"$HOME"' : ''}${words.join('*')}`
  }
  return paths.map(glob).join(' ')
}
