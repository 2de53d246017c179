import { createHash } from 'node:crypto'
import type { Stats } from 'node:fs'
import { chmod, lstat, mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { getuid } from 'node:process'
import { promisify } from 'node:util'
import { brotliCompress, constants, gzip } from 'node:zlib'
import type { IdeFamily } from '../install/installed.ts'
import { type StaticFolder, staticFolders } from './folders.ts'
import {
  copyPath,
  type Encoding,
  ENCODINGS,
  INDEX_FILE,
  isProtected,
  PACKED_FOLDER,
  type PackedFolder,
} from './packed.ts'
import { replaceFile } from '../../system/files/replace-file.ts'

/** The files below a folder, by name. */
interface Listing {
  readonly files: ReadonlyMap<string, Stats>
  readonly omitted: string[]
}

type Compress = (content: Buffer, isForStart: boolean) => Promise<Buffer>

const COMPRESS: Readonly<Record<Encoding, Compress>> = {
  // Quality 10 saves another tenth of the bytes. For all files, it would add minutes to an installation.
  br: (content, isForStart) =>
    promisify(brotliCompress)(content, {
      params: {
        [constants.BROTLI_PARAM_QUALITY]: isForStart ? 10 : 9,
        [constants.BROTLI_PARAM_LGWIN]: Math.min(
          24,
          Math.max(16, Math.ceil(Math.log2(content.length))),
        ),
      },
    }),
  gzip: (content) => promisify(gzip)(content),
}

/**
 * Writes compressed copies of a build's static files, and then their index. It keeps the copies that exist, so it can
 * run again after an interruption or a change of the build. The caller must hold the family's lock.
 */
export async function packStaticFiles(
  build: string,
  family: IdeFamily,
  signal: AbortSignal,
): Promise<void> {
  const index: PackedFolder[] = []
  for (const folder of await staticFolders(build, family)) {
    const found = await listProtected(join(build, folder.path), folder)
    if (found?.files.size) index.push(await pack(build, folder, found, signal))
  }
  const text = JSON.stringify(index)
  const before = await readFile(join(build, INDEX_FILE), 'utf8').catch(() => '[]')
  if (text !== before) writeWhole(join(build, INDEX_FILE), text)
}

/**
 * Lists the files below a folder. Undefined if the folder is missing, has a symbolic link, or if other accounts
 * can change anything in it.
 */
async function listProtected(
  directory: string,
  { includes = () => true }: StaticFolder,
): Promise<Listing | undefined> {
  const omitted: string[] = []
  const files = new Map<string, Stats>()
  const names = ['']
  for (const name of names) {
    const stats = await lstat(join(directory, name)).catch(() => undefined)
    if (stats === undefined || !isProtected(stats, getuid?.())) return undefined
    if (stats.isFile()) files.set(name, stats)
    else if (!stats.isDirectory()) return undefined
    else {
      for (const entry of (await readdir(join(directory, name))).toSorted()) {
        const below = join(name, entry)
        const list = includes(below) ? names : omitted
        list.push(below)
      }
    }
  }
  return { files, omitted }
}

async function pack(
  build: string,
  folder: StaticFolder,
  found: Listing,
  signal: AbortSignal,
): Promise<PackedFolder> {
  const { path, ides } = folder
  const { omitted } = found
  const packed = join(build, PACKED_FOLDER)
  if ((await mkdir(packed, { recursive: true })) !== undefined) await chmod(packed, 0o755)
  const present = new Set((await readdir(packed)).map((name) => join(packed, name)))
  const start = await folder.start(join(build, path), [...found.files.keys()])
  const startNames = new Set(start.map((address) => address.split('?', 1)[0]))
  const files = new Map<string, [number, number, string]>()
  for (const [name, { size, mtimeMs }] of found.files) {
    signal.throwIfAborted()
    const content = await readFile(join(build, path, name))
    const hash = hashOf(content)
    files.set(name, [size, Math.floor(mtimeMs / 1000), hash])
    await Promise.all(
      ENCODINGS.map(async (encoding) => {
        const copy = copyPath(build, hash, encoding)
        if (present.has(copy)) return
        writeWhole(copy, await COMPRESS[encoding](content, startNames.has(name)))
        present.add(copy)
      }),
    )
  }
  return {
    id: hashOf(JSON.stringify([omitted, [...files].map(([name, [, , hash]]) => [name, hash])])),
    path,
    files: Object.fromEntries(files),
    omitted,
    ides: [...ides],
    start: [...start],
  }
}

function hashOf(content: Buffer | string): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 24)
}

/** Browsers keep a file for a year, so even a power failure must not leave a part of one. */
function writeWhole(file: string, content: Buffer | string): void {
  replaceFile(file, content, { mode: 0o644, flush: true })
}
