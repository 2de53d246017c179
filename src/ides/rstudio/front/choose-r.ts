import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { shellQuote } from '../../../system/shell-quote.ts'
import { SESSION_MARK } from '../../../environments/used-programs.ts'
import { readServerInstallation } from '../server-installation.ts'
import { newestRIn, preloadFor, problemWithR, problemWithServer } from '../usable-r.ts'
import type { BackendDeps } from './backend.ts'
import type { Environment } from './protocol.ts'

/** Prints what R's own start script sets. rsession loads R as a library, without that script. */
const QUESTION = `writeLines(c("", "atelier", as.character(getRversion()), R.home(), R.home("share"), R.home("include"), R.home("doc"), Sys.getenv("LD_LIBRARY_PATH")))`

/**
 * Returns the variables with which rsession runs the R in PATH, which is the chosen one if the user has chosen one. If
 * rsession cannot run that R, the default of the build takes its place, also in terminals. Throws if neither works,
 * or if the R of one of the site's images does not.
 */
export async function environmentOfR(
  build: string,
  { environment, directory, log }: Pick<BackendDeps, 'environment' | 'directory' | 'log'>,
): Promise<Environment> {
  const inPath = await askR('R', build, environment)
  if (typeof inPath === 'object') return inPath
  if (environment['ATELIER_IMAGE']) {
    // The node's R would not fit the packages of the image.
    throw new Error(
      `${inPath} Choose an image with an R that fits, or one with its own RStudio Server.`,
    )
  }
  const link = join(build, 'default-r')
  const program = existsSync(link) ? realpathSync(link) : link
  const fallback = await askR(program, build, environment)
  if (typeof fallback === 'string') {
    throw new Error(
      `${inPath} ${fallback} An administrator can fix this: atelier ide install rstudio`,
    )
  }
  log(`${inPath} RStudio uses ${program}.`)
  const used = `${SESSION_MARK}R ${fallback['RSTUDIO_DEFAULT_R_VERSION']} at ${program}`
  log(used)
  const commands = join(directory, 'bin')
  mkdirSync(commands, { recursive: true })
  for (const name of ['R', 'Rscript']) {
    const script = `#!/bin/sh\nexec ${shellQuote(join(dirname(program), name))} "$@"\n`
    writeFileSync(join(commands, name), script, { mode: 0o700 })
  }
  const bin = await lastingCopy(commands, environment)
  const { PATH: path = '', ATELIER_PATH: ours = '', ATELIER_PROGRAMS: others = '' } = environment
  // The folder of R comes last, because it may have other programs. An R of conda finds its compilers there.
  return {
    ...fallback,
    PATH: `${bin}:${path}:${dirname(program)}`,
    ATELIER_PATH: `${bin}:${ours}`,
    ATELIER_PROGRAMS: `${others}\n${used}`,
  }
}

/** Returns the copy of a folder in the home. Returns the folder itself if it cannot be copied. */
async function lastingCopy(folder: string, env: Environment): Promise<string> {
  const script = '. "$ATELIER_RUNTIME/ides/environments/lasting-copy.sh"; atelier_lasting_copy "$0"'
  return promisify(execFile)('/bin/sh', ['-c', script, folder], { env }).then(
    ({ stdout }) => stdout,
    () => folder,
  )
}

/**
 * Returns the R in PATH for the RStudio Server `file`, with its variables if it works. Otherwise the server reports the
 * problem, or finds an R itself. Throws if the server is too old for this R.
 */
export async function findServerR(
  file: string,
  environment: Environment,
): Promise<{ readonly program: string | null; readonly variables: Environment }> {
  const folders = environment['PATH']?.split(':') ?? []
  const program =
    folders.map((folder) => join(folder, 'R')).find((path) => existsSync(path)) ?? null
  const r = program === null ? undefined : await describeR(program, environment)
  const problem = r && problemWithServer(r, readServerInstallation(file).version)
  if (r !== undefined && problem !== undefined) {
    throw new Error(
      `The R of this session is ${r.version}, but ${problem}. Choose an older R, or ask an administrator for a newer RStudio Server.`,
    )
  }
  return { program, variables: r?.variables ?? {} }
}

/** Returns the variables for this R, or a sentence that says why the build's rsession cannot run it. */
async function askR(
  program: string,
  build: string,
  environment: Environment,
): Promise<Environment | string> {
  const r = await describeR(program, environment)
  if (r === undefined) return `The command ${program} does not exist or does not work.`
  const { version, home, variables } = r
  const problem = problemWithR({ version }, newestRIn(build))
  if (problem !== undefined) return `${problem}, but ${program} is ${version}.`
  if (!existsSync(join(home, 'lib/libR.so'))) return `R in ${home} was built without libR.so.`
  return { ...variables, ATELIER_PRELOAD: preloadFor(version) }
}

/** Runs an R to find out its version, its home and the variables with which rsession loads it. Returns undefined if it fails. */
async function describeR(
  program: string,
  environment: Environment,
): Promise<{ version: string; home: string; variables: Environment } | undefined> {
  const args = ['--vanilla', '--slave', '-e', QUESTION]
  const env = { ...environment, R_DEFAULT_PACKAGES: 'NULL' }
  const output = await promisify(execFile)(program, args, { env }).catch(() => undefined)
  const answer = output?.stdout.split('\natelier\n')[1]
  if (answer === undefined) return undefined
  const [version = '', home = '', share, include, doc, libraries] = answer.split('\n')
  const variables = {
    R_HOME: home,
    R_SHARE_DIR: share,
    R_INCLUDE_DIR: include,
    R_DOC_DIR: doc,
    LD_LIBRARY_PATH: [join(home, 'lib'), libraries].filter(Boolean).join(':'),
    RSTUDIO_DEFAULT_R_VERSION: version,
    RSTUDIO_DEFAULT_R_VERSION_HOME: home,
  }
  return { version, home, variables }
}
