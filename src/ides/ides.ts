import { arch } from 'node:process'
import { AtelierError } from '../errors.ts'
import type { Log } from '../log.ts'
import {
  type BuiltInIde,
  IDE_NAMES,
  IDE_TITLES,
  type IdeName,
  isBuiltIn,
} from '../config/ide-names.ts'
import { App } from './apps/app.ts'
import type { Ide, IdeContext, IdeStatus, Program } from './ide.ts'
import {
  familyOf,
  familyPaths,
  installCommand,
  ownProgram,
  whyBroken,
} from './install/installed.ts'
import { describeInstallState, readInstallState } from './install/state.ts'
import { Jupyter } from './jupyter/jupyter.ts'
import { linkProblem } from './jupyter/link-problem.ts'
import { RStudio } from './rstudio/rstudio.ts'
import { type RSession, RSTUDIO_IN_IMAGE, RStudioFinder } from './rstudio/find-rstudio.ts'
import type { RServer } from './rstudio/rstudio-server.ts'
import { OLDEST_VERSIONS, programInImage, SystemPrograms } from './system-programs.ts'
import { VsCode } from './vscode/vscode.ts'
import { type Config, dataPaths } from '../config.ts'
import {
  type LanguageVersion,
  parseVersions,
  RSERVER_MARK,
} from '../environments/language-version.ts'
import { parseServerVersion } from './rstudio/server-installation.ts'
import { newestR, problemWithR, problemWithServer, R_LIBRARY } from './rstudio/usable-r.ts'

/** Folders with programs for all accounts, in order of preference. */
export const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/lib/rstudio-server/bin'

/** An IDE that is a single program. RStudio comes in two kinds. */
type ProgramIde = Exclude<BuiltInIde, 'rstudio'>

const JUPYTERS = ['jupyter-notebook', 'jupyterlab'] as const

/** Finds the available IDEs. It prefers Atelier's own installation to that of the system, except for RStudio Server. */
export class Ides {
  readonly #directory: string
  readonly #system: SystemPrograms
  readonly #rstudio: RStudioFinder
  readonly #inImages: readonly BuiltInIde[]
  readonly #imageClusters: readonly string[]
  readonly #hasOtherHosts: boolean
  readonly #ides: Readonly<Record<BuiltInIde, Ide>>
  /** The same IDEs, with the programs of the images. */
  readonly #idesOfImages: Readonly<Record<BuiltInIde, Ide>>
  readonly #app: Ide
  readonly #appInPod: Ide
  /** See `IdeContext.jupyterBuild`. */
  readonly jupyterBuild: string
  /** See `IdeContext.rPaths`. */
  readonly rPaths: IdeContext['rPaths']
  readonly repositories: IdeContext['repositories']
  /** See `IdeContext.rserver`. */
  readonly rserver: IdeContext['rserver']

