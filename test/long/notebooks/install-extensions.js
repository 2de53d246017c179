// Installs a Jupyter with server extensions for server-extensions.test.ts, as an administrator would. test/runner/preparations.ts calls it.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { importSource, PROJECT } from '../../runner/compile.js'

const { EXTENSION_SETTINGS } = await importSource('test/long/notebooks/extension-settings.ts')
const command = [join(PROJECT, 'dist/src/main.js'), 'ide', 'install', '--missing', 'jupyterlab']
const settings = EXTENSION_SETTINGS.flatMap((setting) => ['--set', setting])
execFileSync(process.execPath, [...command, ...settings], { stdio: 'inherit' })
