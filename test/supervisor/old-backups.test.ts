import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { removeOldBackups } from '../../src/supervisor/backup.ts'
import { run } from '../cli/fixtures/run.ts'

const dated = (day: string) => `atelier-2027-01-${day}T03-00-00-000Z.backup.gz`

t.test('keeps the newest backups, and all files with other names', async (t) => {
  const kept = ['atelier-before-upgrade.backup.gz', `${dated('01')}.part`, dated('09'), dated('10')]
  const folder = t.testdir(Object.fromEntries([...kept, dated('02')].map((name) => [name, ''])))
  t.strictSame(await removeOldBackups(folder, 3), [])
  t.strictSame(await removeOldBackups(folder, 2), [join(folder, dated('02'))])
  t.strictSame(readdirSync(folder).toSorted(), kept.toSorted())
})

t.test('--keep needs a directory, and keeps at least one backup', async (t) => {
  t.match(await run('backup', '.', '--keep', '0'), { code: 2, stderr: /above 0/ })
  t.match(await run('backup', 'new.gz', '--keep', '1'), { code: 1, stderr: /needs a directory/ })
})
