import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { chmod, cp, mkdir, readdir, rename, rm, stat, symlink } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { nanoid } from 'nanoid'
import type { Config } from '../config.ts'
import { openToAll } from '../system/files/open-to-all.ts'

/** The files whose times and sizes identify a build. */
const STAMPS = ['package.json', 'dist/.server-built', 'dist/.pages-built', 'dist/src/version.txt']

/** The link to the current copy. */
const CURRENT = 'current'

/** The program without its packages. Only a folder with the sources has `build.js`, which tells `ownCommand` where it is. */
const OWN = ['package.json', 'build.js', 'dist']

/** The packages that are not part of `dist` and that a node needs. */
const PACKAGES = ['koffi', '@koromix']

/**
 * Copies the program and its packages to the data directory, where every account can read them, and returns the copy's
 * entry file. It reuses a copy of the same build, removes others, and creates the copy atomically.
 */
export async function copyProgram(deps: {
  /** The program's entry file, `dist/src/main.js` of its root. */
  readonly script: string
  readonly data: string
  /** Called before copying starts. */
  readonly onCopy: () => void
}): Promise<string> {
  const { script, data, onCopy } = deps
  const root = join(dirname(script), '..', '..')
  const copies = join(data, 'program')
  const target = join(copies, await buildOf(root))
  const entry = join(target, 'dist', 'src', 'main.js')
  if (existsSync(target)) {
    await point(join(copies, CURRENT), target)
    return entry
  }
  onCopy()
  const before = await readdir(copies).catch(() => [])
  const fresh = join(copies, `.new-${nanoid()}`)
  await mkdir(fresh, { recursive: true, mode: 0o755 })
  for (const { from, to } of partsOf(root)) {
    await cp(from, join(fresh, to), { recursive: true, verbatimSymlinks: true })
  }
  await openToAll(fresh)
  await chmod(copies, 0o755)
  await rename(fresh, target)
  await point(join(copies, CURRENT), target)
  const old = before.filter((name) => name !== CURRENT)
  for (const name of old) await rm(join(copies, name), { recursive: true, force: true })
  return entry
}

/**
 * Returns a path of the program's entry file that stays valid after an upgrade, which removes the current copy while
 * sessions still use it. A program outside the data directory keeps its path.
 */
export function lastingPath(script: string, { data }: Pick<Config, 'data'>): string {
  const [build, ...within] = relative(join(data.directory, 'program'), script).split('/')
  if (build === undefined || !/^[0-9a-f]{16}$/.test(build)) return script
  return join(data.directory, 'program', CURRENT, ...within)
}

async function point(link: string, target: string): Promise<void> {
  const fresh = `${link}.${nanoid()}`
  await symlink(target, fresh)
  await rename(fresh, link)
}

/** Returns the files and folders of the program at `root`, with their places in a copy. */
function partsOf(root: string): readonly { from: string; to: string }[] {
  const own = OWN.map((name) => ({ from: join(root, name), to: name }))
  // npm may install packages next to the program instead of inside it.
  const packages = PACKAGES.map((name) => {
    const to = join('node_modules', name)
    return { from: existsSync(join(root, to)) ? join(root, to) : join(root, '..', name), to }
  })
  return [...own, ...packages].filter(({ from }) => existsSync(from))
}

async function buildOf(root: string): Promise<string> {
  const hash = createHash('sha256')
  for (const path of STAMPS) {
    const found = await stat(join(root, path)).catch(() => undefined)
    hash.update(`${path} ${found?.mtimeMs} ${found?.size}\n`)
  }
  return hash.digest('hex').slice(0, 16)
}
