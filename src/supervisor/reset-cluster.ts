import { existsSync } from 'node:fs'
import { ClusterKey } from '../auth/cluster-key.ts'
import { SealedText } from '../auth/sealed-text.ts'
import { dataPaths } from '../config.ts'
import { systemCode } from '../errors.ts'
import type { Database } from '../database/connect.ts'
import { recordCommand } from '../database/stores/audit/audit-store.ts'
import { followNewKey } from '../database/stores/key-change.ts'
import { PostgresNodeStore } from '../database/stores/nodes/node-store.ts'
import { readKeyFile } from '../system/files/key-file.ts'
import { neverRan } from './instance-file.ts'
import { withOwnDatabase, type OwnDatabaseContext } from './own-database.ts'
import { type LostSecrets, resealSecrets } from '../database/stores/credentials/reseal-secrets.ts'

export interface ClusterReset {
  /** False if the database did not belong to a cluster. */
  readonly reset: boolean
  /** Null if the cluster key is unchanged, so that API tokens stay valid. */
  readonly revokedTokens: number | null
  /** Missing if nothing is lost. */
  readonly lost?: LostSecrets
}

/** The cluster key in the configured file, and the one before it. */
interface ResetKeys {
  readonly current: ClusterKey | undefined
  readonly old: ClusterKey | undefined
}

const NO_CLUSTER = { reset: false, revokedTokens: null }

/**
 * Detaches the database from its cluster. If the cluster key has changed, API tokens end, and refresh tokens, secrets and variables are kept with
 * the help of `oldKeyFile`. Throws an Error with a message for the user if a node is online or the old key is wrong.
 */
export async function resetCluster(
  context: OwnDatabaseContext,
  oldKeyFile?: string,
): Promise<ClusterReset> {
  const { config } = context
  const { postgres, clusterKey } = dataPaths(config)
  // Without this check, the command would create a database.
  if (config.database.url === undefined && !existsSync(postgres)) throw neverRan(config)
  const current = existsSync(clusterKey) ? new ClusterKey(readKeyFile(clusterKey)) : undefined
  const old = oldKeyFile === undefined ? undefined : new ClusterKey(readKeyFile(oldKeyFile))
  if (old !== undefined && (current ?? old).fingerprint === old.fingerprint) {
    throw new Error(`${clusterKey} does not contain a new key. Install the new key first.`)
  }
  return withOwnDatabase(context, (database) => detachDatabase(database, { current, old }))
}

/** Does the work of `resetCluster` in an open database. */
export async function detachDatabase(database: Database, keys: ResetKeys): Promise<ClusterReset> {
  const store = new PostgresNodeStore({ database })
  try {
    const online = (await store.all()).filter(({ leased }) => leased).map(({ name }) => name)
    if (online.length > 0) {
      throw new Error(`These nodes are online: ${online.join(', ')}. Stop all nodes first.`)
    }
    const [cluster] = await database.query<{ key: string }>(
      'select key_fingerprint as key from atelier.cluster',
    )
    if (cluster === undefined) return NO_CLUSTER
    if (keys.old !== undefined && keys.old.fingerprint !== cluster.key) {
      throw new Error(`--old-key-file does not contain the key of this cluster (${cluster.key}).`)
    }
    // Before the reset, so that the command can be repeated after a failure.
    const revokedTokens =
      cluster.key === keys.current?.fingerprint
        ? null
        : await followNewKey(database, (sealed) => reseal(sealed, keys))
    const lost = await resealSecrets(database, keys)
    if (!(await store.resetCluster())) throw new Error('A node has started. Stop all nodes first.')
    await recordCommand(database, {
      action: 'admin.command',
      details: { command: 'cluster reset' },
    })
    return {
      reset: true,
      revokedTokens,
      ...(lost.secrets.length + lost.schedules.length > 0 && { lost }),
    }
  } catch (error) {
    // The tables do not exist yet, because no node has used this database.
    if (['42P01', '3F000'].includes(systemCode(error) ?? '')) return NO_CLUSTER
    throw error
  }
}

async function reseal(sealed: string, { current, old }: ResetKeys): Promise<string | undefined> {
  if (current === undefined || old === undefined) return undefined
  const token = await new SealedText({ clusterKey: old }).open(sealed)
  return token && new SealedText({ clusterKey: current }).seal(token)
}
