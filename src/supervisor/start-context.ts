import type { LiveConfig } from '../config/live-config.ts'
import type { Config } from '../config.ts'
import type { Log } from '../log.ts'
import { RESOLVED_CONFIG, type ConfigMessage } from './messages.ts'

/** What the functions that start and supervise processes need from their caller. */
export interface StartContext {
  readonly live: LiveConfig
  readonly log: Log
  /** Prints a line for the user. With --json, it prints the facts too. */
  readonly print: (line: string, facts?: object) => void
  /** The program's entry file, for child processes. */
  readonly script: string
  readonly environment: NodeJS.ProcessEnv
  readonly root: boolean
  readonly self: string
  readonly signal: AbortSignal
  /** Reads the configuration again, as SIGHUP does. */
  readonly reload: () => void
  /** Called once, when the server is ready. */
  readonly onReady: (config: Config) => Promise<void>
}

/** The functions that stop each started part, in the order in which the parts started. */
export type Stops = (() => Promise<void>)[]

/**
 * Returns the environment of a child process that uses `config`. The configuration may contain a password, and every
 * user can read command lines.
 */
export function childEnvironment(config: Config, { environment }: StartContext): NodeJS.ProcessEnv {
  return { ...environment, ...resolvedConfig(config) }
}

/** Returns the environment variable with the configuration for a child process. */
export function resolvedConfig(config: Config): NodeJS.ProcessEnv {
  return { [RESOLVED_CONFIG]: JSON.stringify(config) }
}

/** Returns the variables of our environment that any program needs. The others may be secrets that are only for us. */
export function ownVariables({ environment }: StartContext): NodeJS.ProcessEnv {
  const isPlain = ([name]: [string, unknown]) => PLAIN.has(name) || name.startsWith('LC_')
  return Object.fromEntries(Object.entries(environment).filter(isPlain))
}

const PLAIN: ReadonlySet<string> = new Set([
  'PATH',
  'HOME',
  'USER',
  'LOGNAME',
  'LANG',
  'TZ',
  'TMPDIR',
  'NODE_OPTIONS',
])

/** Returns the message that informs a child process about a new configuration. */
export function configNews(config: Config): ConfigMessage {
  return { type: 'config', config }
}
