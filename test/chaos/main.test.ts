import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { importsOf } from '../runner/imports.ts'

t.test('the command does not load tap, whose timeout would end a run after 30 s', async (t) => {
  const textOf = (file: string) => readFileSync(file, 'utf8')
  const loaded = new Set([join(import.meta.dirname, 'main.ts')])
  for (const file of loaded) for (const other of importsOf(file, textOf(file))) loaded.add(other)
  const withTap = [...loaded].filter((file) => /^import (?!type ).* 'tap'$/m.test(textOf(file)))
  t.strictSame(withTap, [])
})
