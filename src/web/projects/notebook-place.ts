import type { UnsavedNotebookJson } from '../../api/files/project-json.ts'
import { UNSAVED_FOLDER } from '../../api/projects/project.ts'
import type { SessionView } from '../api/session-view.ts'

/** The IDEs that offer unsaved versions, the preferred one first. */
export const JUPYTERS = ['jupyterlab', 'jupyter-notebook'] as const

type Notebook = Pick<UnsavedNotebookJson, 'path' | 'versionPath'>

/** Returns the home directory of a notebook's user. */
export function homeOf({ versionPath }: Notebook): string {
  return versionPath.slice(0, versionPath.indexOf(UNSAVED_FOLDER))
}

export function folderOf({ path }: Notebook): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}

/** Returns the address below a session at which it shows a notebook, or undefined if it cannot show it. */
export function notebookPage(
  notebook: Notebook,
  { id, ide, folder }: Pick<SessionView, 'id' | 'ide' | 'folder'>,
): string | undefined {
  const home = homeOf(notebook)
  // Jupyter sees the whole home directory, unless it starts in a folder outside of it.
  const top = folder === null || `${folder}/`.startsWith(`${home}/`) ? home : folder
  const start = top.replace(/\/?$/, '/')
  if (!JUPYTERS.some((each) => each === ide) || !notebook.path.startsWith(start)) return undefined
  const below = notebook.path.slice(start.length).split('/').map(encodeURIComponent).join('/')
  return ide === 'jupyterlab' ? `lab/workspaces/${id}/tree/${below}` : `notebooks/${below}`
}
