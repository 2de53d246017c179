/** The IDEs that a session can run. */
export const IDE_NAMES = ['jupyterlab', 'jupyter-notebook', 'vscode', 'rstudio'] as const
