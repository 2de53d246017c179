import { createReadStream, createWriteStream } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { z } from 'zod'
import { systemCode } from '../errors.ts'
import { fromLines, toLines } from '../launcher/service/live-stream.ts'
import type { TableRows } from '../database/dump.ts'

const header = z.object({
  format: z.literal('atelier-backup'),
  formatVersion: z.literal(1),
  /** The version of Atelier that created the backup, and the time. */
  atelier: z.string(),
  madeAt: z.iso.datetime(),
  /** The migrations that the database had. */
  migrations: z.array(z.string()).readonly(),
  clusterKey: z.string(),
  /** The configuration with its secrets, if "atelier setup" has made the server. */
  site: z.unknown().optional(),
})
const part = z.object({ table: z.string(), rows: z.array(z.string()) })
const end = z.object({ end: z.literal(true), rows: z.int() })

/** The first line of a backup: its metadata and the cluster key. */
export type BackupHeader = z.infer<typeof header>

/**
 * Writes a backup: gzipped JSON lines with the header, the rows and the number of rows. Only the owner can read the
 * file, which appears when it is complete. Returns the number of rows.
 */
export async function writeBackup(
  file: string,
  about: BackupHeader,
  tables: AsyncIterable<TableRows>,
): Promise<number> {
  let count = 0
  async function* values() {
    yield about
    for await (const each of tables) {
      count += each.rows.length
      yield each
    }
    yield { end: true, rows: count }
  }
  const unfinished = `${file}.part`
  try {
    const output = createWriteStream(unfinished, { mode: 0o600, flags: 'wx', flush: true })
    await pipeline(Readable.from(toLines(values())), createGzip(), output)
    await rename(unfinished, file)
    return count
  } catch (error) {
    if (systemCode(error) === 'EEXIST')
      throw new Error(`${unfinished} already exists. Remove it first.`)
    await rm(unfinished, { force: true }).catch(() => undefined)
    throw unwritable(dirname(file), error) ?? error
  }
}

/** Returns an error that says why no backup can be written to this folder; undefined for other errors. */
function unwritable(folder: string, error: unknown): Error | undefined {
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: `The folder ${folder} does not exist.`,
    ENOTDIR: `${folder} is not a folder.`,
    EACCES: `This account may not write to ${folder}.`,
    EROFS: `${folder} is on a read-only file system.`,
    ENOSPC: `The disk of ${folder} is full. The backup was not written.`,
  }
  const reason = reasons[systemCode(error) ?? '']
  return reason === undefined ? undefined : new Error(reason, { cause: error })
}

/** Reads a backup. Throws an Error with a clear message if the file is not a backup or is incomplete. */
export async function readBackup(
  file: string,
): Promise<{ readonly about: BackupHeader; readonly tables: AsyncIterable<TableRows> }> {
  const lines = readLines(file)
  const first = header.safeParse((await lines.next()).value)
  if (!first.success)
    throw new Error(`${file} is not a backup of Atelier, or comes from a newer version.`)
  return { about: first.data, tables: readTables(file, lines) }
}

async function* readTables(file: string, lines: AsyncIterable<unknown>): AsyncGenerator<TableRows> {
  let count = 0
  let isWhole = false
  // Read to the very end, where gzip has its checksum.
  for await (const line of lines) {
    const rows = part.safeParse(line)
    if (isWhole) throw notWhole(file)
    if (rows.success) {
      count += rows.data.rows.length
      yield rows.data
    } else if (end.safeParse(line).data?.rows === count) isWhole = true
    else throw notWhole(file)
  }
  if (!isWhole) throw notWhole(file)
}

async function* readLines(file: string): AsyncGenerator<unknown> {
  const input = createReadStream(file)
  const text = input.pipe(createGunzip())
  input.on('error', (error) => text.destroy(error))
  try {
    yield* fromLines(text)
  } catch (error) {
    const code = systemCode(error)
    if (code === 'ENOENT') throw new Error(`${file} does not exist.`, { cause: error })
    if (code === 'EACCES')
      throw new Error(`This account is not allowed to read ${file}.`, { cause: error })
    throw notWhole(file, error)
  }
}

function notWhole(file: string, cause?: unknown): Error {
  return new Error(`${file} is incomplete or damaged.`, { cause })
}
