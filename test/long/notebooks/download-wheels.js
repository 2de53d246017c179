// Downloads the Python packages that users install in the tests of notebooks, which have no network. test/runner/preparations.ts calls it.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { importSource } from '../../runner/compile.js'

const { TEST_CACHE: cache } = await importSource('test/fixtures/cache.ts')
const list = fileURLToPath(new URL('packages.txt', import.meta.url))
const hash = createHash('sha256').update(readFileSync(list)).digest('hex').slice(0, 12)
const folder = join(cache, 'wheels')
const complete = join(folder, `complete-${hash}`)

if (!existsSync(complete)) {
  process.stdout.write('Downloading Python packages for notebooks\n')
  // Personal environments have the Python of Jupyter.
  const python = join(cache, 'ides/jupyter/venv/bin/python')
  const options = ['--quiet', '--only-binary=:all:', '--dest', folder, '-r', list]
  execFileSync(python, ['-m', 'pip', 'download', ...options], { stdio: 'inherit' })
  writeFileSync(complete, '')
}
