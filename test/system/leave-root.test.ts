import { execFile } from 'node:child_process'
import { chmod, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import t from 'tap'
import { ensureAccount } from '../../src/system/accounts/accounts.ts'
import { compiled } from '../fixtures/compiled.ts'

const module = compiled(new URL('../../src/system/accounts/leave-root.ts', import.meta.url))

t.test('a node that root started below a closed directory can still start programs', async (t) => {
  const { account } = await ensureAccount('atelier', 'service')
  const closed = await mkdtemp('/tmp/atelier-closed-')
  t.teardown(() => rm(closed, { recursive: true }))
  await chmod(closed, 0o700)
  const below = join(closed, 'open')
  await mkdir(below, { mode: 0o755 })
  const program = `
      import { execFileSync } from 'node:child_process'
      import { leaveRoot } from '${module}'
      leaveRoot(${JSON.stringify(account)}, { files: [], directory: '/' })
      console.log(execFileSync('id', ['--user'], { cwd: process.cwd(), encoding: 'utf8' }).trim())
    `
  const args = ['--input-type=module', '--eval', program]
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: below,
    env: { PATH: process.env['PATH'] },
  })
  t.equal(stdout.trim(), String(account.uid))
})
