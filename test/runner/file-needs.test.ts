import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { QUICK_NEEDS, whyUnmet } from '../fixtures/needs.ts'
import { FILE_NEEDS, needsIn, needsOf } from './file-needs.ts'

const folder = join(import.meta.dirname, '..')
const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
const tests = files.filter((file) => file.endsWith('.test.ts'))
const allNeedsOf = (file: string) =>
  needsIn(`test/${file}`, readFileSync(join(folder, file), 'utf8'))

t.test('each path of the table matches a test file', async (t) => {
  const isGone = (path: string) => !tests.some((file) => file.startsWith(path))
  t.strictSame(Object.keys(FILE_NEEDS).filter(isGone), [])
})

t.test('a file has the needs of its folder', async (t) => {
  t.strictSame(needsOf('test/long/helm/chart.test.ts'), ['helm'])
  t.strictSame(needsOf('test/system/secret-access.test.ts'), [])
})

t.test('the needs of single tests are installed with those of their file', async (t) => {
  t.strictSame(
    [...new Set(allNeedsOf('long/balancers/hanging-node.test.ts'))],
    ['balancers', 'nginx', 'ss'],
  )
})

t.test('quick tests need nothing that npm test does not install', async (t) => {
  const needsMore = (file: string) => allNeedsOf(file).some((need) => !QUICK_NEEDS.includes(need))
  t.strictSame(
    tests.filter((file) => !file.startsWith('long/') && needsMore(file)),
    [],
  )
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
