import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { LAST_RELEASE } from '../fixtures/releases/releases.ts'
import { preparationsFor } from './preparations.ts'

const LONG = join(import.meta.dirname, '../long')

/** These use the last release without naming it, or as an image. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  'chaos/promises.test.ts': [LAST_RELEASE.version],
  'kubernetes/site.test.ts': [],
}

t.test('each long test builds the last release if it uses it, and no other', async (t) => {
  const files = readdirSync(LONG, { recursive: true, encoding: 'utf8' })
  for (const file of files.filter((name) => name.endsWith('.test.ts'))) {
    const built = preparationsFor([`test/long/${file}`])
      .filter(([script]) => script === 'test/fixtures/releases/build.sh')
      .flatMap(([, ...versions]) => versions)
    const isNamed = readFileSync(join(LONG, file), 'utf8').includes('LAST_RELEASE')
    const used = EXCEPTIONS[file] ?? (isNamed ? [LAST_RELEASE.version] : [])
    t.strictSame(new Set(built), new Set(used), file)
  }
})
