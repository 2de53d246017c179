import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { LAST_RELEASE, RELEASES, releasesSince } from '../fixtures/releases/releases.ts'
import { preparationsFor } from './preparations.ts'

const LONG = join(import.meta.dirname, '../long')

/** These use the last release without naming it, or as an image. */
const EXCEPTIONS: Readonly<Record<string, readonly string[]>> = {
  'chaos/promises.test.ts': [LAST_RELEASE.version],
  'kubernetes/site.test.ts': [],
}

/** Returns the versions of the releases that the text of a test names. */
function namedVersions(text: string): readonly string[] {
  const releases = [
    ...(/\bof RELEASES\b/.test(text) ? RELEASES : []),
    ...(text.includes('LAST_RELEASE') ? [LAST_RELEASE] : []),
    ...RELEASES.flatMap((release) => {
      if (text.includes(`releasesSince('${release.version}')`))
        return releasesSince(release.version)
      return text.includes('programOf(') && text.includes(`'${release.version}'`) ? [release] : []
    }),
  ]
  return releases.map(({ version }) => version)
}

t.test('each long test builds exactly the releases that it uses', async (t) => {
  const files = readdirSync(LONG, { recursive: true, encoding: 'utf8' })
  for (const file of files.filter((name) => name.endsWith('.test.ts'))) {
    const built = preparationsFor([`test/long/${file}`])
      .filter(([script]) => script === 'test/fixtures/releases/build.sh')
      .flatMap(([, ...versions]) => versions)
    const used = EXCEPTIONS[file] ?? namedVersions(readFileSync(join(LONG, file), 'utf8'))
    t.strictSame(new Set(built), new Set(used), file)
  }
})
