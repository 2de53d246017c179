// Runs the quick tests of the proxy and the Launcher with the Node of the packages. Both use details of Node that change between versions.
import { spawnSync } from 'node:child_process'
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { NODE, putNode } from '../packaging/shipped-node.js'
import { importSource, PROJECT } from './runner/compile.js'

const { TEST_CACHE } = await importSource('test/fixtures/cache.ts')

const folder = join(TEST_CACHE, `node-${NODE}`)
if (!existsSync(folder)) {
  putNode(`${folder}.${process.pid}`)
  renameSync(`${folder}.${process.pid}`, folder)
}
process.stdout.write(`Testing with Node ${NODE}\n`)
const tests = ['test/gateway', 'test/nodes/peers', 'test/launcher']
const { status } = spawnSync(join(folder, 'bin/node'), ['test/run.js', ...tests], {
  cwd: PROJECT,
  env: { ...process.env, PATH: `${folder}/bin:${process.env.PATH}` },
  stdio: 'inherit',
})
process.exitCode = status ?? 1
