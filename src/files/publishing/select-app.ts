import { access, lstat } from 'node:fs/promises'
import { basename, join, relative, resolve } from 'node:path'
import { AtelierError } from '../../errors.ts'
import { contains } from '../path-text.ts'
import { isHidden, reading, type Rule, type Selection } from './selection.ts'

/** Hidden files that configure an app. All others may hold secrets. */
const SETTINGS = /^(?:\.Rprofile|\.streamlit|\.streamlit\/config\.toml)$/
const SECRETS = /^(?:\.env|\.Renviron|\.streamlit\/secrets\.toml)$/
/** Installed packages, which the app uses where they are. */
const PACKAGES = /^(?:renv|node_modules)$/

/**
 * Selects the folder of an app without its environments. Each `live` path becomes a link to the original. Returns these
 * paths relative to the folder.
 */
export async function selectApp(
  selection: Selection,
  entry: string,
  live: readonly string[],
): Promise<readonly string[]> {
  const { top } = selection
  const originals = [...new Set(live.map((path) => resolve(top, path)))]
  for (const original of originals) {
    await reading(original, () => lstat(original), 'access')
    if (!contains(original, join(top, entry))) continue
    const message = `${original} cannot stay live, because each edit of the app would then go live too. Name only its data.`
    throw new AtelierError('BAD_REQUEST', message)
  }
  const paths = originals
    .filter((path) => !originals.some((other) => other !== path && contains(other, path)))
    .map((path) => relative(top, path))
  const rule: Rule = async (path, stats) => {
    if (paths.includes(path)) return 'skip'
    if (SECRETS.test(path)) selection.leaveOut(path)
    if (PACKAGES.test(path)) return 'link'
    if (basename(path) === '__pycache__' || (isHidden(path) && !SETTINGS.test(path))) return 'skip'
    return stats.isDirectory() && (await isEnvironment(join(top, path))) ? 'skip' : 'copy'
  }
  await selection.addFolder('.', rule, true)
  // A path below another link is live already.
  const links = selection.files.filter(({ target }) => target !== undefined)
  for (const path of paths.filter((each) => !links.some((link) => contains(link.path, each))))
    selection.add({ path, size: 0, target: join(top, path) })
  return paths
}

async function isEnvironment(folder: string): Promise<boolean> {
  const marks = ['pyvenv.cfg', 'conda-meta'].map((name) => access(join(folder, name)))
  return Promise.any(marks).then(
    () => true,
    () => false,
  )
}
