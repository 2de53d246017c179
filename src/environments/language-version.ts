/** The languages that may have several versions on a server. */
export type Language = 'python' | 'r'

/** How a version was found. `path` and `opt` belong to the system; the others are kinds of environments or modules. */
export const VERSION_SOURCES = [
  'personal',
  'path',
  'opt',
  'pyenv',
  'venv',
  'conda',
  'pixi',
  'other',
  'module',
] as const

/** The kinds of Python environments in which users install packages. */
const ENVIRONMENTS: ReadonlySet<VersionSource> = new Set([
  'personal',
  'pyenv',
  'venv',
  'conda',
  'pixi',
])

/** Returns whether a version is an environment that a session can enter. */
export function isEnvironment({ language, source }: LanguageVersion): boolean {
  return language === 'python' && ENVIRONMENTS.has(source)
}

/**
 * The id with which a session forgets the environment that its folder remembers, and uses that of the project or the
 * personal one.
 */
export const DEFAULT_ID = 'default'

type VersionSource = (typeof VERSION_SOURCES)[number]

/** A version of Python or R that the account of a session can run. */
export interface LanguageVersion {
  /** The id for choosing the version: the path of its program, or `module:` and the name of the module. */
  readonly id: string
  readonly language: Language
  /** For example 3.12.1. */
  readonly version: string
  /** The text that users see. */
  readonly label: string
  readonly source: VersionSource
  /** The name of the module or environment, else its folder. */
  readonly name: string
  readonly program: string
  /** The installation prefix that the program itself reports. */
  readonly prefix: string
  /** Whether Jupyter can run it, which needs ipykernel for Python. Always true for R. */
  readonly kernel: boolean
  /** True if pip refuses to install packages for this Python, because the system's package manager does that. */
  readonly managed?: true
  /** True for an R without the shared library libR.so. */
  readonly static?: true
  /** Why RStudio cannot run this R, as a clause: "RStudio needs R 3.6 to 4.4". */
  readonly rstudioProblem?: string
  /** The folders whose sessions use this environment, because it was chosen there. */
  readonly folders?: readonly string[]
  /** The folders in and below which this version runs without a choice. The nearest one counts; `~` is the home directory. */
  readonly automaticIn?: readonly string[]
}

export type VersionView = Pick<
  LanguageVersion,
  | 'id'
  | 'language'
  | 'version'
  | 'label'
  | 'kernel'
  | 'managed'
  | 'rstudioProblem'
  | 'folders'
  | 'automaticIn'
> & {
  /** True for an R that is not in the PATH, so that sessions and jobs use it only if it is chosen. */
  readonly outsidePath?: true
}

export function versionJson({
  id,
  language,
  version,
  label,
  kernel,
  source,
  managed,
  rstudioProblem,
  folders,
  automaticIn,
}: LanguageVersion): VersionView {
  const more = {
    ...(managed && { managed }),
    ...(language === 'r' && source !== 'path' && { outsidePath: true as const }),
    ...(rstudioProblem !== undefined && { rstudioProblem }),
    ...(folders && { folders }),
    ...(automaticIn && { automaticIn }),
  }
  return { id, language, version, label, kernel, ...more }
}

/** Formats versions for the terminal, one per line, with their ids. */
export function versionLines(
  versions: readonly (Pick<LanguageVersion, 'id' | 'label' | 'kernel'> & {
    readonly managed?: boolean | undefined
    readonly rstudioProblem?: string | undefined
  })[],
): string {
  if (versions.length === 0) return 'No version of Python or R was found.'
  const width = Math.max(...versions.map(({ label }) => label.length))
  return versions
    .map(({ id, label, kernel, managed, rstudioProblem }) => {
      const notes = [
        ...(kernel ? [] : ['not for Jupyter: ipykernel is missing']),
        ...(managed ? ['pip cannot install packages'] : []),
        ...(rstudioProblem === undefined ? [] : [rstudioProblem]),
      ]
      return `${label.padEnd(width)}  ${id}${notes.length === 0 ? '' : `  (${notes.join('; ')})`}`
    })
    .join('\n')
}

/** The versions that a session was started with, if any were chosen. */
export interface ChosenVersions {
  readonly python?: LanguageVersion
  readonly r?: LanguageVersion
  /** True for `DEFAULT_ID`. */
  readonly forget?: boolean
}

