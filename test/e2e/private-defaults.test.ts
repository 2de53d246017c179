import { execFileSync } from 'node:child_process'
import { chmodSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../src/api/jobs/job-json.ts'
import { serverMemory, shareMemory } from '../../src/system/linux/memory-shares.ts'
import { startTestAtelier } from '../fixtures/atelier.ts'
import { openBrowser } from '../fixtures/browser.ts'
import { makeAccount, type TestAccount } from '../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../fixtures/identity/sign-in.ts'
import { untilJob } from '../fixtures/jobs/jobs.ts'
import { needs } from '../fixtures/needs.ts'
import { until } from '../fixtures/until.ts'
import { examined } from '../monitoring/doctor/doctor.ts'

const SERVE = `exec python3 -uc 'import socket; s = socket.create_server(("127.0.0.1", 0)); print(s.getsockname()[1]); [s.accept() for _ in range(99)]'`
const CONNECT = `python3 -c 'import socket, sys; socket.create_connection(("127.0.0.1", sys.argv[1]), 2)'`

const [ada, ben] = [await makeAccount(t), await makeAccount(t)]
const service = makePamService(t, ...BY_PASSWORD)
const atelier = await startTestAtelier(t, [
  'auth.method="pam"',
  `launcher.pam_service="${service}"`,
  'launcher.pam_sessions=false',
])

async function submit(account: TestAccount, text: string) {
  const user = await signInByPassword(atelier.address, account)
  const script = join(account.home, `${performance.now()}.sh`)
  writeFileSync(script, text, { mode: 0o644 })
  const { id } = (await user.request<JobJson>('POST', '/api/v1/jobs', { script })).body
  const output = async () => (await user.fetch(`/api/v1/jobs/${id}/output`)).text()
  return { output, ended: () => untilJob(user, id, { state: 'Finished' }) }
}

await t.test("a user's job cannot connect to the port of another user", async (t) => {
  const server = await submit(ada, SERVE)
  const port = await until(async () => /^\d+$/m.exec(await server.output())?.[0])
  const exitCodeOf = async (account: TestAccount) =>
    (await (await submit(account, `${CONNECT} ${port}`)).ended()).exitCode
  t.strictSame([await exitCodeOf(ada), await exitCodeOf(ben)], [0, 1])
  t.match(execFileSync('nft', ['list', 'tables'], { encoding: 'utf8' }), 'atelier_')
})

await t.test('a job without a limit gets a share of the memory', needs('cgroups'), async (t) => {
  const job = await submit(
    ben,
    `cat "/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)/memory.limit_in_bytes" 2>/dev/null ||
    cat "/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/memory.max"; ulimit -d`,
  )
  await job.ended()
  const bytes = shareMemory(serverMemory() / 2 ** 20).eachMib * 2 ** 20
  t.equal((await job.output()).trim(), `${bytes}\nunlimited`)
})

await t.test('the doctor names an open home, and its owner closes it', async (t) => {
  chmodSync(ada.home, 0o755)
  chmodSync(ben.home, 0o750)
  const set = { 'data.directory': atelier.directory, 'auth.method': 'pam' }
  const finding = async () => (await examined(['open-homes'], set)).of('open-homes')
  t.match(await finding(), `warning: Other accounts can read the work in ${ada.home}.`)

  const { page, signIn, screenshot } = await openBrowser(t)
  await signIn(await signInByPassword(atelier.address, ada))
  await page.goto(`${atelier.address}/files`)
  const button = page.getByRole('button', { name: 'Make private' })
  await button.waitFor()
  await screenshot(page, 'open-home')
  await button.click()
  await button.waitFor({ state: 'detached' })
  t.equal(statSync(ada.home).mode & 0o777, 0o750)
  t.match(await finding(), /^ok/)
})
