import { readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { PackedFolder } from '../../static-files/packed.ts'

const FILE = /^\/static\/atelier-files\/(\w+)(\/.+)$/
/** The scripts and style sheets of RStudio's page. RStudio loads its other files from the folder of its first script. */
const IN_PAGE = /\b(src|href)="(?=(?:css|js|rstudio)\/)/g

/** Returns RStudio's page with addresses of its files that outlast the session (src/gateway/ide-files). */
export async function withSharedFiles(page: string, build: string, offer: string): Promise<string> {
  const [own, ...shared] = offer.split(' ')
  const id = own ? await installedId(build) : undefined
  if (id === undefined) return page
  return page.replaceAll(IN_PAGE, `$1="${shared.includes(id) ? '/ide-files' : own}/${id}/`)
}

/** Returns the path below the front end's folder that the node asks for; undefined for other requests. */
export async function sharedPath(path: string, build: string): Promise<string | undefined> {
  const [, id, rest] = FILE.exec(path) ?? []
  return id !== undefined && id === (await installedId(build)) ? rest : undefined
}

/** Returns the id of the front end's files; undefined if they are not as Atelier has installed them. */
async function installedId(build: string): Promise<string | undefined> {
  try {
    const index = await readFile(join(build, 'static-files/index.json'), 'utf8')
    const [folder] = JSON.parse(index) as PackedFolder[]
    if (folder === undefined) return undefined
    const unchanged = await Promise.all(
      Object.entries(folder.files).map(async ([name, [size, seconds]]) => {
        const now = await stat(join(build, folder.path, name))
        return now.size === size && Math.floor(now.mtimeMs / 1000) === seconds
      }),
    )
    return unchanged.every(Boolean) ? folder.id : undefined
  } catch {
    return undefined
  }
}