/** More places with versions of Python or R, in addition to the standard ones. */
export interface LanguagePaths {
  /**
   * Programs, virtual environments, conda environments, or other folders that contain `bin`. A path begins with a
   * slash, or with `~/` for the home directory of the session's account. `*` matches any name.
   */
  readonly paths: readonly string[]
  /** Environment modules, as `module load` accepts them. */
  readonly modules: readonly string[]
}

/** The first word of each line that describes a version in the output of a scan. */
export const VERSION_MARK = 'atelier-version'

/** The first word of each line with a folder and the environment that it remembers. */
export const FOLDER_MARK = 'atelier-folder'

/** The first word of each line with a language, a folder and the prefix or module of the version that runs there without a choice. */
const AUTOMATIC_MARK = 'atelier-automatic'

/** The first word of the line with the version of RStudio Server, if one is installed where the scan ran. */
export const RSERVER_MARK = 'atelier-rserver'

const TITLES: Readonly<Record<Language, string>> = { python: 'Python', r: 'R' }

/** Parses the output of a scan and keeps its order. A version that was found twice appears once. */
export function parseVersions(output: string): readonly LanguageVersion[] {
  const found = new Map<string, LanguageVersion>()
  const lines = output.split('\n')
  const folders = foldersIn(lines)
  const all = lines.flatMap((line) => parseLine(line) ?? [])
  const automatic = automaticFolders(lines, all)
  for (const parsed of all) {
    const remembered = isEnvironment(parsed) ? folders.get(parsed.prefix) : undefined
    const own = parsed.source === 'module' ? parsed.id : parsed.prefix
    const automaticIn = automatic.get(`${parsed.language}\t${own}`)
    const version = {
      ...parsed,
      ...(remembered && { folders: remembered }),
      ...(automaticIn && { automaticIn }),
    }
    const { id, language, prefix, source } = version
    const where = source === 'module' ? id : `${prefix}\t${version.version}`
    const key = `${language}\t${where}`
    if (!found.has(key)) found.set(key, version)
  }
  return [...found.values()]
}

/** Returns the folders that remember an environment, by its path. */
function foldersIn(lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const folders = new Map<string, readonly string[]>()
  for (const line of lines) {
    const [mark, folder, environment] = line.split('\t')
    if (mark !== FOLDER_MARK || !folder || !environment) continue
    folders.set(environment, [...(folders.get(environment) ?? []), folder])
  }
  return folders
}

/**
 * Returns the folders in which versions run without a choice, by language, a tab, and prefix or module. A line without a
 * prefix means the first version in PATH.
 */
function automaticFolders(
  lines: readonly string[],
  all: readonly LanguageVersion[],
): ReadonlyMap<string, readonly string[]> {
  const inPath = all.filter(({ source }) => source === 'path')
  const folders = new Map<string, readonly string[]>()
  for (const line of lines) {
    const [mark, language, folder, place] = line.split('\t')
    if (mark !== AUTOMATIC_MARK || !folder) continue
    const prefix = place || inPath.find((version) => version.language === language)?.prefix
    if (prefix === undefined) continue
    const key = `${language}\t${prefix}`
    folders.set(key, [...(folders.get(key) ?? []), folder])
  }
  return folders
}

function parseLine(line: string): LanguageVersion | undefined {
  const [mark, language, source, name, program, version, prefix, kernel, flag] = line.split('\t')
  if (mark !== VERSION_MARK || (language !== 'python' && language !== 'r')) return undefined
  const known = VERSION_SOURCES.find((each) => each === source)
  if (known === undefined || !name || !program?.startsWith('/') || !prefix) return undefined
  if (version === undefined || !/^\d+(\.\d+)+$/.test(version)) return undefined
  const label = `${TITLES[language]} ${version} (${whereabouts(known, name)})`
  const id = known === 'module' ? `module:${name}` : program
  const place = { source: known, name, program, prefix }
  const flags = {
    ...(flag === 'managed' && { managed: true as const }),
    ...(flag === 'static' && { static: true as const }),
  }
  return { id, language, version, label, ...place, kernel: kernel === '1', ...flags }
}

function whereabouts(source: VersionSource, name: string): string {
  if (source === 'path') return name
  if (source === 'personal') return 'your environment'
  return source === 'opt' || source === 'other' ? name : `${source} ${name}`
}
