import type { IdeName } from '../../config/ide-names.ts'

/** The titles of the IDEs. */
export const IDE_TITLES: Readonly<Record<IdeName, string>> = {
  jupyterlab: 'JupyterLab',
  'jupyter-notebook': 'Jupyter Notebook',
  vscode: 'VS Code',
  rstudio: 'RStudio',
}
