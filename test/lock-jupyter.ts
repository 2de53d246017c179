// Writes the newest versions of Jupyter and its dependencies into the lock file: npm run lock-jupyter
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { TEST_CACHE } from './fixtures/cache.ts'
import { TEMPLATE_PACKAGES } from '../src/ides/jupyter/environment-template.ts'
import { JUPYTER_PACKAGES, TESTED_VERSIONS } from '../src/ides/jupyter/jupyter-packages.ts'

/** Limits for packages that only the extensions in the manual need. */
const OF_EXTENSIONS = `# From 3.3 on, it needs Git 2.52. With an older Git, the retries of jupyterlab-git then freeze the page.
gitpython<3.3
`

/** Many extensions need rich, which does not accept Pygments 3. Their installation would fail. */
const LIMITS = ['pygments<3']

const uv = `${TEST_CACHE}/ides/jupyter/venv/bin/uv`
// The installer accepts Python from 3.9 on, and older Pythons need older packages.
const compile =
  'pip compile - --universal --python-version 3.9 --no-annotate --no-header --system-certs'
const input = [...JUPYTER_PACKAGES, ...TEMPLATE_PACKAGES, ...LIMITS].join('\n')
const versions = execFileSync(uv, [...compile.split(' '), '--quiet'], { input, encoding: 'utf8' })
writeFileSync(TESTED_VERSIONS, `# Written by "npm run lock-jupyter".\n${versions}${OF_EXTENSIONS}`)
