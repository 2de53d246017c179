import { readdirSync, readFileSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { importsOf } from '../runner/imports.ts'
import { PROJECT } from './tarball-contents.ts'

const { hasChangedInputs, writeInputs } = await import(
  pathToFileURL(join(PROJECT, 'packaging/build-inputs.js')).href
)

t.test('a part is stale if an input is newer than its stamp, or gone', async (t) => {
  const root = t.testdir({ dist: { stamp: '' }, 'bundled.ts': '', 'new.ts': '', 'other.ts': '' })
  const part = { name: 'pages', stamp: 'dist/stamp' }
  const touch = (file: string, seconds: number) => utimesSync(join(root, file), seconds, seconds)
  touch('bundled.ts', 1)
  touch('dist/stamp', 2)
  t.ok(hasChangedInputs(root, part, []), 'its inputs are unknown')
  writeInputs(root, part.name, [join(root, 'bundled.ts'), '\0virtual'])
  t.notOk(hasChangedInputs(root, part, []), 'other files do not count')
  t.ok(hasChangedInputs(root, part, ['new.ts']), 'a source that the last build did not have')
  touch('bundled.ts', 3)
  t.ok(hasChangedInputs(root, part, []), 'a changed input')
  rmSync(join(root, 'bundled.ts'))
  t.ok(hasChangedInputs(root, part, []), 'a removed input')
})

t.test('the inputs of the pages include all files that they import', async (t) => {
  const read = (file: string) => readFileSync(join(PROJECT, file), 'utf8')
  const pages = readdirSync(join(PROJECT, 'src/web'), { recursive: true, encoding: 'utf8' })
  const imported = new Set(pages.filter((file) => /\.tsx?$/.test(file)).map((f) => `src/web/${f}`))
  for (const file of imported) for (const other of importsOf(file, read(file))) imported.add(other)
  const stored: string[] = JSON.parse(read('dist/.inputs-of-pages.json'))
  t.ok(imported.has('src/sessions/session.ts'))
  t.strictSame(
    [...imported].filter((file) => !stored.includes(file)),
    [],
  )
})
