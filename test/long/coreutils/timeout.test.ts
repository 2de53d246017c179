// shell-programs.test.ts also runs this file with uutils.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { accountTools } from '../../../src/launcher/service/accounts/account-tools.ts'
import { until } from '../../fixtures/until.ts'
import { isRunning } from '../../launcher/service/fixtures/launcher-fixture.ts'

t.test('a command for accounts that hangs ends with its children', async (t) => {
  const folder = t.testdir()
  const file = join(folder, 'pid')
  const hanging = accountTools(folder).run(['sh', '-c', 'sleep 1000 & echo $! >"$0"; wait', file])
  await t.rejects(hanging, { message: 'sh did not respond within 20 s.' })
  await until(() => !isRunning(Number(readFileSync(file, 'utf8'))))
})
