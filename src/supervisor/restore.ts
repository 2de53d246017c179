import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { type Config, dataPaths } from '../config.ts'
import type { CarriedOver } from '../database/carry-over.ts'
import { ConflictingIds, type ServerIds } from '../database/carry-over-ids.ts'
import { connectDatabase, type Database } from '../database/connect.ts'
import { appliedMigrations, migrateWithin } from '../database/migrate.ts'
import { restoreTables } from '../database/restore.ts'
import { recordCommand } from '../database/stores/audit/audit-store.ts'
import { accountTools } from '../launcher/service/accounts/account-tools.ts'
import { Ledger } from '../launcher/service/accounts/ledger.ts'
import { makeDataDirectory } from '../system/files/data-directory.ts'
import type { BackupContext, BackupReport } from './backup.ts'
import { readBackup } from './backup-file.ts'
import { readKeyText, replaceKey } from './cluster-key-file.ts'
import { dataLock } from './data-lock.ts'
import { useAndClose, withBuiltIn } from './own-database.ts'
import { describeObstacles } from './restore-obstacles.ts'
import { ClusterKey } from '../auth/cluster-key.ts'
import { type LostSecrets, resealSecrets } from '../database/stores/credentials/reseal-secrets.ts'

const NAMED = { applicationName: 'atelier restore' }

/**
 * Replaces the content of the database with a backup. No node may be running. Without `replace`, the database must be
 * unused. A cluster key that is newer than the backup stays; of any other, a copy is kept.
 * Throws an Error with a message for the user.
 */
export async function restore(
  context: BackupContext,
  file: string,
  replace: boolean,
): Promise<
  BackupReport & { readonly carriedOver: CarriedOver; readonly lost: LostSecrets | undefined }
> {
  const { config, log, root } = context
  const { about, tables } = await readBackup(file)
  let rows = 0
  async function* counted() {
    for await (const each of tables) {
      rows += each.rows.length
      yield each
    }
  }
  let lost: LostSecrets | undefined
  const fill = async (database: Database) => {
    const carried = await restoreTables({
      database,
      build: (client) => migrateWithin(client, { log, first: about.migrations }),
      tables: counted(),
      update: (client) => migrateWithin(client, { log }),
      signInSeconds: config.auth.lifetime_seconds,
      server: readServerIds(context),
    }).catch((error: unknown) => Promise.reject(withInstructions(error, config)))
    if (carried.keepsKey) {
      const keys = { current: keyOf(await readKeyText(config)), old: keyOf(about.clusterKey) }
      lost = await resealSecrets(database, keys)
    }
    const details = { command: 'restore', file: resolve(file), madeAt: about.madeAt }
    await recordCommand(database, { action: 'admin.command', details })
    return carried
  }
  const { url } = config.database
  const intoExternal = async (source: string) => {
    const database = await connectDatabase({ source, log, ...NAMED })
    return useAndClose(database, async () => {
      await checkFree(database, replace)
      return fill(database)
    })
  }
  const carriedOver = await (url === undefined
    ? intoBuiltIn(context, replace, fill)
    : intoExternal(url))
  if (!carriedOver.keepsKey) await replaceKey(config, about.clusterKey, root)
  const { size: bytes } = await stat(file)
  return { file: resolve(file), rows, bytes, madeAt: about.madeAt, carriedOver, lost }
}

function readServerIds({ config, root }: BackupContext): ServerIds {
  const tools = accountTools(config.accounts.homes, config.launcher.home_marker)
  return {
    // Only a Launcher that runs as root has a ledger.
    ledger: root ? new Ledger(dataPaths(config).launcherLedger).all() : [],
    homeOwners: () => tools.homeOwners(),
  }
}

/** Returns a conflict of ids with the steps that resolve it, and other errors unchanged. */
function withInstructions(error: unknown, config: Config): unknown {
  if (!(error instanceof ConflictingIds)) return error
  const { launcherLedger, postgres } = dataPaths(config)
  const directories = {
    ledger: launcherLedger,
    homes: config.accounts.homes,
    postgres: config.database.url === undefined ? postgres : undefined,
  }
  return new Error(describeObstacles(error.obstacles, directories))
}

function keyOf(text: string | undefined): ClusterKey | undefined {
  return text === undefined ? undefined : new ClusterKey(Buffer.from(text, 'base64'))
}

async function intoBuiltIn(
  context: BackupContext,
  replace: boolean,
  fill: (database: Database) => Promise<CarriedOver>,
): Promise<CarriedOver> {
  const { config } = context
  if (!replace && (await readKeyText(config)) !== undefined) throw inUse(config.data.directory)
  makeDataDirectory(config.data.directory)
  const lock = dataLock(config)
  await lock.acquire()
  try {
    return await withBuiltIn({ ...context, ...NAMED }, fill)
  } finally {
    await lock.release()
  }
}

/** Throws if nodes use this database, or if it contains data and `replace` is false. */
async function checkFree(database: Database, replace: boolean): Promise<void> {
  if ((await appliedMigrations(database)).length === 0) return
  const nodes = await leasedNodes(database)
  if (nodes.length > 0) {
    throw new Error(
      `These nodes use this database: ${nodes.join(', ')}. Stop all nodes first. A killed node counts for up to cluster.lease_seconds.`,
    )
  }
  if (!replace) throw inUse('The database at database.url')
}

async function leasedNodes(database: Database): Promise<readonly string[]> {
  const rows = await database.query<{ name: string }>(
    'select name from atelier.nodes where lease_until > now() and left_at is null order by name',
  )
  return rows.map(({ name }) => name)
}

function inUse(what: string): Error {
  return new Error(
    `${what} is already in use. To replace its sessions and cluster key with the backup, add --replace.`,
  )
}
