import { chmod, mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { type PackedFile, PackReader } from '../../../system/files/pack.ts'

/**
 * Writes the files of a published app from a pack, and returns the folder of the copy. It is `folder` below `root`, so
 * that a link such as ../data has room. The copy is read-only, because what the app wrote there would be lost with it.
 */
export async function writeCopy(
  pack: AsyncIterable<Buffer>,
  root: string,
  folder: string,
): Promise<string> {
  await rm(root, { recursive: true, force: true })
  const copy = join(root, folder)
  const reader = new PackReader(pack)
  const { files } = (await reader.head()) as { files: readonly PackedFile[] }
  const folders = new Set([copy, ...files.map(({ path }) => dirname(join(copy, path)))])
  for (const path of folders) await mkdir(path, { recursive: true })
  for (const { path, size, isExecutable, target } of files) {
    if (target !== undefined) continue
    await writeFile(join(copy, path), reader.bytes(size), { mode: isExecutable ? 0o500 : 0o400 })
  }
  await reader.end()
  for (const { path, target } of files)
    if (target !== undefined) await symlink(target, join(copy, path))
  // The loop also visits the folders that it adds.
  for (const path of folders) {
    await chmod(path, 0o500)
    if (relative(root, path) !== '') folders.add(dirname(path))
  }
  return copy
}
