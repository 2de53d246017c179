// Runs in the guest that homes.test.ts starts. Ann's home and the output of all jobs are on NFS. Bob's home is local.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { chmod, chown, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { AccountCommands } from '../../../src/launcher/plugins/kit/batch/commands.ts'
import { listProcesses, readProcessFacts } from '../../../src/launcher/plugins/kit/processes.ts'
import { ensureAccount } from '../../../src/system/accounts/accounts.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { GUEST, startNfsServer, stopNfsServer } from '../../fixtures/nfs/guest.ts'
import { placePlainIde, runInSession, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { examined } from '../../monitoring/doctor/doctor.ts'

const { exported, mounted, local } = GUEST
const annsAccount = await makeAccount(t, { options: ['--base-dir', exported] })
const home = join(mounted, annsAccount.name)
await chmod(annsAccount.home, 0o700)
await execa('usermod', ['--home', home, annsAccount.name])
const bobsAccount = await makeAccount(t, { options: ['--base-dir', local] })
const { account: service } = await ensureAccount('atelier', 'service')
await mkdir(join(exported, 'output'), { mode: 0o700 })
await chown(join(exported, 'output'), service.uid, service.gid)
const signs = await dataDirectory(t)
await chmod(signs, 0o777)

const keys = {
  'auth.method': 'pam',
  // The guest's kernel has no nftables.
  'launcher.private_ports': 'apps',
  'launcher.pam_service': makePamService(t, ...BY_PASSWORD),
  // Each PAM session starts one more Node, which takes seconds here.
  'launcher.pam_sessions': false,
  'ides.directory': await placePlainIde(await dataDirectory(t)),
  'jobs.directory': join(mounted, 'output'),
  'jobs.shared': true,
  'sessions.start_timeout_seconds': 600,
}
const settings = Object.entries(keys).map(([key, value]) => `${key}=${JSON.stringify(value)}`)
const atelier = await startTestAtelier(t, settings)
// The logs have the cause of a 503, and are lost with the guest.
t.teardown(() => {
  if (t.passing()) return
  for (const name of ['node.log', 'launcher.log'])
    t.comment(readFileSync(join(atelier.directory, 'log', name), 'utf8'))
})
// On a busy machine, the guest is so slow that its first sign-in may miss the Launcher's time limit.
const ann = await until(() =>
  signInByPassword(atelier.address, annsAccount).catch((error: Error) => {
    if (error.message.startsWith('sign-in: 503')) return undefined
    throw error
  }),
)

const listed = (user: ApiUser) =>
  user.request<{ entries: { name: string }[] }>('GET', '/api/v1/files')
/** The guest is so slow that a file server may miss the time limit of its start. */
const namesOf = async (user: ApiUser) =>
  (await until(async () => (await listed(user)).body.entries)).map(({ name }) => name)
const sign = (name: string) => readFile(join(signs, name), 'utf8').catch(() => '')
const doctor = (checks: readonly string[], set: object = {}) =>
  examined(checks, { 'data.directory': atelier.directory, ...set }, { user: annsAccount.name })

async function upload(name: string, body: string): Promise<void> {
  const query = new URLSearchParams({
    folder: home,
    name,
    size: String(Buffer.byteLength(body)),
    offset: '0',
  })
  const headers = { 'content-type': 'application/octet-stream' }
  const path = `/api/v1/files/uploads/abcdefgh?${query.toString()}`
  const response = await ann.fetch(path, { method: 'PUT', headers, body })
  if (!response.ok) throw new Error(`upload: ${response.status} ${await response.text()}`)
}

/**
 * Downloads the output of the job. Each of several simultaneous requests opens a connection to the database, which may take the
 * guest longer than the 3 s that a node waits. Clients then retry.
 */
const download = () =>
  until(async () => {
    const response = await ann.request<{ error?: { code: string } }>('GET', output)
    return response.body.error?.code !== 'DATABASE_UNAVAILABLE' && response
  })

const sessions = [await ann.start('jupyterlab'), await ann.start('jupyterlab')] as const
const before = [
  await ideState(ann, sessions[0], 'remember'),
  await ideState(ann, sessions[1], 'remember'),
]
let output = ''
let job = ''

await t.test('with root squash, two sessions, the page Files and a job work', async (t) => {
  t.throws(() => readdirSync(home), { code: 'EACCES' }, 'root cannot read the home')
  await runInSession(ann, sessions[0], 'echo shared > ~/note')
  t.equal(await runInSession(ann, sessions[1], 'cat ~/note'), 'shared\n')
  t.ok((await namesOf(ann)).includes('note'))
  for (const name of ['count.py', 'hold-lock.py']) {
    await upload(name, await readFile(new URL(name, import.meta.url), 'utf8'))
  }
  await upload('count.sh', `exec python3 count.py ${signs}/resumed\n`)
  job = (await submit(ann, { kind: 'shell', script: join(home, 'count.sh') })).id
  output = `/api/v1/jobs/${job}/output`
  await until(async () => String((await ann.request('GET', output)).body).startsWith('1\n2\n'))
})

await t.test('the doctor names the file server', async (t) => {
  const found = await doctor(['home', 'home-marker'])
  t.match(
    found.of('home'),
    `${home} on 127.0.0.1:/ (nfs4) belongs to ${annsAccount.name}, locks work`,
  )
  t.match(found.of('home-marker'), /^warning: If the home directories from 127\.0\.0\.1:\/ are not/)
})

await t.test('a stopped file server holds up only the work on it', async (t) => {
  await runInSession(ann, sessions[0], `python3 ~/hold-lock.py ${signs} >${signs}/log 2>&1 &`)
  const holder = Number(await until(() => sign('pid')))
  const processes = [await atelier.pid('node'), await atelier.pid('plugin')]

  await stopNfsServer()
  await writeFile(join(signs, 'stopped'), '')
  const written = runInSession(ann, sessions[1], 'echo waits; echo later >> ~/note; cat ~/note')
  // More than Node has threads.
  const downloads = Promise.all([1, 2, 3, 4, 5, 6].map(download))
  const threadsOf = (pid: number) =>
    readdirSync(`/proc/${pid}/task`).map((id) =>
      readFileSync(`/proc/${pid}/task/${id}/status`, 'utf8'),
    )
  await until(() => threadsOf(holder).some((status) => status.includes('State:\tD')))
  const plain = await execa('timeout', ['-s', 'KILL', '5', 'cat', `/proc/${holder}/environ`], {
    reject: false,
  })
  t.ok(
    plain.failed && plain.stderr === '',
    'a plain read of the environment of the waiting process hangs',
  )
  await until(() => listProcesses().some(({ pid }) => pid === holder))
  t.strictSame(readProcessFacts(holder).words, [])

  const bob = await signInByPassword(atelier.address, bobsAccount)
  t.equal((await bob.fetch('/')).status, 200, 'the node reads its own files')
  const session = await bob.start('jupyterlab')
  await runInSession(bob, session, 'touch ~/own')
  t.ok((await namesOf(bob)).includes('own'))
  await bob.request('DELETE', `/api/v1/sessions/${session.id}`)
  await bob.untilState(session.id, 'Stopped')

  const [files, refused, found] = await Promise.all([
    listed(ann),
    ann.start('jupyterlab', 'Failed'),
    doctor(['home', 'job-output', 'disk'], { 'jobs.directory': keys['jobs.directory'] }),
  ])
  t.match(files, { status: 503, body: { error: { message: /^Your files do not respond/ } } })
  t.match(refused.reason, `Your home directory ${home} does not respond`)
  for (const check of ['home', 'disk']) t.match(found.of(check), /^failed: .* does not respond\./)

  const commands = new AccountCommands({ path: undefined, ownUid: 0, inHomes: true })
  const look = (seconds: number) =>
    commands.run(['stat', '-f', home], { account: { ...annsAccount, home }, seconds })
  await t.rejects(look(5), /took more than 5 s/)
  await t.rejects(look(3600), /does not respond/, 'the plugins of batch systems wait only once')

  await startNfsServer()
  t.equal(await written, 'waits\nshared\nlater\n', 'a command that has waited continues')
  for (const { status, body } of await downloads)
    t.equal(status, 200, 'a download continues', { body })
  await until(() => look(60).catch(() => undefined))
  await writeFile(join(signs, 'resumed'), '')
  t.strictSame([await atelier.pid('node'), await atelier.pid('plugin')], processes)
})

await t.test('afterwards the sessions continue, and the output of the job is whole', async (t) => {
  t.strictSame([await ideState(ann, sessions[0]), await ideState(ann, sessions[1])], before)
  await until(async () => (await sign('log')) !== '' || existsSync(join(signs, 'history')))
  t.equal(
    (await sign('log')) || (await until(() => sign('history'))),
    '2',
    'SQLite has kept its transaction',
  )
  t.ok((await namesOf(ann)).includes('counted'))
  await untilJob(ann, job, { state: 'Finished', exitCode: 0 }, WAIT_LIMIT_MS)
  const counted = await runInSession(ann, sessions[0], 'cat ~/counted')
  const numbers = counted.trim().split('\n').map(Number)
  t.strictSame(
    numbers,
    numbers.map((_, at) => at + 1),
  )
  t.equal((await ann.request<string>('GET', output)).body, `${counted}end\n`)
})
