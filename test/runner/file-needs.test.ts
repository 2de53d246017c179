import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { whyUnmet } from '../fixtures/needs.ts'
import { FILE_NEEDS, needsOf } from './file-needs.ts'

t.test('each path of the table matches a test file', async (t) => {
  const files = readdirSync(join(import.meta.dirname, '..'), { recursive: true, encoding: 'utf8' })
  const tests = files.filter((file) => file.endsWith('.test.ts'))
  const isGone = (path: string) => !tests.some((file) => file.startsWith(path))
  t.strictSame(Object.keys(FILE_NEEDS).filter(isGone), [])
})

t.test('a file has the needs of its folder', async (t) => {
  t.strictSame(needsOf('test/systemd/units.test.ts'), ['systemd'])
  t.strictSame(needsOf('test/system/secret-access.test.ts'), [])
})

t.test('an unmet need says what root is for, or which packages are missing', async (t) => {
  const user = { isRoot: false, has: (file: string) => !/haproxy|caddy/.test(file) }
  t.equal(whyUnmet(['nginx', 'accounts'], user), 'needs root to create accounts and act as them')
  t.equal(
    whyUnmet(['nginx', 'balancers'], user),
    'needs Debian packages that only root can install: haproxy caddy',
  )
  t.equal(whyUnmet(['nginx'], user), undefined)
  t.equal(whyUnmet(['nginx', 'accounts'], { ...user, isRoot: true }), undefined)
})
