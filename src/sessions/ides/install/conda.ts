import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { InstallBuild } from './build.ts'
import { commandExists } from './system-packages.ts'

/** The only channel that Atelier installs from. The tool's own configuration says where it is. */
export const CHANNEL = 'conda-forge'

/** A tool that installs conda packages. Its methods throw CommandFailed. */
export interface Conda {
  /** Creates an environment with these packages and their dependencies. */
  create(prefix: string, specs: readonly string[]): Promise<void>
  /** Adds one package to an environment, without its dependencies. */
  addAlone(prefix: string, spec: string): Promise<void>
}

const PROGRAMS = ['micromamba', 'mamba', 'conda']

/**
 * Returns the first of micromamba, mamba and conda in the PATH, or undefined. The tool keeps its downloads in
 * `scratch`, which the caller removes, so that a build shares no file with any cache.
 */
export async function findConda(build: InstallBuild, scratch: string): Promise<Conda | undefined> {
  for (const program of PROGRAMS) {
    if (await commandExists(program, build.environment['PATH'] ?? '')) {
      return condaProgram(program, build, scratch)
    }
  }
  return undefined
}

function condaProgram(program: string, build: InstallBuild, scratch: string): Conda {
  const environment = {
    CONDA_PKGS_DIRS: join(scratch, 'pkgs'),
    XDG_CACHE_HOME: join(scratch, 'cache'),
    // Otherwise the environments would appear among those of the installing account.
    CONDA_REGISTER_ENVS: 'false',
    MAMBA_REGISTER_ENVS: 'false',
  }
  const channel = ['--override-channels', '--channel', CHANNEL]
  const into = (prefix: string) => ['--yes', '--quiet', '--copy', '--prefix', prefix, ...channel]
  return {
    async create(prefix, specs) {
      await build.run([program, 'create', ...into(prefix), ...specs], { environment })
    },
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
      await build.run([program, 'install', ...into(prefix), '--file', list], { environment })
    },
  }
}
