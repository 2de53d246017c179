import { TEST_CACHE } from '../../fixtures/cache.ts'

const PACKAGES = [
  'jupyterlab-git==0.55.0',
  'jupytext==1.19.8',
  'jupyterlab-lsp==5.3.0',
  'python-lsp-server[pyflakes]',
  'nbgitpuller==1.3.0',
  'nbgrader==0.9.6',
]

/** The settings of an Atelier whose Jupyter has the extensions that the manual names. */
export const EXTENSION_SETTINGS = [
  `ides.directory="${TEST_CACHE}/ides-with-extensions"`,
  `ides.jupyter_packages=${JSON.stringify(PACKAGES)}`,
]
