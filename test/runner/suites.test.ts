import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { E2E_TESTS, suiteOf } from './suites.ts'

t.test('a test is quick unless it is listed or long', async (t) => {
  const files = ['sessions/new', 'smoke/smoke', 'e2e/jobs/new', 'teams/folder', 'long/teams/new']
  t.strictSame(
    files.map((file) => suiteOf(`test/${file}.test.ts`)),
    ['quick', 'quick', 'e2e', 'e2e', 'long'],
  )
})

t.test('the list of end-to-end tests has no path that is gone', async (t) => {
  const files = readdirSync(join(import.meta.dirname, '..'), { encoding: 'utf8', recursive: true })
  t.strictSame(
    E2E_TESTS.filter((path) => !files.some((file) => file.startsWith(path))),
    [],
  )
})
