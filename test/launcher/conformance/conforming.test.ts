import t from 'tap'
import { isRoot, makeAccount } from '../../fixtures/identity/accounts.ts'
import { conformance, LOCAL, LOCAL_LACKS, passes } from './fixtures/conformance.ts'

t.test('the local plugin passes the conformance suite', async (t) => {
  const options = isRoot ? ['--user', (await makeAccount(t)).name] : []
  // PAM starts a program for each job, which is slow. The login tests cover it.
  const plugin = [...LOCAL, '--no-pam-sessions']
  const report = await conformance([], plugin, ...options)
  passes(t, report, LOCAL_LACKS)
  t.strictSame(report.sessions, { supported: true, message: 'The plugin can run sessions.' })
})
