// What the installer changes in the packages of conda-forge, which expect an activated environment and a desktop.
import { existsSync } from 'node:fs'
import { appendFile, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { shellQuote } from '../../system/shell-quote.ts'
import { SYSTEM_AUTHORITIES } from '../../system/trusted-certificates.ts'
import type { InstallBuild } from '../install/build.ts'
import { CommandFailed } from '../install/command.ts'
import type { Conda } from '../install/conda.ts'
import { rLibraryIn } from './usable-r.ts'

/** The variables with which Quarto finds its tools, and their paths in its environment. */
const QUARTO_TOOLS = {
  QUARTO_DART_SASS: 'bin/sass',
  QUARTO_DENO: 'bin/deno',
  QUARTO_DENO_DOM: 'lib/deno_dom.so',
  QUARTO_ESBUILD: 'bin/esbuild',
  QUARTO_PANDOC: 'bin/pandoc',
  QUARTO_SHARE_PATH: 'share/quarto',
  QUARTO_TYPST: 'bin/typst',
}

/** Adds lines to a script, after its first one. */
export async function insertLines(script: string, lines: readonly string[]): Promise<void> {
  const [first, ...rest] = (await readFile(script, 'utf8')).split('\n')
  await writeFile(script, [first, ...lines, ...rest].join('\n'))
}

/** Makes the OpenSSL and libcurl of an environment trust the system's authorities instead of their own list. */
export async function trustLikeSystem(prefix: string): Promise<void> {
  const system = SYSTEM_AUTHORITIES.find((file) => existsSync(file))
  if (system === undefined) return
  const own = join(prefix, 'ssl', 'cacert.pem')
  await rm(own, { force: true })
  await symlink(system, own)
}

/** Adapts the environment with rsession and Quarto. */
export async function adaptRStudio(env: string): Promise<void> {
  await trustLikeSystem(env)
  const tools = Object.entries(QUARTO_TOOLS).map(
    ([name, path]) => `export ${name}=${shellQuote(join(env, path))}`,
  )
  await insertLines(join(env, 'bin', 'quarto'), tools)
  const api = await readFile(new URL('local-urls.R', import.meta.url), 'utf8')
  await appendFile(join(env, 'lib/rstudio/R/Api.R'), `\n${api}`)
}

/** Compiles r-contexts.c with the server's compiler, or else with a temporary one in `scratch`. Throws CommandFailed. */
export async function compileRLibrary(
  build: InstallBuild,
  conda: Conda,
  scratch: string,
): Promise<void> {
  const source = fileURLToPath(new URL('r-contexts.c', import.meta.url))
  const compile = (compiler: string) =>
    build.run([compiler, '-shared', '-fPIC', '-O2', '-o', rLibraryIn(build.directory), source])
  try {
    await compile('cc')
  } catch (error) {
    if (!(error instanceof CommandFailed)) throw error
    const prefix = join(scratch, 'compiler')
    await conda.create(prefix, ['gcc_impl_linux-64'])
    await compile(join(prefix, 'bin', 'x86_64-conda-linux-gnu-gcc'))
  }
}
