import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { checkPage } from '../../browser/scene-check.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { openBrowser } from '../../fixtures/browser.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { strictly } from '../../fixtures/strictly.ts'
import { until } from '../../fixtures/until.ts'

const FILL = `cd "$0" && mkdir too-much && cd too-much && count=0
for size in 64M 1M; do while fallocate -l $size file$count; do count=$((count + 1)); done; done
cat /dev/zero > rest`
const METRICS_TOKEN = 'a-token-for-the-metrics-of-this-test'
const [CLASS, STAFF] = [`class-${process.pid}`, `staff-${process.pid}`]

// One disk without blocks for root has the homes, the Launcher's jobs and the database.
const disk = await dataDirectory(t)
execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=400m,mode=755', 'atelier-test', disk])
t.teardown(() => execFileSync('umount', ['-l', disk]))
const [homes, directory] = [join(disk, 'homes'), join(disk, 'data')]
for (const folder of [homes, directory]) mkdirSync(folder, { mode: 0o755 })
const member = (groups: string[]) => makeAccount(t, { groups, options: ['--base-dir', homes] })
const accounts = {
  student: await member([CLASS]),
  teacher: await member([STAFF]),
  other: await member([]),
}
const atelier = await startTestAtelier(
  t,
  [
    'auth.method="pam"',
    `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
    `metrics.token="${METRICS_TOKEN}"`,
    `accounts.homes="${homes}"`,
    `roles.teachers={group="${STAFF}",over="@${CLASS}",may=["view","stop","usage","secrets"]}`,
  ],
  { directory },
)
const student = await signInByPassword(atelier.address, accounts.student)
const teacher = await signInByPassword(atelier.address, accounts.teacher)
await signInByPassword(atelier.address, accounts.other)
const browser = await openBrowser(t)
const { page, screenshot } = browser
t.afterEach(async (t) => {
  if (!t.passing()) await browser.showFailure(t.name)
})

await t.test('a teacher gives the class a key, but no variable that runs code', async (t) => {
  await browser.signIn(teacher)
  await page.goto(`${atelier.address}/settings`)
  const section = page.getByRole('region', { name: `Secrets of ${CLASS}` })
  await section.getByRole('button', { name: 'Add secret' }).click()
  await page.getByLabel('Name').fill('PYTHONPATH')
  await page.getByLabel('Value').fill('for the class')
  await page.getByRole('button', { name: 'Save secret' }).click()
  await page.getByText('Your role can change only secrets').waitFor()
  await page.getByLabel('Name').fill('COURSE_API_KEY')
  await page.getByRole('button', { name: 'Save secret' }).click()
  await section.getByText('COURSE_API_KEY', { exact: true }).waitFor()
  t.match(
    (await student.request('GET', '/api/v1/secrets')).body,
    strictly({ items: [{ name: 'COURSE_API_KEY' }] }),
  )
  const path = `/api/v1/group-secrets/COURSE_API_KEY?group=${STAFF}`
  t.equal((await teacher.request('PUT', path, { valueBase64: 'eA==' })).status, 403)
})

await t.test(
  'the teacher sees who has filled the disk, and no user outside the class',
  async (t) => {
    await runAs(accounts.student, ['sh', '-c', FILL, accounts.student.home])
    await page.goto(`${atelier.address}/admin`)
    const warning = page.getByRole('status').filter({ hasText: `The disk of ${homes} is full.` })
    const complete = () => warning.getByText(accounts.student.name).waitFor()
    await checkPage(t, { page, screenshot, name: 'full-disk-teacher', complete })
    const { body } = await teacher.request('GET', '/api/v1/dashboard/disks')
    t.notMatch(JSON.stringify(body), accounts.other.name)
  },
)

await t.test('the student finds and deletes the files, while the database is down', async (t) => {
  const postgres = await atelier.pid('postgres')
  // A checkpoint must write a new file. This signal asks for one.
  const children = readFileSync(`/proc/${postgres}/task/${postgres}/children`, 'utf8')
    .trim()
    .split(' ')
  const checkpointer = children.find((pid) =>
    readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('checkpointer'),
  )
  execFileSync('kill', ['-INT', `${checkpointer}`])
  await until(() => !existsSync(`/proc/${checkpointer}`))
  await browser.signIn(student)
  await page.goto(`${atelier.address}/files`)
  await page.getByRole('checkbox', { name: 'too-much' }).check()
  await screenshot(page, 'full-disk-files')
  await page.getByRole('button', { name: /^Remove/ }).click()
  const deleteForGood = page.getByRole('button', { name: 'Delete for good' })
  // The database frees a few blocks as it ends, which may be enough for an entry of the bin.
  const inBin = page.getByText('too-much is in the bin.')
  await deleteForGood.or(inBin).waitFor()
  if (await inBin.isVisible()) {
    await page.getByRole('button', { name: 'Bin', exact: true }).click()
    await page.getByRole('button', { name: 'Delete too-much for good' }).click()
  }
  await deleteForGood.click()
  await until(() => !existsSync(join(accounts.student.home, 'too-much')))
  t.pass('the files are gone')
})

await t.test('with room, the database has its rows and sessions start', async (t) => {
  await until(async () => (await student.fetch('/ready')).ok)
  t.match(
    (await student.request('GET', '/api/v1/secrets')).body,
    strictly({ items: [{ name: 'COURSE_API_KEY' }] }),
  )
  t.equal((await student.start('jupyterlab')).state, 'Active')
})

await t.test(
  'the teacher can stop the job of a student who has left, but sees no later one',
  async (t) => {
    const script = join(accounts.student.home, 'long.sh')
    await runAs(accounts.student, ['sh', '-c', 'echo sleep 1000 > "$0"', script])
    const submit = async () =>
      (await student.request<{ id: string }>('POST', '/api/v1/jobs', { script })).body.id
    const listed = async (path: string) =>
      (await teacher.request<{ items: { id: string }[] }>('GET', `/api/v1${path}`)).body.items.map(
        ({ id }) => id,
      )
    const notings = async () => {
      const metrics = await (
        await fetch(`${atelier.address}/metrics`, {
          headers: { authorization: `Bearer ${METRICS_TOKEN}` },
        })
      ).text()
      return Number(/_runs_total\{task="note-role-work".*\} (\d+)/.exec(metrics)?.[1])
    }
    const earlier = await submit()
    const before = await notings()
    await until(async () => (await notings()) > before + 1)
    execFileSync('gpasswd', ['--delete', accounts.student.name, CLASS])
    await signInByPassword(atelier.address, accounts.student)
    await until(async () => (await listed('/users')).length === 0)
    const later = await submit()
    t.strictSame(await listed('/jobs?user=*'), [earlier])
    t.equal((await listed('/sessions?user=*')).length, 1)
    t.equal((await listed('/dashboard/work')).length, 2)
    t.equal((await teacher.request('POST', `/api/v1/jobs/${later}/stop`)).status, 404)
    t.equal((await teacher.request('POST', `/api/v1/jobs/${earlier}/stop`)).status, 202)
    await until(async () => (await listed('/jobs?user=*')).length === 0)
  },
)
