import { existsSync } from 'node:fs'
import { dataPaths } from '../config.ts'
import { systemCode } from '../errors.ts'
import type { Database } from '../database/connect.ts'
import { recordCommand } from '../database/stores/audit-store.ts'
import { PostgresNodeStore } from '../database/stores/node-store.ts'
import { neverRan } from './instance-file.ts'
import { withOwnDatabase, type OwnDatabaseContext } from './own-database.ts'

/**
 * Detaches the database from its cluster. Returns false if it does not belong to one. Throws an Error with a message
 * for the user if a node is online.
 */
export async function resetCluster(context: OwnDatabaseContext): Promise<boolean> {
  const { config } = context
  const isBuiltIn = config.database.url === undefined
  // Without this check, the command would create a database.
  if (isBuiltIn && !existsSync(dataPaths(config).postgres)) throw neverRan(config)
  return withOwnDatabase(context, forget)
}

async function forget(database: Database): Promise<boolean> {
  const store = new PostgresNodeStore({ database })
  try {
    if (await store.resetCluster()) {
      await recordCommand(database, {
        action: 'admin.command',
        details: { command: 'cluster reset' },
      })
      return true
    }
    const online = (await store.all()).filter(({ leased }) => leased).map(({ name }) => name)
    if (online.length === 0) return false
    throw new Error(`These nodes are online: ${online.join(', ')}. Stop all nodes first.`)
  } catch (error) {
    // The tables do not exist yet, because no node has used this database.
    if (['42P01', '3F000'].includes(systemCode(error) ?? '')) return false
    throw error
  }
}
