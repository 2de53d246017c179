import { access, constants, realpath, stat } from 'node:fs/promises'
import { delimiter, dirname, isAbsolute, join } from 'node:path'
import { execa } from 'execa'
import type { Log } from '../log.ts'
import type { BuiltInIde } from '../config/ide-names.ts'
import type { Program } from './ide.ts'

const COMMANDS: Readonly<Record<BuiltInIde, string>> = {
  jupyterlab: 'jupyter-lab',
  'jupyter-notebook': 'jupyter-notebook',
  vscode: 'code-server',
  rstudio: 'rserver',
}

/**
 * The oldest versions that know all options with which sessions start them. RStudio Server is not here, because it
 * lists its options.
 */
export const OLDEST_VERSIONS: Readonly<Partial<Record<BuiltInIde, string>>> = {
  jupyterlab: '4.0',
  'jupyter-notebook': '6.1',
  vscode: '4.16',
}

/** Returns the IDE of a container image. The container finds it in its PATH. */
export function programInImage(name: BuiltInIde): Program {
  return { words: [COMMANDS[name]], binDirectory: null, version: null }
}

/** Finds IDEs that are installed on the system, such as Debian's Jupyter Notebook or RStudio Server. */
export class SystemPrograms {
  readonly #directories: readonly string[]
  readonly #log: Log
  readonly #versions = new Map<string, Promise<string | null>>()

  /** `path` is a list of folders like $PATH. */
  constructor({ path, log }: { path: string; log: Log }) {
    this.#log = log
    this.#directories = path.split(delimiter).filter(isAbsolute)
  }

  /** Returns the first one in the path that is new enough and that every account of the server can run, or undefined. */
  async find(name: BuiltInIde): Promise<Program | undefined> {
    return (await this.#all(name)).find((program) => !isOutdated(name, program))
  }

  /** Returns the first one in the path that is too old, or undefined. */
  async findOutdated(name: BuiltInIde): Promise<Program | undefined> {
    return (await this.#all(name)).find((program) => isOutdated(name, program))
  }

  /** Returns the files of an IDE that every account of the server can run, in the order of the path. */
  async files(name: BuiltInIde): Promise<readonly string[]> {
    const files: string[] = []
    for (const directory of this.#directories) {
      const file = join(directory, COMMANDS[name])
      if (await usableByAll(file)) files.push(file)
    }
    return files
  }

  async #all(name: BuiltInIde): Promise<readonly Program[]> {
    const programs: Program[] = []
    for (const file of await this.files(name)) {
      programs.push({ words: [file], binDirectory: null, version: await this.#version(file) })
    }
    return programs
  }

  /** Returns the version of a program, which is cached until its file changes. */
  async #version(file: string): Promise<string | null> {
    const { mtimeMs } = await stat(file)
    const key = `${file} ${mtimeMs}`
    const known = this.#versions.get(key)
    if (known !== undefined) return known
    const asked = askVersion(file)
    this.#versions.set(key, asked)
    const version = await asked
    if (version === null) this.#log.warn({ program: file }, 'an IDE did not print its version')
    return version
  }
}

function isOutdated(name: BuiltInIde, { version }: Program): boolean {
  const oldest = OLDEST_VERSIONS[name]
  if (oldest === undefined || version === null) return false
  return version.localeCompare(oldest, 'en', { numeric: true }) < 0
}

/**
 * Returns whether every account can run this file. After resolving links, the file and all parent folders must be
 * accessible to all.
 */
export async function usableByAll(file: string): Promise<boolean> {
  try {
    const real = await realpath(file)
    await access(real, constants.X_OK)
    if (((await stat(real)).mode & 0o005) !== 0o005) return false
    return await reachableByAll(dirname(real))
  } catch {
    return false
  }
}

/** Returns whether every account can enter this folder and all its parents. Throws if the folder does not exist. */
export async function reachableByAll(directory: string): Promise<boolean> {
  const real = await realpath(directory)
  if (((await stat(real)).mode & 0o001) === 0) return false
  return dirname(real) === real || reachableByAll(dirname(real))
}

async function askVersion(file: string): Promise<string | null> {
  const output = await readProgramOutput(file, '--version')
  return /^(?:code-server )?v?(\d+\.\d+[\w.+-]*)/m.exec(output)?.[1] ?? null
}

/** Returns what a program prints for one flag, also if it fails. */
export async function readProgramOutput(file: string, flag: string): Promise<string> {
  const { stdout } = await execa(file, [flag], {
    // Without this HOME, code-server would write a configuration file to the home directory.
    env: { HOME: '/nonexistent', PATH: '/usr/local/bin:/usr/bin:/bin', LANG: 'C.UTF-8' },
    extendEnv: false,
    stdin: 'ignore',
    timeout: 20_000,
    reject: false,
  })
  return stdout ?? ''
}
