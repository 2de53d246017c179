import type { BuiltInIde } from '../config/ide-names.ts'
import type { ChosenApp } from './apps/chosen-app.ts'
import type { EnvironmentContext } from '../environments/environment-values.ts'

/**
 * The command line program of Atelier, for use in sessions: absolute paths, or `$NAME` for the value of an environment
 * variable of the session.
 */
export interface OwnProgram {
  readonly node: string
  /** The program's entry file. */
  readonly script: string
}

/** What an IDE needs to build its command. */
export interface IdeContext extends EnvironmentContext {
  readonly sessionId: string
  /** The path of the session without a trailing slash: `/s/<id>`. */
  readonly prefix: string
  readonly home: string
  /** The absolute path of the folder to open. The default is the home directory. */
  readonly folder?: string | null
  /** The secret of the session. It may appear in the environment, but never in an argument. */
  readonly secret: string
  /** The program behind the command `atelier` in terminals; undefined if there is no such command. */
  readonly program?: OwnProgram
  /** True if the session waits for SSH connections, which needs `program`. Nodes decide which users may connect. */
  readonly offersSsh?: boolean
  /** The folder in which Atelier installs IDEs. Sessions repair files in the home that name a removed build there. */
  readonly idesDirectory?: string
  /** The directory of team folders. Sessions link those of their user in ~/teams. */
  readonly teamsDirectory?: string | undefined
  /** The app of the site that the session runs. */
  readonly app?: ChosenApp | undefined
  /** The URL at which browsers reach the cluster, if configured. */
  readonly publicUrl?: string | undefined
}

/**
 * A command for the Launcher. /bin/sh runs `script`, with two variables: $ATELIER_SOCKET is the path where the IDE must
 * listen, and $ATELIER_DIRECTORY is private to this session and deleted after it.
 */
export interface IdeCommand {
  readonly script: string
  readonly environment: Readonly<Record<string, string>>
}

/** A response to a probe. `body` has at most 1 MiB. */
interface ProbeResponse {
  readonly status: number
  readonly body: string
}

/**
 * Sends a request directly to the IDE, with its `headers`. `path` is the path as the IDE sees it. Throws if the IDE
 * does not answer.
 */
export type Probe = (path: string, signal: AbortSignal) => Promise<ProbeResponse>

/** A request on its way to an IDE. */
export interface IdeRequest {
  /** The path of the session without a trailing slash: `/s/<id>`. */
  readonly prefix: string
  /** The whole URL that the browser requested. */
  readonly url: string
}

/** A request from a browser to an IDE. `path` is the path as the IDE sees it, without any prefix but with the query. */
export interface BrowserRequest {
  readonly headers?: Readonly<Record<string, string | string[] | undefined>>
  readonly method: string
  readonly path: string
}

/** A WebSocket data frame from a browser to an IDE (RFC 6455, 5.2). Pings, pongs and closes are not data frames. */
export interface BrowserFrame {
  /** The path of the WebSocket as the IDE sees it, without any prefix but with the query. */
  readonly path: string
  /** True if the payload is compressed and unreadable, so that only its length is known. */
  readonly compressed: boolean
  /** The number of payload bytes as sent. */
  readonly length: number
  /** The start of the payload, unmasked and decompressed, from at most the first `FRAME_START_BYTES` sent bytes. */
  readonly start: Buffer
}

/** How many bytes of a frame's payload are examined. */
export const FRAME_START_BYTES = 512

/** Tells an IDE's own pages from the files of users that it shows. The patterns match paths below the session's prefix. */
export interface IdePages {
  /** The IDE's own pages, which keep Atelier's origin. Browsers show everything else in a sandbox. */
  readonly own: RegExp
  /** The folders whose pages may load the pictures and scripts beside them. The session serves those below `PARTS_PATH`. */
  readonly folders?: RegExp
  /** What links on other sites and in sandboxed pages may open. Missing if that is everything. */
  readonly linked?: RegExp
}

