import { readdir, rm, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { dataPaths, type Config } from '../config.ts'
import type { Log } from '../log.ts'
import { dumpTables } from '../database/dump.ts'
import { appliedMigrations } from '../database/migrate.ts'
import { recordCommand } from '../database/stores/audit/audit-store.ts'
import { writeBackup } from './backup-file.ts'
import { readKeyText } from './cluster-key-file.ts'
import { withOwnDatabase } from './own-database.ts'

const DATED_NAME = /^atelier-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d-\d{3}Z\.backup\.gz$/

export interface BackupContext {
  readonly config: Config
  readonly log: Log
  readonly root: boolean
  readonly version: string
}

/** A backup that was created or restored. */
export interface BackupReport {
  readonly file: string
  readonly rows: number
  readonly bytes: number
  readonly madeAt: string
}

/**
 * Backs up the database and the cluster key to a new file, or to a directory, where the file gets a name with the time.
 * Atelier may be running. Throws an Error with a message for the user.
 */
export async function backUp(
  context: BackupContext,
  target: string,
  site?: unknown,
): Promise<BackupReport> {
  const { config, version } = context
  const clusterKey = await readKeyText(config)
  if (clusterKey === undefined) {
    throw new Error(
      `There is nothing to back up: ${dataPaths(config).clusterKey} does not exist, so Atelier has never run here.`,
    )
  }
  const madeAt = new Date().toISOString()
  const file = await newFile(target, madeAt)
  return withOwnDatabase({ ...context, applicationName: 'atelier backup' }, async (database) => {
    const migrations = await appliedMigrations(database)
    const about = { atelier: version, madeAt, migrations, clusterKey, site }
    const rows = await writeBackup(
      file,
      { format: 'atelier-backup', formatVersion: 1, ...about },
      dumpTables(database),
    )
    await recordCommand(database, { action: 'admin.command', details: { command: 'backup', file } })
    return { file, rows, bytes: (await stat(file)).size, madeAt }
  })
}

/** True for the name that a backup gets in a directory. These names sort by time. */
export function isDatedBackup(name: string): boolean {
  return DATED_NAME.test(name)
}

/** Deletes all but the newest `count` backups of a directory, and returns their paths. Files with other names stay. */
export async function removeOldBackups(
  directory: string,
  count: number,
): Promise<readonly string[]> {
  const names = (await readdir(directory)).filter(isDatedBackup)
  const old = names
    .toSorted()
    .slice(0, -count)
    .map((name) => join(directory, name))
  for (const file of old) await rm(file)
  return old
}

async function newFile(target: string, madeAt: string): Promise<string> {
  const path = resolve(target)
  const found = await stat(path).catch(() => undefined)
  if (found === undefined) return path
  if (!found.isDirectory()) throw new Error(`${path} already exists. Name a new file.`)
  return join(path, `atelier-${madeAt.replaceAll(/[:.]/g, '-')}.backup.gz`)
}
