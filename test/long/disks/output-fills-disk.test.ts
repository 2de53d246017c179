import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'

const MIB = 2 ** 20
const LOOP = `for i in $(seq "$1"); do yes 'a line of a log in a loop' | head -c 5M; sleep 0.2; done
echo; echo 'the result'; echo 'KeyError: 7' >&2; exit 3`

// One disk has the homes, the Launcher's jobs, the stored output and the database.
const disk = await dataDirectory(t)
execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=700m,mode=755', 'atelier-test', disk])
t.teardown(() => execFileSync('umount', ['-l', disk]))
const [homes, directory] = [join(disk, 'homes'), join(disk, 'data')]
for (const folder of [homes, directory]) mkdirSync(folder, { mode: 0o755 })
const member = () => makeAccount(t, { options: ['--base-dir', homes] })
const [ada, ben] = [await member(), await member()]
const atelier = await startTestAtelier(
  t,
  [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    'jobs.output_limit_mib=500',
    'jobs.user_output_limit_mib=30',
  ],
  { directory },
)
const freeMib = () => (statfsSync(disk).bavail * statfsSync(disk).bsize) / MIB

async function print(account: typeof ada, mib: number, loop = LOOP) {
  const user = await signInByPassword(atelier.address, account)
  const script = join(account.home, `${randomUUID()}.sh`)
  await runAs(account, ['sh', '-c', 'printf %s "$1" > "$0"', script, loop])
  const { id } = await submit(user, { script, args: [String(mib / 5)] })
  const job = await untilJob(user, id, { exitCode: 3 }, 300_000)
  return { job, output: await (await user.fetch(`/api/v1/jobs/${id}/output`)).text() }
}

await t.test('the outputs of a user share a total, and each keeps its end', async (t) => {
  const before = freeMib()
  t.notMatch((await print(ada, 20)).output.slice(-MIB), '[…')
  for (const mib of [20, 20]) {
    const { job, output } = await print(ada, mib)
    t.match(/\[….*/.exec(output)?.[0], '30 MiB together (jobs.user_output_limit_mib)')
    t.match(output.slice(-100), /\nthe result\nKeyError: 7\n$/)
    t.match(job.reason, 'KeyError: 7')
  }
  await until(() => before - freeMib() < 35)
  t.ok((await print(ben, 10)).output.length > 10 * MIB, 'another user has all room')
})

await t.test('five jobs that print at full speed leave room to save', async (t) => {
  let least = Infinity
  const watch = setInterval(() => (least = Math.min(least, freeMib())), 50)
  const prints = [1, 2, 3, 4, 5].map(() => print(ben, 200, LOOP.replace('; sleep 0.2', '')))
  const jobs = await Promise.all(prints).finally(() => clearInterval(watch))
  t.ok(least > 20, `${least} MiB stayed free`)
  for (const { output } of jobs) t.match(output.slice(-100), /\nthe result\nKeyError: 7\n$/)
})

await t.test('after a restart on a full disk, a user signs in and deletes files', async (t) => {
  const large = join(ada.home, 'large')
  const fill = () => runAs(ada, ['sh', '-c', 'cat /dev/zero >> "$0"; true', large])
  await fill()
  await atelier.stop()
  await fill()
  await atelier.restart()
  const user = await signInByPassword(atelier.address, ada)
  const { status } = await user.request('POST', '/api/v1/files/remove', {
    paths: [large],
    forGood: true,
  })
  t.ok(status < 300, `status ${status}`)
  await until(() => !existsSync(large))
})
