import { existsSync } from 'node:fs'
import t from 'tap'
import { changedLines } from './changed-lines.ts'
import { DECIDING_CODE } from './deciding-code.ts'
import { nearTests } from './near-tests.ts'
import { isEnough, scoresOf } from './scores.ts'

t.test('the deciding code names no path that is gone', async (t) => {
  const isGone = (path: string) => !existsSync(new URL(`../../${path}`, import.meta.url))
  t.strictSame(Object.values(DECIDING_CODE).flat().filter(isGone), [])
})

t.test('the tests of a source import it, its neighbour, or a fixture with it', async (t) => {
  const importing = (path: string) => `import { a } from '${path}'`
  const texts = new Map([
    ['src/a/neighbour.ts', importing('./rule.ts')],
    ['src/b/far.ts', importing('../a/rule.ts')],
    ['test/a/fixtures.ts', importing('../../src/a/rule.ts')],
    ['test/a/direct.test.ts', importing('../../src/a/rule.ts')],
    ['test/a/neighbour.test.ts', importing('../../src/a/neighbour.ts')],
    ['test/a/fixture.test.ts', importing('./fixtures.ts')],
    ['test/a/far.test.ts', importing('../../src/b/far.ts')],
    ['test/a/types.test.ts', `import type { A } from '../../src/a/rule.ts'`],
    ['test/e2e/built.test.ts', importing('../../src/a/rule.ts')],
  ])
  t.strictSame(
    nearTests(['src/a/rule.ts'], texts),
    ['direct', 'fixture', 'neighbour'].map((name) => `test/a/${name}.test.ts`),
  )
})

t.test('mutants that no test runs count against their folder', async (t) => {
  const mutants = (fileName: string, statuses: string[]) =>
    statuses.map((status) => ({ fileName, status }))
  const scores = scoresOf([
    ...mutants('src/b/x.ts', ['Killed', 'Survived', 'NoCoverage']),
    ...mutants('src/a/x.ts', [...Array<string>(8).fill('Killed'), 'Timeout', 'Survived']),
  ])
  t.strictSame(scores, [
    { folder: 'src/a', noticed: 9, tried: 10 },
    { folder: 'src/b', noticed: 1, tried: 3 },
  ])
  t.strictSame(scores.map(isEnough), [true, false])
})

t.test('added and changed lines get mutants, and removed ones do not', async (t) => {
  const diff = ['@@ -1,0 +2,3 @@ a', '+@@ -1 +99 @@', '@@ -5 +8 @@', '@@ -9,2 +11,0 @@'].join('\n')
  t.strictSame(changedLines(diff), [
    [2, 4],
    [8, 8],
  ])
})
