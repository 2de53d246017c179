// Reads the links of JupyterLab's "Copy Shareable Link". ides/jupyter/atelier_jupyter/share_links.py writes their beginning.
import { UNSAVED_FOLDER } from '../../api/projects/project.ts'
import type { TeamJson } from '../../api/teams/team-json.ts'
import { tryOr } from '../../system/fallbacks.ts'
import type { SessionView } from '../api/session-view.ts'
import { FILE_PAGE } from '../git-link/git-link.ts'
import { notebookPage } from '../projects/notebook-place.ts'

export interface FileLink {
  /** The top folder of the author's session; null for the home directory, which then means that of the visitor. */
  readonly root: string | null
  /** The file or folder, below the root. */
  readonly path: string
}

/** A path at which the visitor may find the file of a link. */
export interface LinkTarget {
  readonly path: string
  /** The folder of a new session that shows this path. */
  readonly folder: string | null
}

const ADDRESS = /^(?:\/hub)?\/user-redirect\/(?:in(?<root>\/(?:[^/]+\/)*?)-\/)?(?<page>.+)$/

/** Returns the link with this percent-encoded path, or undefined if it is invalid. Anyone can write such a link. */
export function parseFileLink(pathname: string): FileLink | undefined {
  const { root, page = '' } = ADDRESS.exec(pathname)?.groups ?? {}
  if (!FILE_PAGE.test(page)) return undefined
  const [rootPath, path] = [root ?? '', page.replace(FILE_PAGE, '')].map(decodePath)
  if (rootPath === undefined || !path) return undefined
  return { root: root === undefined ? null : `/${rootPath}`, path }
}

/** Returns undefined if the encoding is invalid, or if the path could leave its folder. */
function decodePath(encoded: string): string | undefined {
  const names = tryOr(() => decodeURIComponent(encoded).split('/'), undefined)
  if (names?.some((name) => name === '.' || name === '..' || name.includes('\0'))) return undefined
  return names?.filter((name) => name !== '').join('/')
}

/**
 * Returns the path that a link names, and for a team's file also its other path. A session in the home reaches that file
 * only through `~/teams`, and a new member may not have that symbolic link yet.
 */
export function listTargets(
  { root, path }: FileLink,
  home: string,
  teams: readonly Pick<TeamJson, 'name' | 'path'>[],
): readonly LinkTarget[] {
  const named = { path: `${(root ?? home).replace(/\/$/, '')}/${path}`, folder: root }
  const replace = (from: string, to: string, folder: string | null) =>
    `${named.path}/`.startsWith(`${from}/`)
      ? [{ path: to + named.path.slice(from.length), folder }]
      : []
  const others = teams.flatMap((team) => {
    const inHome = `${home}/teams/${team.name}`
    return [...replace(inHome, team.path, team.path), ...replace(team.path, inHome, null)]
  })
  return [named, ...others]
}

/** Returns the address below a session of JupyterLab at which it shows a path, or undefined if it cannot reach the path. */
export function findPage(
  path: string,
  home: string,
  { id, folder }: Pick<SessionView, 'id' | 'folder'>,
): string | undefined {
  return notebookPage(
    { path, versionPath: home + UNSAVED_FOLDER },
    { id, ide: 'jupyterlab', folder },
  )
}
