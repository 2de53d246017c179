// What nodes and the front of an RStudio session agree on. A session outlives upgrades of the nodes, so only add to the status.

/**
 * The settings of the front, which it gets as JSON in its first argument. The second one is the folder to open. In an
 * image, the third one is the folder with the host's files.
 */
export interface FrontSettings {
  readonly sessionId: string
  /** The path of the session without a trailing slash: `/s/<id>`. */
  readonly prefix: string
  readonly home: string
  /** The most space for earlier versions of files. Without it, the front keeps none. */
  readonly historyMib?: number | undefined
  /** The RStudio Server to use if its file exists. */
  readonly server?: ServerSettings
  /** The folder of the RStudio that Atelier installed. */
  readonly build?: string
  /** Like `build`, but only for a session in an image that has no RStudio Server. */
  readonly buildForImages?: string
}

export interface ServerSettings {
  readonly file: string
  /** The program that runs R; null if its place is unknown. */
  readonly rsession: string | null
  /** The options that the server lacks, without dashes. */
  readonly lacks: readonly string[]
}

/** The path at which the front responds with its `FrontStatus`. */
export const STATUS_PATH = '/.atelier/status'

/** What R does now. */
export interface FrontStatus {
  /** True while R or one of its background jobs runs code, also if that code only waits. */
  readonly busy: boolean
  /** The bytes that R has saved since the session began to stop; null before the stop. */
  readonly savedBytes: number | null
  /** What the previous run of the session did not save; null if nothing. */
  readonly lost: LostWorkspace | null
  /** The last unexpected end of R in this run of the session; null if there was none. */
  readonly crash: Crash | null
  /** R's working directory, and the folder whose startup files R has read. Either may begin with `~`. */
  readonly folders: { readonly working: string; readonly start: string }
  /** A sentence for each line of the site's rsession.conf that has no effect. */
  readonly ignoredOptions: readonly string[]
}

/** An unexpected end of R. Times are in ms since 1970. */
export interface Crash {
  readonly at: number
  /** True for SIGKILL, which the kernel sends at a memory limit. */
  readonly isKilled: boolean
  /** When the workspace was saved that the next R restores; null if there is none. */
  readonly restoresFrom: number | null
}

/** A workspace that R could not save. Times are in ms since 1970. */
export interface LostWorkspace {
  readonly foundAt: number
  /** When the workspace was saved that R restores instead; null if there is none. */
  readonly restoredFrom: number | null
}

/** The folder below the home directory in which each RStudio session has a folder with its id as the name. */
export const STATES = '.local/share/atelier/rstudio'

export type Environment = Readonly<Record<string, string | undefined>>
