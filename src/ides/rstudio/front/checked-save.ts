// RStudio empties a file, writes the new text, and ignores errors when it closes the file. On a full disk, it shows a script
// as saved that it has cut off. RStudio still writes the file itself: the front only checks before and afterwards.
import { randomBytes, randomUUID } from 'node:crypto'
import { readFile, realpath, rm, writeFile } from 'node:fs/promises'
import { constants } from 'node:os'
import { dirname, join } from 'node:path'
import { type Call, inHome, type Reply } from './calls.ts'
import { hasChanged } from './changed-file.ts'

/** By number, because some versions of Node have no name for EDQUOT. */
const NO_ROOM = [-constants.errno.ENOSPC, -constants.errno.EDQUOT]
const EXECUTION_ERROR = 100
const ADVICE =
  'Keep this page open. Free some space and save again, or use Save As with a folder on another disk.'
const CHANGED =
  'The file has changed since you opened it, so it was not saved. When RStudio offers to reload it, answer No to keep your text. Then use Save As to keep both versions, or save again to replace the other one.'

/** Declines a save that has only the changes, as R does if they do not fit. The page then sends the whole text. */
export async function requestWholeText({ params: [, path] }: Call): Promise<Reply | undefined> {
  // Without a path, RStudio only backs up unsaved text.
  return typeof path === 'string' ? { result: null } : undefined
}

/**
 * Refuses a save if the file has changed or the disk has no room, and reports one that was cut off nevertheless. Keeps the
 * replaced content as an earlier version.
 */
export async function checkSave(call: Call): Promise<Reply | undefined> {
  const { params, home, history, log, send } = call
  const { 1: path, 6: text } = params
  if (typeof path !== 'string' || typeof text !== 'string') return undefined
  const file = await realpath(inHome(path, home)).catch(() => inHome(path, home))
  const [folder, bytes] = [dirname(file), Buffer.byteLength(text)]
  while (!(await hasRoom(folder, bytes))) {
    if (!(await history.makeRoom(folder, bytes).catch(() => false)))
      return failure('The disk or your quota is full, so the file was not changed.')
  }
  if (await hasChanged(call, file, text))
    return { error: { code: EXECUTION_ERROR, message: CHANGED } }
  const replaced = await history.readIfWanted(file)
  const isSent = await send().finally(async () => {
    if (replaced === undefined) return
    await history
      .keep(file, replaced)
      .catch((error: unknown) => log(`Atelier cannot keep an earlier version: ${String(error)}`))
  })
  const saved = isSent && (await readFile(file).catch(() => undefined))
  if (!saved || !isCutOff(saved, text)) return undefined
  return failure('The file is incomplete, probably because the disk or your quota is full.')
}

function failure(reason: string): Reply {
  return { error: { code: EXECUTION_ERROR, message: `${reason} ${ADVICE}` } }
}

/** Writes a trial file, because the free space of a disk says nothing about quotas. RStudio reports other errors itself. */
async function hasRoom(folder: string, bytes: number): Promise<boolean> {
  const trial = join(folder, `.atelier-room-${randomUUID()}`)
  try {
    await writeFile(trial, randomBytes(bytes), { flag: 'wx', mode: 0o600 })
    return true
  } catch (error) {
    return !NO_ROOM.includes((error as NodeJS.ErrnoException).errno ?? 0)
  } finally {
    await rm(trial).catch(() => undefined)
  }
}

/** RStudio may change the line ends and the encoding, so equal bytes are too much to ask. */
function isCutOff(saved: Buffer, text: string): boolean {
  const unix = (each: string) => each.replaceAll(/\r\n?/g, '\n')
  const found = unix(saved.toString('latin1'))
  const whole = unix(Buffer.from(text).toString('latin1'))
  const characters = unix(text).replaceAll(/\P{ASCII}/gu, '?').length
  return found.length < characters || (found !== whole && whole.startsWith(found))
}
