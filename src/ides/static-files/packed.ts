import type { Stats } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'

/** The folder of a build that holds compressed copies of its static files, and their index. */
export const PACKED_FOLDER = 'static-files'
export const INDEX_FILE = join(PACKED_FOLDER, 'index.json')

/** The encodings of each copy, the smaller one first. An encoding is also the end of the copy's name. */
export const ENCODINGS = ['br', 'gzip'] as const
export type Encoding = (typeof ENCODINGS)[number]

const hash = z.string().regex(/^[0-9a-f]{24}$/)

/** The index. Sessions read it too: atelier_jupyter/static_files.py and vscode/static-files.js. */
export const indexSchema = z.array(
  z.object({
    /** The hash of the names and contents of the folder's files. Equal folders have one id on all nodes. */
    id: hash,
    /** The folder, relative to the build. */
    path: z.string(),
    /** Each file's size, time of change in seconds, and hash. A session detects changed files by size and time. */
    files: z.record(z.string(), z.tuple([z.number(), z.number(), hash])),
    /** The files and folders that have no copy, because browsers rarely or never load them. Sessions serve them. */
    omitted: z.array(z.string()),
    /** The IDEs that use the folder. */
    ides: z.array(z.string()),
    /** The files that these IDEs load at their start, with the query that they send. */
    start: z.array(z.string()),
  }),
)

/** A folder of static files in the index of a build. */
export type PackedFolder = z.infer<typeof indexSchema>[number]

/** Returns the path of the compressed copy of the file with this hash. */
export function copyPath(build: string, fileHash: string, encoding: Encoding): string {
  return join(build, PACKED_FOLDER, `${fileHash}.${encoding}`)
}

const WRITABLE_BY_OTHERS = 0o022
const STICKY = 0o1000

/** True if only root and the account `uid` can change this file, or replace the entries of this folder. */
export function isProtected(stats: Stats, uid: number | undefined): boolean {
  if (stats.uid !== 0 && stats.uid !== uid) return false
  return (
    (stats.mode & WRITABLE_BY_OTHERS) === 0 || (stats.isDirectory() && (stats.mode & STICKY) !== 0)
  )
}
