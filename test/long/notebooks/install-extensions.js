// Installs a Jupyter with server extensions for the tests of this folder, as an administrator would. test/runner/preparations.ts calls it.
import { execFileSync } from 'node:child_process'
import { existsSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { importSource, PROJECT } from '../../runner/compile.js'

const { EXTENSION_SETTINGS } = await importSource('test/long/notebooks/extension-settings.ts')
const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const command = [join(PROJECT, 'dist/src/main.js'), 'ide', 'install', '--missing', 'jupyterlab']
const settings = EXTENSION_SETTINGS.flatMap((setting) => ['--set', setting])
execFileSync(process.execPath, [...command, ...settings], { stdio: 'inherit' })
// A link can lead to RStudio, which needs no second installation.
for (const name of ['rstudio', 'rstudio.state.json']) {
  const link = join(TEST_CACHE, 'ides-with-extensions', name)
  if (!existsSync(link)) symlinkSync(join(TEST_CACHE, 'ides', name), link)
}
