import { join } from 'node:path'
import t from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { writeFiles } from '../../fixtures/publications.ts'
import { startSite } from './site.ts'

t.test('commands say what a handover changes, and why an app has failed', async (t) => {
  const { accounts, owner, member } = await startSite(t)
  const cliOf = async (user: ApiUser) => {
    const request = { name: 'x', scopes: ['read', 'files', 'jobs'], expiresInDays: 1 }
    const { body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', request)
    return new TestCli({
      environment: { ATELIER_ADDRESS: user.address, ATELIER_TOKEN: body.token },
    })
  }
  const [giver, taker] = [await cliOf(owner), await cliOf(member)]
  const folder = await writeFiles(
    join(accounts.owner.home, 'work'),
    { 'weekly.Rmd': '' },
    accounts.owner,
  )

  const options = ['--cron', '@yearly', '--allow-fallback', '--publish', 'weekly', '--everybody']
  await giver.json('schedule', 'create', join(folder, 'weekly.Rmd'), ...options)
  t.match(await giver.run('publication', 'pass', 'weekly', accounts.member.name), {
    code: 0,
    stderr: 'schedule stops updating it',
  })
  t.match(await taker.run('publication', 'accept', 'weekly'), {
    code: 0,
    stderr: /everybody who is signed in.*updates it no more/,
  })
  t.match((await taker.run('publication', 'show', 'weekly')).stdout, 'does not update it')

  t.match(await giver.run('publish', folder, '--command', 'echo out of coffee; exit 3'), {
    code: 1,
  })
  t.match(
    (await giver.run('publication', 'logs', 'work')).stdout,
    /^Before the failure[^]*out of coffee/,
  )
})
