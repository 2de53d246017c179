import { execSync } from 'node:child_process'
import { chmodSync, statSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { isFormerHome, LIST_CHANGES } from '../../../src/auth/users/former-home.ts'
import { until } from '../../fixtures/until.ts'

t.test('a home stays that of the former person after a change of its owner or mode', async (t) => {
  const home = t.testdir({ diary: 'private' })
  const diary = join(home, 'diary')
  const usedAt = new Date()
  await until(() => {
    chmodSync(diary, 0o600)
    return statSync(diary).ctimeMs > usedAt.getTime() + 1000
  })
  const listing = execSync(LIST_CHANGES, { cwd: home, encoding: 'utf8' })
  t.ok(isFormerHome(listing, usedAt))
  t.notOk(isFormerHome(listing, new Date(usedAt.getTime() - 3_600_000)))
})

t.test('an unknown time of creation makes no home old', async (t) => {
  t.notOk(isFormerHome('9 0\n9 W\nlisted\n', new Date(5000)))
})
