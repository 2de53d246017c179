import type { ProjectKind } from '../../api/projects/project.ts'
import type { BuiltInIde } from '../../config/ide-names.ts'

/** The labels of the kinds of projects. */
export const KIND_WORDS: Readonly<Record<ProjectKind, string>> = {
  rstudio: 'RStudio project',
  vscode: 'opened in VS Code',
  jupyter: 'opened in JupyterLab',
  git: 'Git repository',
  team: 'team folder',
}

const USUAL: Readonly<Record<ProjectKind, readonly BuiltInIde[]>> = {
  rstudio: ['rstudio', 'vscode', 'jupyterlab', 'jupyter-notebook'],
  vscode: ['vscode', 'jupyterlab', 'rstudio', 'jupyter-notebook'],
  jupyter: ['jupyterlab', 'jupyter-notebook', 'vscode', 'rstudio'],
  git: ['vscode', 'jupyterlab', 'rstudio', 'jupyter-notebook'],
  team: ['jupyterlab', 'rstudio', 'vscode', 'jupyter-notebook'],
}

/** Returns the IDEs that can open a project, best match first; for a Git repository or team folder that is the user's default IDE. */
export function idesFor(
  kind: ProjectKind,
  usable: readonly BuiltInIde[],
  usual: BuiltInIde | null,
): readonly BuiltInIde[] {
  const first = (kind === 'git' || kind === 'team') && usual !== null ? [usual] : []
  return [...new Set([...first, ...USUAL[kind]])].filter((ide) => usable.includes(ide))
}
