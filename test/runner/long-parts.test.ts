import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { IN_EVERY_PART, LONG_PARTS } from './long-parts.ts'

const PROJECT = fileURLToPath(new URL('../..', import.meta.url))
const PRODUCT = 'cluster helm nginx packaging prometheus src systemd'.split(' ')
const paths = [...Object.values(LONG_PARTS).flat(), ...IN_EVERY_PART]

t.test('the table has all folders of the long tests, and no path that is gone', async (t) => {
  t.strictSame(
    Object.keys(LONG_PARTS).toSorted(),
    readdirSync(join(PROJECT, 'test/long'))
      .filter((name) => name !== 'results.jsonl')
      .toSorted(),
  )
  const isGone = (path: string) =>
    !readdirSync(join(PROJECT, dirname(path))).some((name) => name.startsWith(basename(path)))
  t.strictSame(paths.filter(isGone), [])
})

t.test('every source file belongs to a part', async (t) => {
  const files = execFileSync('find', [...PRODUCT, '-type', 'f'], { cwd: PROJECT, encoding: 'utf8' })
  const belongs = (file: string) => paths.some((path) => file.startsWith(path))
  t.strictSame(
    files
      .trim()
      .split('\n')
      .filter((file) => !belongs(file)),
    [],
  )
})
