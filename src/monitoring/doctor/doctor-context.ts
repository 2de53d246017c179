import type { ClusterKey } from '../../auth/cluster-key.ts'
import type { Config } from '../../config.ts'
import type { LauncherClient } from '../../launcher/service/client.ts'
import type { Semaphore } from '../../system/semaphore.ts'
import type { Log } from '../../log.ts'
import type { Database } from '../../database/connect.ts'
import type { DoctorPeers } from './peers/doctor-peers.ts'
import type { Browser } from './sessions/browser.ts'

export interface DoctorOptions {
  readonly config: Config
  /** The path of the configuration file, if there is one. */
  readonly configFile: string | undefined
  readonly version: string
  readonly account: { readonly name: string; readonly root: boolean }
  /** The commands that run programs of src/system/pam/. */
  readonly pam: {
    readonly account: readonly string[]
    readonly authenticate: readonly string[]
  }
  /** The account to check, for which the doctor also starts sessions, if there is one. */
  readonly user: string | undefined
  /** The password of `user`, if the doctor should check it. */
  readonly password: string | undefined
  /** The URL of Atelier for browsers, if it is not `routing.public_url`. */
  readonly url: string | undefined
  /** What jobs and sessions on Slurm ask for instead of the user's defaults. */
  readonly slurm?: Readonly<Partial<Record<'partition' | 'account' | 'qos', string | undefined>>>
  readonly log: Log
  readonly signal: AbortSignal
}

/** The state of the node on this data directory: `runs`, `stopped`, or `new` if it has never started. */
export type Life = 'runs' | 'stopped' | 'new'

/** What the checks share. Each value is determined when a check first needs it. If that fails, it throws a CheckSkipped. */
export interface DoctorContext extends DoctorOptions {
  /** The name of this node, if it already has one. */
  readonly node: string | undefined
  /** The address at which this server reaches its own node. */
  readonly address: string
  /** The URL of Atelier for browsers, if it is known. */
  readonly publicUrl: string | undefined
  /** True if "atelier start" runs everything and creates what is missing; false if system services do. */
  readonly bringsAll: boolean
  readonly life: () => Promise<Life>
  /** Returns the database. Throws connection errors. */
  readonly connect: () => Promise<Database>
  /** Returns the database, or throws a CheckSkipped. */
  readonly database: () => Promise<Database>
  readonly clusterKey: () => Promise<ClusterKey>
  /** Returns the other nodes of the cluster, or throws a CheckSkipped if there is no cluster. */
  readonly peers: () => Promise<DoctorPeers>
  readonly launcher: LauncherClient
  /** Returns a browser that is signed in at this server's own node. */
  readonly browser: () => Promise<Browser>
  /** Lets checks start sessions one at a time. */
  readonly sessionStarts: Semaphore
  close(): Promise<void>
}
