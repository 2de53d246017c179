import type { Program } from '../processes.ts'
import type { Upstreams } from '../upstream/upstream.ts'
import type { Workplace } from '../workplace.ts'

/** The names of the contenders, which bench/README.md describes. */
export type ContenderName =
  | 'atelier'
  | 'two-hops'
  | 'floor'
  | 'two-floors'
  | 'remote'
  | 'earlier'
  | 'configurable-http-proxy'
  | 'nginx'
  | 'plugin'
  | 'direct'
  | `${'nginx' | 'haproxy'}-${'atelier' | 'earlier' | 'hub'}`

/** A running proxy with routes to both upstreams under `/s/<id>/`. */
export interface Contender {
  readonly name: ContenderName
  /** Returns the TCP port on 127.0.0.1 for an upstream. Only `direct` has two different ports. */
  readonly portOf: (upstream: string) => number
  /** Headers that a browser would send. */
  readonly headers: Readonly<Record<string, string>>
  /** All processes of the contender. Undefined for `direct`. */
  readonly program:
    | (Pick<Program, 'cpuMicroseconds' | 'residentBytes' | 'stop'> & {
        /** The part of the CPU time that session agents used. Undefined if there are none. */
        readonly agentMicroseconds?: () => number
      })
    | undefined
}

/** Starts a contender. */
export type StartContender = (workplace: Workplace, upstreams: Upstreams) => Promise<Contender>
