import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { ROOT, withoutBlocks } from './fixtures/pages.ts'

const page = readFileSync(join(ROOT, 'docs/administrators/troubleshooting.md'), 'utf8')

/** The source code of the program, which contains all its messages. */
const sources = ['src', 'cluster']
  .flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.(?:ts|tsx|sh|py)$/.test(file))
      .map((file) => readFileSync(join(ROOT, folder, file), 'utf8')),
  )
  .join('\n')
  // Joins long texts, which the source code splits.
  .replaceAll(/['`] \+\s+['`]/g, '')

t.test('each message on the troubleshooting page exists in Atelier', (t) => {
  const quoted = [...withoutBlocks(page).matchAll(/"([^"\n]+)"/g)].map(([, words = '']) => words)
  t.ok(quoted.length > 40)
  for (const words of quoted) t.ok(sources.includes(words), words)
  t.end()
})
