import { lutimesSync } from 'node:fs'
import t from 'tap'
import { discard, draftIn, removeAbandoned } from '../../src/files/drafts.ts'
import { stoppedClock } from '../fixtures/stopped-clock.ts'
import { TestHome } from './fixtures.ts'

const WEEK_MS = 7 * 86_400_000
const HOUR_MS = 3_600_000

t.test('each draft has its own hidden name', async (t) => {
  t.match(draftIn('/a'), /^\/a\/\.atelier-copy-[\w-]+$/)
  t.not(draftIn('/a'), draftIn('/a'))
})

t.test('deletes only drafts, once they are a week old', async (t) => {
  const others = { thesis: '', 'my.atelier-copy-1': '', '.atelier-upload-folder/file': '' }
  const home = new TestHome(t, { ...others, '.atelier-copy-1/file': '', '.atelier-upload-1': '' })
  stoppedClock(t, Date.now() + WEEK_MS + HOUR_MS)
  await removeAbandoned(home.path)
  t.strictSame(home.tree(), others)
})

t.test('keeps an upload for a week after its last part', async (t) => {
  const home = new TestHome(t, { '.atelier-upload-kept': '', '.atelier-upload-old': '' })
  lutimesSync(home.at('.atelier-upload-kept'), 1000, 1000)
  lutimesSync(home.at('.atelier-upload-old'), 999, 999)
  stoppedClock(t, 1_000_000 + WEEK_MS)
  await removeAbandoned(home.path)
  t.strictSame(home.tree(), { '.atelier-upload-kept': '' })
})

t.test('keeps the new copy of an old file', async (t) => {
  const home = new TestHome(t, { '.atelier-copy-1': '' })
  lutimesSync(home.at('.atelier-copy-1'), 1000, 1000)
  stoppedClock(t, Date.now() + WEEK_MS - HOUR_MS)
  await removeAbandoned(home.path)
  t.strictSame(home.tree(), { '.atelier-copy-1': '' })
})

t.test('ignores drafts and folders that it cannot read or delete', async (t) => {
  const home = new TestHome(t, { '.atelier-copy-1': '', '.atelier-upload-1': '' })
  home.fail('unlink', /copy/, 'EACCES')
  home.fail('lstat', /upload/, 'ENOENT')
  await t.resolves(discard(home.at('.atelier-copy-1')))
  await t.resolves(removeAbandoned(home.path))
  await t.resolves(removeAbandoned(home.at('none')))
})
