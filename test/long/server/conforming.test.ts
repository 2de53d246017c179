import t from 'tap'
import { isRoot, makeAccount } from '../../fixtures/identity/accounts.ts'
import {
  conformance,
  LOCAL,
  LOCAL_LACKS,
  passes,
  PROJECT,
} from '../../launcher/conformance/fixtures/conformance.ts'

t.test('the local plugin passes the conformance suite', async (t) => {
  const options = isRoot ? ['--user', (await makeAccount(t)).name] : []
  // PAM starts a program for each job, which is slow. The login tests cover it.
  const plugin = [...LOCAL, '--no-pam-sessions']
  const report = await conformance([], plugin, ...options)
  passes(t, report, LOCAL_LACKS)
  t.strictSame(report.sessions, { supported: true, message: 'The plugin can run sessions.' })
})

t.test("the check asks a plugin as strict as Posit's Go SDK for output in its form", async (t) => {
  const plugin = [
    process.execPath,
    '--',
    `${PROJECT}test/launcher/service/fixtures/sdk-plugin.mjs`,
    'go',
  ]
  const options = ['--only', 'output-unknown', ...(isRoot ? ['--user', 'nobody'] : [])]
  const { checks } = await conformance([], plugin, ...options)
  t.equal(checks.find(({ name }) => name === 'output-unknown')?.result, 'pass')
})
