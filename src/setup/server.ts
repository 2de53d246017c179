import type { Account } from '../system/accounts/accounts.ts'
import type { PackageManager } from '../system/package-manager.ts'

/** A setting of a restored database: when it was created, in ms since 1970. Of two databases of a cluster, the later one counts. */
export const FIRST_SINCE = 'atelier.first_since'

/** A read-only view of the server that setup plans for. */
export interface Server {
  readonly packageManager: PackageManager
  readonly hostname: string
  /** The IPv4 addresses of all interfaces. */
  readonly addresses: readonly string[]
  readonly memoryMib: number
  readonly processors: number
  /** Returns the content of a file, or undefined if it does not exist. */
  read(path: string): Buffer | undefined
  /** Returns the owner and permissions of a file or folder, or undefined if it does not exist. */
  stat(path: string): FileStats | undefined
  /** Returns the names in a folder; none if it does not exist. */
  list(path: string): readonly string[]
  canWrite(path: string): boolean
  /** Returns whether the kernel enforces the disk quotas of users in a folder. */
  hasQuotas(path: string): boolean
  account(nameOrId: string | number): Account | undefined
  group(nameOrId: string | number): { readonly name: string; readonly gid: number } | undefined
  groupsOf(account: string): readonly string[]
  isInstalled(packageName: string): boolean
  /** Returns the name of the program that listens on a port, or undefined if the port is free. */
  listener(port: number, protocol?: 'udp'): string | undefined
  /** Returns the result of `nginx -T`, or undefined without nginx. */
  nginx(): { readonly isValid: boolean; readonly output: string } | undefined
  /** Returns the state of this server's own Postgres, or undefined if none runs. */
  postgres(): LocalPostgres | undefined
}

export interface FileStats {
  readonly uid: number
  readonly gid: number
  readonly mode: number
  readonly isFile: boolean
}

export interface LocalPostgres {
  readonly version: number
  readonly port: number
  readonly listenAddresses: readonly string[]
  /** Whether a role and a database have the name atelier. */
  readonly hasRole: boolean
  readonly hasDatabase: boolean
  /** Whether that database has Atelier's tables. */
  readonly hasData: boolean
}

/** What setup has found out over the network before it plans. */
export interface Surroundings {
  /** Whether the name of the site has an address. */
  readonly isSiteInDns: boolean
  /** Whether the names in the domain of web apps have one. */
  readonly areAppsInDns?: boolean
  /** The database of this server's node before this run, if it answers. */
  readonly ownDatabase?: RemoteDatabase | undefined
  /** The database that the administrator has given, or that of the cluster to join. */
  readonly database?: RemoteDatabase | { readonly problem: string } | undefined
  /** The current time, in ms since 1970. */
  readonly now: number
}

export interface RemoteDatabase {
  readonly hasData: boolean
  /** By how many ms this server's clock is ahead. */
  readonly clockAheadMs: number
  readonly users: readonly {
    readonly name: string
    readonly uid: number
    readonly isLocked?: boolean
  }[]
  readonly nodes: readonly {
    readonly name: string
    readonly url: string
    readonly isOnline: boolean
  }[]
  /** The value of `FIRST_SINCE`; 0 for a site's first database. */
  readonly firstSince: number
}
