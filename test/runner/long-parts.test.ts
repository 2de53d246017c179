import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { changedPart, LONG_PARTS } from './long-parts.ts'

const PROJECT = fileURLToPath(new URL('../..', import.meta.url))

t.test('the newest commit that changed a part decides, however large older ones are', async (t) => {
  const large = ['src/web/a.ts', 'src/web/b.ts', 'src/web/c.ts']
  t.equal(changedPart([['README.md'], [], ['helm/atelier/values.yaml'], large]), 'chart')
  t.equal(changedPart([['README.md'], ['test/web/a.test.ts']]), undefined)
})

t.test('of the parts of one commit, the one with the most files wins', async (t) => {
  t.equal(changedPart([['deb/build.js', 'src/jobs/a.ts', 'src/jobs/b.ts']]), 'jobs')
})

t.test('a file belongs to the part with the longest matching path', async (t) => {
  t.equal(changedPart([['src/launcher/plugins/local/jobs.ts']]), 'jobs')
  t.equal(changedPart([['src/launcher/plugins/kubernetes/api.ts']]), 'kubernetes')
})

t.test('a changed long test chooses its own part', async (t) => {
  t.equal(changedPart([['test/long/kubernetes-load/a.test.ts']]), 'kubernetes-load')
})

t.test('the table has all folders of the long tests, and no path that is gone', async (t) => {
  t.strictSame(
    Object.keys(LONG_PARTS).toSorted(),
    readdirSync(join(PROJECT, 'test/long')).toSorted(),
  )
  const isGone = (path: string) =>
    !readdirSync(join(PROJECT, dirname(path))).some((name) => name.startsWith(basename(path)))
  t.strictSame(Object.values(LONG_PARTS).flat().filter(isGone), [])
})