  /**
   * `directory` is where Atelier installs IDEs. `path` lists the folders with the system's programs, like $PATH.
   * `rserver` is the RStudio Server to use instead of the one in `path`. `inImages` names the IDEs that the container
   * images of sessions contain. The Launcher clusters in `imageClusters` run those, even if this server has its own.
   */
  constructor(options: {
    directory: string
    path?: string
    rserver?: string | undefined
    inImages?: readonly BuiltInIde[]
    imageClusters?: readonly string[]
    /** Whether sessions may run on other hosts, whose Python may differ from that of this server. */
    hasOtherHosts?: boolean
    /** See `IdeDeps.keepsOutput`. */
    keepsOutput?: boolean
    /** See `IdeDeps.historyMib`. */
    historyMib?: number
    /** The gallery of VS Code's extensions. */
    gallery?: string | undefined
    rPaths?: IdeContext['rPaths']
    repositories?: IdeContext['repositories']
    teamsDirectory?: string | undefined
    /** Like `process.arch`, which is the default. */
    processor?: string
    log: Log
  }) {
    this.#directory = options.directory
    this.#system = new SystemPrograms({ path: options.path ?? SYSTEM_PATH, log: options.log })
    this.#inImages = options.inImages ?? []
    this.#imageClusters = options.imageClusters ?? []
    this.#hasOtherHosts = options.hasOtherHosts ?? false
    this.#rstudio = new RStudioFinder({
      directory: options.directory,
      system: this.#system,
      file: options.rserver,
      processor: options.processor ?? arch,
      isInImages: this.#inImages.includes('rstudio'),
    })
    this.jupyterBuild = familyPaths(options.directory, 'jupyter').link
    this.rPaths = options.rPaths
    this.repositories = options.repositories
    this.rserver = options.rserver
    const { jupyterBuild, rPaths, repositories, rserver } = this
    const { directory: idesDirectory, teamsDirectory } = options
    const installation = {
      jupyterBuild,
      rPaths,
      repositories,
      rserver,
      idesDirectory,
      teamsDirectory,
    }
    this.#app = new App({ installation })
    this.#appInPod = new App({ installation, hasOwnNetwork: true })
    const { keepsOutput, historyMib, gallery } = options
    const idesWith = (
      find: (name: ProgramIde) => Promise<Program>,
      findRStudio: () => Promise<RServer | RSession>,
    ) => {
      const parts = (name: ProgramIde) => ({
        find: () => find(name),
        installation,
        keepsOutput,
        historyMib,
      })
      return {
        jupyterlab: new Jupyter({ name: 'jupyterlab', ...parts('jupyterlab') }),
        'jupyter-notebook': new Jupyter({ name: 'jupyter-notebook', ...parts('jupyter-notebook') }),
        vscode: new VsCode({ ...parts('vscode'), gallery }),
        rstudio: new RStudio({ find: findRStudio, installation, historyMib }),
      }
    }
    this.#ides = idesWith(
      (name) => this.#require(name),
      async () => (await this.#rstudio.find()) ?? this.#refuse('rstudio'),
    )
    this.#idesOfImages = idesWith(
      async (name) => programInImage(name),
      async () => RSTUDIO_IN_IMAGE,
    )
  }

  /** Returns the IDE with this name for sessions in a Launcher cluster, even if it is not installed. All other names are apps. */
  get(name: IdeName, cluster: string | null = null): Ide {
    if (!isBuiltIn(name))
      return this.#imageClusters.includes(cluster ?? '') ? this.#appInPod : this.#app
    return (this.#isInImage(name, cluster) ? this.#idesOfImages : this.#ides)[name]
  }

  /** Returns the Jupyter program that runs notebooks as jobs. Throws IDE_MISSING or IDE_INSTALLING with advice. */
  async jupyter(cluster: string | null = null): Promise<Program> {
    const inImage = JUPYTERS.find((name) => this.#isInImage(name, cluster))
    if (inImage !== undefined) return programInImage(inImage)
    return this.#require((await this.#find('jupyter-notebook')) ? 'jupyter-notebook' : 'jupyterlab')
  }

  /** Returns the status of all IDEs. It only reads a few small files, so it can run every second. */
  async list(): Promise<readonly IdeStatus[]> {
    return Promise.all(IDE_NAMES.map((name) => this.#status(name)))
  }

  /** Returns why links that open a repository cannot work; null if they can, or if that depends on an image. */
  async linkProblem(): Promise<string | null> {
    if (this.#inImages.includes('jupyterlab')) return null
    return linkProblem(this.jupyterBuild, this.#hasOtherHosts ? undefined : SYSTEM_PATH)
  }

  /** Returns the RStudio that sessions use, if Atelier has installed it on this server. */
  ownRStudio(): Promise<RSession | undefined> {
    return this.#rstudio.findOwn()
  }

  /** Parses the output of a search for versions in a Launcher cluster, and notes which Rs RStudio cannot run. */
  async readVersions(
    output: string,
    cluster: string | null = null,
  ): Promise<readonly LanguageVersion[]> {
    const versions = parseVersions(output)
    const lines = output.split('\n')
    const mark = lines.map((line) => line.split('\t')).find(([word]) => word === RSERVER_MARK)
    const scanned = mark && { version: parseServerVersion(mark[1] ?? '') }
    const server = this.#isInImage('rstudio', cluster)
      ? scanned
      : await this.#rstudio.usedServer(scanned)
    const newest = newestR(lines.includes(R_LIBRARY))
    const findProblem = (r: LanguageVersion) =>
      server === undefined ? problemWithR(r, newest) : problemWithServer(r, server.version)
    return versions.map((version) => {
      const rstudioProblem = version.language === 'r' ? findProblem(version) : undefined
      return rstudioProblem === undefined ? version : { ...version, rstudioProblem }
    })
  }

  #isInImage(name: BuiltInIde, cluster: string | null): boolean {
    return (
      cluster !== null && this.#imageClusters.includes(cluster) && this.#inImages.includes(name)
    )
  }

  async #status(name: BuiltInIde): Promise<IdeStatus> {
    const title = IDE_TITLES[name]
    const nothing = { version: null, step: null, percent: null, message: null, mend: null }
    const found = await (name === 'rstudio' ? this.#rstudio.find() : this.#find(name))
    const paths = familyPaths(this.#directory, familyOf(name))
    if (found !== undefined) {
      const installed = {
        name,
        title,
        state: 'installed',
        ...nothing,
        version: found.version,
      } as const
      const message = await whyBroken(paths.link)
      if (message === undefined) return installed
      const broken = { message, mend: installCommand(name) }
      if (this.#hasOtherHosts) return { ...installed, ...broken }
      const rebuild = describeInstallState(name, await readInstallState(paths.state))
      if (rebuild.state === 'installing') return { name, title, ...rebuild }
      return { name, title, state: 'failed', ...nothing, ...broken }
    }
    const obstacle = name === 'rstudio' ? await this.#rstudio.obstacle() : undefined
    if (obstacle !== undefined)
      return { name, title, state: 'missing', ...nothing, message: obstacle }
    const state = await readInstallState(paths.state)
    const status = { name, title, ...describeInstallState(name, state) }
    const message = status.state === 'missing' ? await this.#whyOutdated(name) : undefined
    return message === undefined ? status : { ...status, message }
  }

  async #whyOutdated(name: BuiltInIde): Promise<string | undefined> {
    if (name === 'rstudio') return this.#rstudio.serverProblem()
    const old = await this.#system.findOutdated(name)
    if (old === undefined) return undefined
    return `${old.words[0]} is version ${old.version}, but sessions need ${OLDEST_VERSIONS[name]} or newer.`
  }

  async #find(name: ProgramIde): Promise<Program | undefined> {
    const installed = (await ownProgram(this.#directory, name)) ?? (await this.#system.find(name))
    return installed ?? (this.#inImages.includes(name) ? programInImage(name) : undefined)
  }

  async #require(name: ProgramIde): Promise<Program> {
    const isUsable = (await this.#status(name)).state === 'installed'
    return (isUsable ? await this.#find(name) : undefined) ?? this.#refuse(name)
  }

  async #refuse(name: BuiltInIde): Promise<never> {
    const { title, state, percent, message, mend } = await this.#status(name)
    if (state === 'installing') {
      throw new AtelierError(
        'IDE_INSTALLING',
        `${title} is still being installed (${percent ?? 0} %). Try again shortly.`,
      )
    }
    const advice = mend === null ? '' : ` An administrator can fix this: ${mend}`
    throw new AtelierError('IDE_MISSING', `${title} is not available. ${message ?? ''}${advice}`)
  }
}

/** Returns whether a Launcher cluster runs sessions on other hosts than this server. */
export function hasOtherHosts(config: Config): boolean {
  return Object.values(config.launcher.clusters).some(({ type }) => type !== 'local')
}

/** Returns the IDEs of a node with this configuration. */
export function configuredIdes(config: Config, log: Log): Ides {
  const {
    rserver,
    in_images: inImages,
    keep_notebook_output: keepsOutput,
    history_mib: historyMib,
    vscode_gallery: gallery,
  } = config.ides
  return new Ides({
    directory: dataPaths(config).ides,
    rserver,
    inImages,
    imageClusters: Object.entries(config.launcher.clusters).flatMap(([name, { type }]) =>
      type === 'kubernetes' ? [name] : [],
    ),
    hasOtherHosts: hasOtherHosts(config),
    keepsOutput,
    historyMib,
    gallery,
    rPaths: config.r,
    repositories: { r: config.r.repository, python: config.python.index },
    teamsDirectory: config.teams.directory,
    log,
  })
}