/** A kind of IDE: how to start it and communicate with it. It has no state and starts nothing itself. */
export interface Ide {
  /** True if the IDE serves `/s/<id>/…`, false if the proxy must remove this prefix. */
  readonly keepsPrefix: boolean
  /** Matches the cookies of the IDE's pages. The proxy hides them from web apps below the same path. */
  readonly cookies?: RegExp
  /** Missing for the apps of a site, all of whose pages keep Atelier's origin. */
  readonly pages?: IdePages
  /** Returns the command of a session. Throws AtelierError IDE_MISSING or IDE_INSTALLING with advice. */
  command(context: IdeContext): Promise<IdeCommand>
  /** Returns headers that the proxy adds to each request to the IDE. They never reach a browser. */
  headers(secret: string): Readonly<Record<string, string>>
  /** Returns more headers, which depend on the request, with names in lower case. */
  requestHeaders?(request: IdeRequest): Readonly<Record<string, string>>
  /** Returns whether the IDE is ready. `prefix` is `/s/<id>`. */
  ready(probe: Probe, prefix: string, signal: AbortSignal): Promise<boolean>
  /** Returns whether other accounts of its host can use the ready IDE. Missing if they never can. */
  isExposed?(probe: Probe, prefix: string, signal: AbortSignal): Promise<boolean>
  /**
   * Returns whether the IDE reports a running computation, such as a busy kernel. Its CPU usage and terminals are
   * checked elsewhere, for all IDEs. Throws if the IDE does not report it.
   */
  busy(probe: Probe, prefix: string, signal: AbortSignal): Promise<boolean>
  /**
   * Returns the paths of the documents whose code runs now, for users who are about to stop the session. Missing if the
   * IDE does not report them.
   */
  running?(probe: Probe, prefix: string, signal: AbortSignal): Promise<readonly string[]>
  /**
   * Returns how many bytes of its workspace the IDE has saved since it was asked to stop, or null if it was not asked.
   * Missing if the IDE saves nothing then. Such an IDE exits with 0 only if it has saved everything.
   */
  savedBytes?(probe: Probe, prefix: string, signal: AbortSignal): Promise<number | null>
  /** Returns whether the IDE holds output that no file can take. Null or missing if the IDE keeps no output. */
  hasUnsavedOutput?(probe: Probe, prefix: string, signal: AbortSignal): Promise<boolean | null>
  /** Returns whether a user's activity causes this request. Open pages also send requests without any activity. */
  isUse(request: BrowserRequest): boolean
  /** Like `isUse`, for a WebSocket frame. */
  isUseFrame(frame: BrowserFrame): boolean
}

/** Whether an IDE is available, and what to do if it is not. */
export interface IdeStatus {
  readonly name: BuiltInIde
  readonly title: string
  readonly state: 'installed' | 'installing' | 'missing' | 'failed'
  /** The version of the IDE, if it is installed. */
  readonly version: string | null
  /** What the installation is doing, in a few words, and its progress from 0 to 100. */
  readonly step: string | null
  readonly percent: number | null
  /** Why the IDE is missing or failed, and the command that fixes it. */
  readonly message: string | null
  readonly mend: string | null
}

/** Returns whether an IDE is not available yet, and an installation by Atelier would change that. */
export function needsInstallation({ state, mend }: IdeStatus): boolean {
  return state !== 'installed' && !(state === 'missing' && mend === null)
}

/** An installed IDE, from Atelier's folder or from the system. */
export interface Program {
  /** The command line, starting with an absolute path. */
  readonly words: readonly [string, ...string[]]
  /** The folder with the IDE's own commands, by the path that updates keep; null for an IDE of the system. */
  readonly binDirectory: string | null
  readonly version: string | null
}

/** Finds an IDE's program. Throws AtelierError IDE_MISSING or IDE_INSTALLING with advice. */
type FindProgram = () => Promise<Program>

/** What an IDE that Atelier installs is built from. */
export interface IdeDeps {
  readonly find: FindProgram
  /** What the node's installation adds to the context of each session. */
  readonly installation?: Pick<
    IdeContext,
    'jupyterBuild' | 'idesDirectory' | 'teamsDirectory' | 'rPaths' | 'repositories' | 'rserver'
  >
  /** Whether Jupyter keeps the output that arrives while no page is open. */
  readonly keepsOutput?: boolean | undefined
  /** The most space that earlier versions of files take in a home. Without it, the IDE keeps none. */
  readonly historyMib?: number | undefined
}
