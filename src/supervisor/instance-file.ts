import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { Config } from '../config.ts'
import { tryOr } from '../system/fallbacks.ts'
import { ownCommand } from '../system/own-command.ts'

const schema = z.object({
  address: z.string(),
  databaseUrl: z.string(),
  /** The account that all sessions run as, if there is only one. */
  user: z.string().optional(),
})

/** What commands in other terminals need to know about the running Atelier. */
export type Instance = z.infer<typeof schema>

/** Saves this information, readable only by its own account because it contains the database's password. */
export function writeInstance(config: Config, instance: Instance): void {
  writeFileSync(fileOf(config), `${JSON.stringify(instance)}\n`, { mode: 0o600 })
}

/** Reads the information about the Atelier that runs or last ran on this data directory. Throws if there is none. */
export function readInstance(config: Config): Instance {
  const found = findInstance(config)
  if (found === undefined) throw neverRan(config)
  return found
}

/** Like `readInstance`, but returns undefined if the file does not exist or cannot be read. */
export function findInstance(config: Config): Instance | undefined {
  return tryOr(() => schema.parse(JSON.parse(readFileSync(fileOf(config), 'utf8'))), undefined)
}

/** Returns the error for a data directory on which Atelier has never run. */
export function neverRan({ data }: Config): Error {
  return new Error(
    `Atelier has not run on ${data.directory}, or it ran as another account. Start it with: ${ownCommand('start')}`,
  )
}

function fileOf(config: Config): string {
  return join(config.data.directory, 'instance.json')
}
