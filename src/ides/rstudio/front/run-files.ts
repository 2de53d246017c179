import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { programText } from '../../../system/program-text.ts'
import { shellQuote } from '../../../system/shell-quote.ts'
import type { Environment } from './protocol.ts'
import type { SessionState } from './session-state.ts'
import { siteConfig } from './site-options-files.ts'

/** The files of one run of a session, in its private folder. */
export interface RunFiles {
  /** The folder of these files. */
  readonly folder: string
  /** The configuration folder that replaces /etc/rstudio. */
  readonly config: string
  /** The program that starts rsession; null if the place of rsession is unknown. */
  readonly rsession: string | null
  /** The file with the options of rsession. */
  readonly sessionConfig: string
  readonly environment: Environment
  /** The variables that must not be saved with the workspace, because their values belong to this run. */
  readonly ephemeral: readonly string[]
}

/** Variables that R and RStudio set themselves, to paths of an installation or of one process. */
const SET_BY_RSTUDIO =
  `BROWSER LD_LIBRARY_PATH R_DOC_DIR R_HOME R_INCLUDE_DIR R_SESSION_TMPDIR R_SHARE_DIR
RMARKDOWN_MATHJAX_PATH RS_INITIAL_PROJECT RS_INITIAL_WD RS_RPOSTBACK_PATH RSTUDIO_PANDOC RSTUDIO_SESSION_PID`.split(
    /\s/,
  )

/** The files in the site's configuration that a session replaces or cannot read. */
const OWN_CONFIG = ['rstudio-prefs.json', 'session-rpc-key', 'secure-cookie-key']

/** The key of rsession.conf that lists the ephemeral variables. */
const EPHEMERAL = 'session-ephemeral-env-vars'

interface RunDeps {
  readonly home: string
  /** The private folder of the session. */
  readonly directory: string
  readonly rsession: string | null
  readonly environment: Environment
  /** The folder to open; undefined if R continues where it was. */
  readonly folder: string | undefined
  /** The site's values for rsession.conf, as `CheckedOptions` has them. */
  readonly siteOptions: ReadonlyMap<string, string>
  readonly state: Pick<SessionState, 'folder'>
  readonly log: (line: string) => void
}

/** Writes what rsession needs besides its command line, for RStudio Server and the front alike. */
export function writeRunFiles(deps: RunDeps): RunFiles {
  const { directory, rsession, siteOptions, state } = deps
  const folder = join(directory, 'rstudio')
  const config = join(folder, 'xdg', 'rstudio')
  mkdirSync(config, { recursive: true, mode: 0o700 })
  const write = (name: string, text: string | Buffer, mode = 0o600) => {
    writeFileSync(join(folder, name), text, { mode })
    return join(folder, name)
  }
  const program = (name: string) =>
    write(name, programText(new URL(`${name}.sh`, import.meta.url)), 0o700)
  writeConfig(config, program('terminal'), deps)
  const { RSTUDIO_CONFIG_DIR: _, XDG_CONFIG_DIRS: others = '/etc/xdg', ...given } = deps.environment
  const environment = {
    ...given,
    XDG_CONFIG_DIRS: `${join(folder, 'xdg')}:${others}`,
    RSTUDIO_DATA_HOME: state.folder,
    ATELIER_RSESSION: rsession ?? '',
  }
  write('environment', exportLines(environment))
  if (deps.folder !== undefined) write('first-start', exportLines(firstStart(deps.folder, deps)))
  const names = [...Object.keys(environment), ...(siteOptions.get(EPHEMERAL)?.split(':') ?? [])]
  const ephemeral = [...names.filter(isShellName), ...SET_BY_RSTUDIO]
  const options = new Map([
    ...siteOptions,
    // Atelier stops idle sessions itself, for all IDEs.
    ['session-timeout-minutes', '0'],
    [EPHEMERAL, ephemeral.join(':')],
    // Hides RStudio's button to sign out, because users sign in to Atelier.
    ['show-user-identity', '0'],
  ])
  const lines = [...options].map(([key, value]) => `${key}=${value}\n`)
  const sessionConfig = write('rsession.conf', Buffer.from(lines.join(''), 'latin1'))
  const start = rsession === null ? null : program('rsession')
  return { folder, config, rsession: start, sessionConfig, environment, ephemeral }
}

/** Fills the configuration folder with links to the site's files, and adds our preferences to those of the site. */
function writeConfig(config: string, terminal: string, { environment, log }: RunDeps): void {
  const site = siteConfig(environment)
  const names = existsSync(site) ? readdirSync(site) : []
  for (const name of names.filter((each) => !OWN_CONFIG.includes(each))) {
    symlinkSync(join(site, name), join(config, name))
  }
  const file = join(site, 'rstudio-prefs.json')
  let preferences: object = {}
  try {
    if (existsSync(file)) preferences = JSON.parse(readFileSync(file, 'utf8').trim()) as object
  } catch (error) {
    log(`RStudio ignores ${file}: ${String(error)}`)
  }
  const ours = {
    posix_terminal_shell: 'custom',
    custom_shell_command: terminal,
    ...preferences,
    // With WebSockets, terminals listen on a TCP port to which all accounts can connect.
    terminal_websockets: false,
    // A terminal would get the variables of the previous run, with its token and its paths.
    terminal_track_environment: false,
  }
  writeFileSync(join(config, 'rstudio-prefs.json'), JSON.stringify(ours))
}

/** Returns the variables with which R opens the project in a folder, or else makes the folder its working directory. */
function firstStart(folder: string, { home }: RunDeps): Environment {
  if (folder === home) return {}
  const project = readdirSync(folder)
    .toSorted()
    .find((name) => /^[^.].*\.Rproj$/i.test(name))
  return project === undefined
    ? { RS_INITIAL_WD: folder }
    : { RS_INITIAL_PROJECT: join(folder, project) }
}

function exportLines(environment: Environment): string {
  return Object.entries(environment)
    .filter(([name]) => isShellName(name))
    .map(([name, value = '']) => `export ${name}=${shellQuote(value)}\n`)
    .join('')
}

function isShellName(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name)
}
