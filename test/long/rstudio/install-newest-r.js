// Installs RStudio with its newest R for newest-r.test.ts, as an administrator would. test/runner/preparations.ts calls it.
import { execFileSync } from 'node:child_process'
import { existsSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { importSource, PROJECT } from '../../runner/compile.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')
const ides = join(TEST_CACHE, 'ides-with-r')
const command = [join(PROJECT, 'dist/src/main.js'), 'ide', 'install', '--missing', 'rstudio']
execFileSync(process.execPath, [...command, '--set', `ides.directory=${ides}`], {
  stdio: 'inherit',
})
if (!existsSync(join(ides, 'jupyter')))
  symlinkSync(join(TEST_CACHE, 'ides/jupyter'), join(ides, 'jupyter'))
