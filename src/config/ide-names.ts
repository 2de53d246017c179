/** The IDEs that come with Atelier. */
export const IDE_NAMES = ['jupyterlab', 'jupyter-notebook', 'vscode', 'rstudio'] as const

/** The name of an IDE that comes with Atelier. */
export type BuiltInIde = (typeof IDE_NAMES)[number]

/** The names that users see. */
export const IDE_TITLES: Readonly<Record<BuiltInIde, string>> = {
  jupyterlab: 'JupyterLab',
  'jupyter-notebook': 'Jupyter Notebook',
  vscode: 'VS Code',
  rstudio: 'RStudio',
}

/** The app that every site has: a session without an IDE. */
export const SSH_ONLY = 'ssh'

/** What a session runs, as in the API: a built-in IDE, or the name of an app of the site. */
export type IdeName = string

/** Matches every `IdeName`. */
export const IDE_NAME = /^[a-z][a-z0-9-]{0,30}$/

export function isBuiltIn(name: IdeName): name is BuiltInIde {
  return IDE_NAMES.some((each) => each === name)
}
