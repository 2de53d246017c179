import { readFile, realpath } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import type { BuiltInIde } from '../../config/ide-names.ts'
import { ownCommand } from '../../system/own-command.ts'
import { lostPython } from '../../environments/python/venv.ts'
import type { Program } from '../ide.ts'

/** IDEs that are installed together. JupyterLab and Jupyter Notebook share a Python environment. */
export type IdeFamily = 'jupyter' | 'vscode' | 'rstudio'

export function familyOf(name: BuiltInIde): IdeFamily {
  return name === 'jupyterlab' || name === 'jupyter-notebook' ? 'jupyter' : name
}

export function installCommand(name: BuiltInIde): string {
  return ownCommand(`ide install ${name}`)
}

export interface FamilyPaths {
  /** A symbolic link to the completed build, replaced atomically. */
  readonly link: string
  /** A symbolic link to the build that was current before. */
  readonly previous: string
  /** The prefix of build folders, followed by random characters. */
  readonly buildPrefix: string
  readonly state: string
  readonly lock: string
  /** The output of all commands of the last installation. */
  readonly log: string
}

/** Returns the paths of a family below the IDEs' folder. */
export function familyPaths(directory: string, family: IdeFamily): FamilyPaths {
  return {
    link: join(directory, family),
    previous: join(directory, `${family}.previous`),
    buildPrefix: join(directory, `.${family}-`),
    state: join(directory, `${family}.state.json`),
    lock: join(directory, `${family}.lock`),
    log: join(directory, `${family}.log`),
  }
}

/** The file that marks a completed build. */
export const INSTALLED_FILE = 'installed.json'

const schema = z.object({
  /** What the build was made from. If the plan has another recipe, the IDE is built again. */
  recipe: z.string(),
  versions: z.record(z.string(), z.string()),
})

/** The content of the file that marks a completed build. */
export type Installed = z.infer<typeof schema>

/** A completed build: its real path and its content. */
interface Build {
  readonly build: string
  readonly installed: Installed
}

/**
 * Returns the IDE that Atelier installed, or undefined. The path of its program leads to the build itself, so that a
 * session keeps its files after an update. `binDirectory` leads through the link, because users keep such paths.
 */
export async function ownProgram(
  directory: string,
  name: BuiltInIde,
): Promise<Program | undefined> {
  const found = await readInstalled(directory, familyOf(name))
  const version = found?.installed.versions[name]
  if (found === undefined || version === undefined) return undefined
  const { words } = programIn(found.build, name)
  const { binDirectory } = programIn(familyPaths(directory, familyOf(name)).link, name)
  return { words, binDirectory, version }
}

/** Returns a family's completed build and its content, or undefined. */
export function readInstalled(directory: string, family: IdeFamily): Promise<Build | undefined> {
  return readBuild(familyPaths(directory, family).link)
}

/** Returns the completed build to which a link leads, or undefined. */
export async function readBuild(link: string): Promise<Build | undefined> {
  try {
    const build = await realpath(link)
    const text = await readFile(join(build, INSTALLED_FILE), 'utf8')
    return { build, installed: schema.parse(JSON.parse(text)) }
  } catch {
    return undefined
  }
}

/** Says why a build has stopped working after a change of the system. Only Jupyter's build has a `venv`. */
export function whyBroken(build: string): Promise<string | undefined> {
  return lostPython(join(build, 'venv'))
}

export function programIn(
  build: string,
  name: BuiltInIde,
): Pick<Program, 'words' | 'binDirectory'> {
  const bin = join(build, 'venv', 'bin')
  if (name === 'jupyterlab') return { words: [join(bin, 'jupyter-lab')], binDirectory: bin }
  if (name === 'jupyter-notebook') return { words: [join(bin, name)], binDirectory: bin }
  if (name === 'rstudio') return { words: [rsessionIn(build)], binDirectory: null }
  return {
    words: [nodeIn(build), join(codeServerIn(build), 'out/node/entry.js')],
    binDirectory: null,
  }
}

/** Returns the path of code-server's Node in a build of VS Code. */
export function nodeIn(build: string): string {
  return join(build, 'node', 'bin', 'node')
}

/** Returns the path of the package code-server in a build of VS Code. */
export function codeServerIn(build: string): string {
  return join(build, 'node_modules', 'code-server')
}

export function rsessionIn(build: string): string {
  return join(build, 'env', 'lib', 'rstudio', 'bin', 'rsession')
}

/** Returns the path of the link to an R that works with the rsession in a build of RStudio. */
export function defaultRIn(build: string): string {
  return join(build, 'default-r')
}
