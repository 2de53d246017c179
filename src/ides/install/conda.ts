import { readFile, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { systemBundle } from '../../system/trusted-certificates.ts'
import type { InstallBuild } from './build.ts'
import { choosePython } from './python.ts'
import { commandExists } from './system-packages.ts'

/** The only channel that Atelier installs from. The tool's own configuration says where it is. */
const CHANNEL = 'conda-forge'

const PROGRAMS = ['micromamba', 'mamba', 'conda']

/** Its interface changes between minor versions. The oldest one here is the last for Python 3.9. */
const RATTLER = 'py-rattler>=0.25,<0.31'
const RATTLER_PROGRAM = new URL('install-conda-packages.py', import.meta.url)

/** A tool that installs conda packages. Its methods throw CommandFailed. */
export interface Conda {
  /** Creates an environment with these packages and their dependencies. */
  create(prefix: string, specs: readonly string[]): Promise<void>
  /** Adds one package to an environment, without its dependencies. */
  addAlone(prefix: string, spec: string): Promise<void>
}

/**
 * Returns the first of micromamba, mamba and conda in the PATH, or else installs py-rattler. The tool keeps its files in
 * `scratch`, which the caller removes, so that a build shares no file with any cache. Throws like `choosePython`.
 */
export async function chooseConda(
  build: InstallBuild,
  { scratch, ide }: { scratch: string; ide: BuiltInIde },
): Promise<Conda> {
  for (const program of PROGRAMS) {
    if (await commandExists(program, build.environment['PATH'] ?? '')) {
      return condaProgram(program, build, scratch, await condaTrust(program, build))
    }
  }
  return installRattler(await choosePython(build, ide), build, scratch)
}

/**
 * Returns the variable that makes the tool trust the authorities of this system instead of those of its installation.
 * The variable would override the tool's own `ssl_verify`, so it is left out if an administrator has set that.
 */
async function condaTrust(program: string, build: InstallBuild): Promise<Record<string, string>> {
  const bundle = systemBundle(build.environment)
  if (bundle === undefined || build.environment['REQUESTS_CA_BUNDLE']) return {}
  // mamba 1 has the commands of conda, and mamba 2 those of micromamba.
  const ask = (action: string) => build.run([program, 'config', action, 'ssl_verify', '--json'])
  const setting = await (program === 'conda'
    ? ask('--show')
    : ask('list').catch(() => ask('--show')))
  const isDefault = !/"ssl_verify": (?!true|"(<system>)?")/.test(setting)
  return isDefault ? { CONDA_SSL_VERIFY: bundle, MAMBA_SSL_VERIFY: bundle } : {}
}

function condaProgram(
  program: string,
  build: InstallBuild,
  scratch: string,
  trust: Readonly<Record<string, string>>,
): Conda {
  const environment = {
    ...trust,
    CONDA_PKGS_DIRS: join(scratch, 'pkgs'),
    XDG_CACHE_HOME: join(scratch, 'cache'),
  }
  const channel = ['--override-channels', '--channel', CHANNEL]
  // With --quiet, the other tools do not print why they fail.
  const quiet = program === 'conda' ? ['--quiet'] : []
  const change = async (action: string, prefix: string, words: readonly string[]) => {
    // Without --copy, the tool would link files from the other caches in its configuration.
    const options = ['--yes', ...quiet, '--copy', '--prefix', prefix, ...channel]
    try {
      await build.run([program, action, ...options, ...words], { environment })
    } finally {
      await unregister(prefix, build.environment['HOME'] ?? homedir())
    }
  }
  return {
    create: (prefix, specs) => change('create', prefix, specs),
    // Solvers check the dependencies even with --no-deps. Given a package's address, the tools do not solve.
    async addAlone(prefix, spec) {
      const lines: string[] = []
      const onLine = (line: string) => lines.push(line)
      await build.run([program, 'search', '--json', ...channel, spec], { environment, onLine })
      const address = /"url": *"([^"]+)"/.exec(lines.join('\n'))?.[1]
      if (address === undefined) throw new Error(`${program} did not find ${spec} in ${CHANNEL}`)
      // The address of a mirror may contain a token, so it is not an argument.
      const list = join(scratch, 'explicit.txt')
      await writeFile(list, `@EXPLICIT\n${address}\n`, { mode: 0o600 })
      await change('install', prefix, ['--file', list])
    },
  }
}

/**
 * Removes an environment from the account's list, where users would find it by a path that updates do not keep.
 * Only conda has a setting against that.
 */
async function unregister(prefix: string, home: string): Promise<void> {
  const file = join(home, '.conda', 'environments.txt')
  const lines = (await readFile(file, 'utf8').catch(() => '')).split('\n')
  if (!lines.includes(prefix)) return
  await writeFile(file, lines.filter((line) => line !== prefix).join('\n'))
}

async function installRattler(base: string, build: InstallBuild, scratch: string): Promise<Conda> {
  const venv = join(scratch, 'venv')
  const python = join(venv, 'bin', 'python')
  await build.run([base, '-m', 'venv', venv])
  await build.run([
    python,
    '-m',
    'pip',
    'install',
    '--no-cache-dir',
    '--only-binary=:all:',
    RATTLER,
  ])
  const run = async (action: string, prefix: string, specs: readonly string[]) => {
    const program = fileURLToPath(RATTLER_PROGRAM)
    await build.run([python, '-I', program, action, CHANNEL, scratch, prefix, ...specs], {
      environment: { XDG_CACHE_HOME: join(scratch, 'cache') },
    })
  }
  return {
    create: (prefix, specs) => run('create', prefix, specs),
    addAlone: (prefix, spec) => run('add-alone', prefix, [spec]),
  }
}
