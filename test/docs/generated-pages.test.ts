import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { PAGES } from '../../docs/generators/pages.ts'
import { ROOT } from './fixtures/pages.ts'

for (const [file, page] of Object.entries(PAGES)) {
  t.test(`docs/${file} matches the output of "npm run docs"`, async (t) => {
    t.equal(readFileSync(join(ROOT, 'docs', file), 'utf8'), await page())
  })
}
