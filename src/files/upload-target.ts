// What all uploads do with the name of their file.
import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import { AtelierError } from '../errors.ts'
import type { FileBin } from './bin.ts'
import { moveTo } from './changes.ts'
import { disk } from './disk.ts'
import { type Bytes, onDisk, shownText } from './path-text.ts'
import { about } from './problems.ts'
import type { UploadPart } from './protocol.ts'

/** Throws FILE_EXISTS if the name is taken and must not be replaced, and BAD_REQUEST if a folder would be replaced. */
export async function requireAvailable(
  target: Bytes,
  replace: UploadPart['replace'],
): Promise<void> {
  const found = await disk.find(onDisk(target)).catch(() => undefined)
  if (found === undefined) return
  if (replace === false)
    throw new AtelierError('FILE_EXISTS', `${shownText(target)} already exists.`)
  if (found.isDirectory())
    throw new AtelierError(
      'BAD_REQUEST',
      `${shownText(target)} is a folder, which a file cannot replace. Rename one of them.`,
    )
}

/** Gives a complete file its name. */
export async function finishUpload(
  { partial, target, replace }: { partial: Bytes; target: Bytes; replace: UploadPart['replace'] },
  bin: Pick<FileBin, 'replacing'>,
): Promise<void> {
  if (replace === false) return moveTo(partial, target)
  await about(target, 'replace', async () => {
    const old = await disk.stat(onDisk(target)).catch(() => undefined)
    if (old?.isFile() === true) {
      await using file = await open(onDisk(partial), constants.O_WRONLY | constants.O_NOFOLLOW)
      await file.chmod(old.mode & 0o777)
    }
    const put = () => disk.rename(onDisk(partial), onDisk(target))
    await (replace === 'bin' && old?.isFile() === true ? bin.replacing(target, put) : put())
  })
}
