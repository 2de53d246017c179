import { execFileSync } from 'node:child_process'
import { copyFileSync, realpathSync, renameSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'

t.test('the compiled tests of a moved project use the files of its new folder', async (t) => {
  const place = t.testdir({
    old: {
      ...Object.fromEntries(['bench', 'cluster', 'docs'].map((folder) => [folder, {}])),
      'package.json': '{ "type": "module" }',
      'print.js': `import { importSource } from './test/runner/compile.js'
        process.stdout.write((await importSource('src/here.ts')).HERE)`,
      src: { 'here.ts': `export const HERE: string = ${['import', 'meta', 'dirname'].join('.')}` },
      test: { runner: {} },
    },
  })
  copyFileSync(new URL('compile.js', import.meta.url), join(place, 'old/test/runner/compile.js'))
  symlinkSync(new URL('../../node_modules', import.meta.url), join(place, 'node_modules'))
  const sourcesOf = (folder: string) =>
    execFileSync(process.execPath, [join(place, folder, 'print.js')], { encoding: 'utf8' })
  t.equal(sourcesOf('old'), join(realpathSync(place), 'old/src'))
  renameSync(join(place, 'old'), join(place, 'new'))
  t.equal(sourcesOf('new'), join(realpathSync(place), 'new/src'))
})
