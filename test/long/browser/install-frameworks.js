// Installs the web frameworks whose apps a long test opens. test/runner/preparations.ts calls it. It runs with low priority, because other
// tests may run at the same time, and byte-compiles nothing in advance.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { importSource } from '../../runner/compile.js'

const { TEST_CACHE: cache } = await importSource('test/fixtures/cache.ts')
const project = fileURLToPath(new URL('../../../', import.meta.url))
const list = fileURLToPath(new URL('frameworks.txt', import.meta.url))
const hash = createHash('sha256').update(readFileSync(list)).digest('hex').slice(0, 12)
const folder = join(cache, `frameworks-${hash}`)
const complete = join(folder, 'complete')

if (!existsSync(complete)) {
  process.stdout.write('Installing web frameworks, which takes minutes\n')
  for (const name of existsSync(cache) ? readdirSync(cache) : []) {
    if (name.startsWith('frameworks-')) rmSync(join(cache, name), { recursive: true })
  }
  run('/usr/bin/python3', '-m', 'venv', folder)
  const pip = [join(folder, 'bin/python'), '-m', 'pip', 'install', '--quiet']
  run(...pip, '--no-compile', '--only-binary=:all:', '-r', list)
  // The version that this project uses is in the cache of npm.
  const vite = join(project, 'node_modules/vite/package.json')
  const { version } = JSON.parse(readFileSync(vite, 'utf8'))
  run('npm', 'install', '--silent', '--prefer-offline', '--prefix', folder, `vite@${version}`)
  writeFileSync(complete, '')
}

function run(...command) {
  const { status } = spawnSync('nice', ['-n', '19', ...command], { stdio: 'inherit' })
  if (status !== 0) throw new Error(`${command.join(' ')} failed`)
}
