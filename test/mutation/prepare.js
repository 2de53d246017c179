// Prepares Stryker's copy of the project. Each mutant starts new test processes, so their start decides how long a run takes.
import { writeFileSync } from 'node:fs'
import { build } from 'esbuild'
import { importSource } from '../runner/compile.js'

await importSource('test/fixtures/cache.ts')

// The compiled tests find this folder before the project's node_modules. As one file, tap loads in a third of the time.
const folder = '.tap/js/node_modules/tap'
await build({
  stdin: { contents: `module.exports = require('tap').default`, resolveDir: '.' },
  outfile: `${folder}/tap.cjs`,
  bundle: true,
  platform: 'node',
  logLevel: 'error',
})
writeFileSync(`${folder}/package.json`, JSON.stringify({ exports: './index.mjs' }))
writeFileSync(
  `${folder}/index.mjs`,
  `import { createRequire } from 'node:module'\nexport default createRequire(import.meta.url)('./tap.cjs')\n`,
)
