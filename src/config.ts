import { join } from 'node:path'
import type { Config } from './config/schema.ts'

export type { Config } from './config/schema.ts'

/** An invalid configuration. `problems` has one sentence for each mistake. */
export class ConfigError extends Error {
  readonly problems: readonly string[]

  constructor(problems: readonly string[]) {
    super(problems.join('\n'))
    this.name = 'ConfigError'
    this.problems = problems
  }
}

/** Returns the paths of all folders and sockets below the data directory. */
export function dataPaths(config: Config): {
  /** The directory for audit entries that wait for the database. */
  readonly audit: string
  readonly clusterKey: string
  readonly ides: string
  readonly images: string
  /** The file with the id of this data directory. */
  readonly installation: string
  /** The directory for job output. `launcherScratch` is where the Launcher runs jobs. */
  readonly jobOutput: string
  readonly launcherKey: string
  /** The directory with the Launcher's copy of the ids of accounts and groups. */
  readonly launcherLedger: string
  readonly launcherSocket: string
  readonly launcherScratch: string
  /** The directory with the node's copy of the locks of users. */
  readonly lockedUsers: string
  readonly lock: string
  readonly log: string
  readonly postgres: string
} {
  const { directory } = config.data
  return {
    audit: join(directory, 'audit'),
    clusterKey: config.cluster.key_file ?? join(directory, 'cluster.key'),
    ides: config.ides.directory ?? join(directory, 'ides'),
    images: config.images.directory ?? join(directory, 'images'),
    installation: join(directory, 'installation'),
    jobOutput: config.jobs.directory ?? join(directory, 'job-output'),
    launcherKey: config.launcher.key_file ?? join(directory, 'launcher', 'launcher.key'),
    launcherLedger: join(directory, 'launcher', 'accounts'),
    launcherSocket: join(directory, 'launcher', 'launcher.sock'),
    launcherScratch: join(directory, 'jobs'),
    lockedUsers: join(directory, 'locked-users'),
    lock: join(directory, 'atelier.lock'),
    log: join(directory, 'log'),
    postgres: join(directory, 'postgres'),
  }
}
