import { cp, mkdir, readFile, rename, rm, symlink } from 'node:fs/promises'
import { dirname, extname, join, relative } from 'node:path'
import { nanoid } from 'nanoid'
import { z } from 'zod'
import { ignoring } from '../../errors.ts'
import { openToAll } from '../../system/files/open-to-all.ts'
import { exists } from './server-directory.ts'

const packageSchema = z.object({ version: z.string().regex(/^[\w.-]+$/) })
const linksSchema = z.array(z.object({ source: z.string(), target: z.string() }))

/**
 * Copies the native files of the package at `root` to `<copies>/<version>` with their links,
 * readable by all accounts, and returns the path. Keeps an existing copy unless `replace` is set.
 * The copy appears atomically.
 */
export async function copyNativeTree(options: {
  readonly root: string
  readonly copies: string
  readonly replace: boolean
}): Promise<string> {
  const manifest: unknown = JSON.parse(await readFile(join(options.root, 'package.json'), 'utf8'))
  const target = join(options.copies, packageSchema.parse(manifest).version)
  if (!options.replace && (await exists(target))) return target
  await mkdir(options.copies, { recursive: true, mode: 0o755 })
  const fresh = `${target}.new-${nanoid()}`
  try {
    await cp(join(options.root, 'native'), fresh, {
      recursive: true,
      verbatimSymlinks: true,
      // Static libraries are needed only for compiling.
      filter: (source) => extname(source) !== '.a',
    })
    await makeLinks(fresh)
    await openToAll(fresh)
    if (options.replace) await rm(target, { recursive: true, force: true })
    await rename(fresh, target).catch(async (error: unknown) => {
      // Another node has created the same copy in the meantime; use that.
      if (!(await exists(target))) throw error
    })
  } finally {
    await rm(fresh, { recursive: true, force: true })
  }
  return target
}

/**
 * npm packages cannot contain links, so the package lists them. Its install script creates them,
 * but may not be allowed to run.
 */
async function makeLinks(native: string): Promise<void> {
  const list: unknown = JSON.parse(await readFile(join(native, 'pg-symlinks.json'), 'utf8'))
  for (const link of linksSchema.parse(list)) {
    const source = join(native, relative('native', link.source))
    const target = join(native, relative('native', link.target))
    await symlink(relative(dirname(target), source), target).catch(ignoring('EEXIST'))
  }
}
