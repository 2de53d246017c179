import type { LocalConnection } from '../../src/database/embedded/await-server.ts'
import type { Hinting } from './hinting-database.ts'

/** The arguments of a process of this benchmark. */
export interface RoutableArguments {
  readonly connection: LocalConnection
  readonly hinting: Hinting
  /** Additional time per commit in ms, to simulate networked storage or a synchronous standby. */
  readonly commitDelayMs: number
}

/** A change by a writer, with the monotonic times in ms just before the change and just after its commit. */
export interface Change {
  readonly id: string
  readonly begun: number
  readonly committed: number
}

/** An order to a writer: change each session once at a random time, or change them repeatedly until `stop`. */
export type Order =
  | { readonly type: 'once'; readonly ids: readonly string[]; readonly perSecond: number }
  /** Without a rate, the writer changes each session again as soon as the last change is committed. */
  | { readonly type: 'forever'; readonly ids: readonly string[]; readonly perSecond?: number }
  | { readonly type: 'stop' }

/** The response of a writer: all changes of a completed order. */
export interface Written {
  readonly type: 'written'
  readonly changes: readonly Change[]
  readonly seconds: number
}

/** A message of the observer: it is listening, or the monotonic time in ms when its cache had a session as Active. */
export type Observed =
  | { readonly type: 'ready' }
  | { readonly type: 'saw'; readonly id: string; readonly at: number }
