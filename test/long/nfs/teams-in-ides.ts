// Runs in the guest that teams.test.ts starts, with a whole Atelier and the real IDEs. Homes and team folders are on NFS.
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t from 'tap'
import { ensureAccount } from '../../../src/system/accounts/accounts.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { startTestAtelier } from '../../fixtures/atelier.ts'
import { makeAccount, runAs } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { signInByPassword } from '../../fixtures/identity/sign-in.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { GUEST } from '../../fixtures/nfs/guest.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

const { exported, mounted } = GUEST
const NOTEBOOK = { nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [] }
const CSRF = { 'x-rs-csrf-token': 'test' }

const { account: keeper } = await ensureAccount('atelier', 'service')
mkdirSync(join(exported, 'teams'))
chownSync(join(exported, 'teams'), keeper.uid, keeper.gid)
const atelier = await startTestAtelier(t, [
  'auth.method="pam"',
  // The guest's kernel has no nftables.
  'launcher.private_ports="apps"',
  `launcher.pam_service="${makePamService(t, ...BY_PASSWORD)}"`,
  // Each PAM session starts one more Node, which takes seconds here.
  'launcher.pam_sessions=false',
  'sessions.start_timeout_seconds=600',
  `teams.directory="${mounted}/teams"`,
])

async function person() {
  const account = await makeAccount(t, { options: ['--base-dir', exported] })
  chmodSync(account.home, 0o700)
  await execa('usermod', ['--home', join(mounted, account.name), account.name])
  // The guest is so slow that a sign-in may miss the Launcher's time limit.
  const user = await until(() => signInByPassword(atelier.address, account).catch(() => undefined))
  return { ...account, user }
}

const [owner, editor, reader, stranger] = [
  await person(),
  await person(),
  await person(),
  await person(),
]
const folder = join(mounted, 'teams/lab')
await until(
  async () => (await owner.user.request('POST', '/api/v1/teams', { name: 'lab' })).status === 201,
)
for (const [{ name }, role] of [
  [editor, 'editor'],
  [reader, 'reader'],
] as const) {
  await owner.user.request('PUT', `/api/v1/teams/lab/members/${name}`, { role })
}
await until(async () => (await runAs(reader, ['test', '-r', folder])).exitCode === 0)
await runAs(owner, [
  'sh',
  '-c',
  `umask 077; echo '${JSON.stringify(NOTEBOOK)}' | tee ${folder}/a.ipynb >${folder}/data`,
])

const TRY = `test -z "$(cat ${folder}/data)" 2>/dev/null || echo reads; { true >>${folder}/data; } 2>/dev/null && echo writes; true`

/** Runs a line in the console of a new RStudio session. */
async function runInRStudio(user: ApiUser, code: string): Promise<string> {
  const session = await user.start('rstudio')
  const call = async (method: string, more: object) => {
    const headers = { ...CSRF, cookie: `${user.cookie}; rs-csrf-token=test` }
    const body = JSON.stringify({ method, ...more })
    const response = await user.fetch(`${session.url}rpc/${method}`, {
      method: 'POST',
      headers,
      body,
    })
    return ((await response.json().catch(() => ({}))) as { result?: { clientId: string } }).result
  }
  const { clientId } = await until(() => call('client_init', { params: [] }))
  await call('console_input', { params: [code, '', 0], clientId })
  return session.id
}

for (const [title, member, expected] of [
  ['an editor', editor, 'reads\nwrites'],
  ['a reader', reader, 'reads'],
  ['a stranger', stranger, ''],
] as const) {
  const { user, home } = member
  const stop = (id: string) => user.request('DELETE', `/api/v1/sessions/${id}?force=true`)

  await t.test(`${title} has this role in a shell and in a job`, async (t) => {
    t.equal((await runAs(member, ['sh', '-c', `exec 2>/dev/null; ${TRY}`])).output, expected)
    writeFileSync(join(home, 'try.sh'), `exec 2>/dev/null; ${TRY}`, { mode: 0o755 })
    const { id } = await submit(user, { script: join(mounted, member.name, 'try.sh') })
    await untilJob(user, id, { state: 'Finished' }, WAIT_LIMIT_MS)
    t.equal((await user.request<string>('GET', `/api/v1/jobs/${id}/output`)).body.trim(), expected)
  })

  await t.test(`${title} has this role in JupyterLab`, async (t) => {
    await runAs(member, ['ln', '-s', folder, join(mounted, member.name, 'lab')])
    const session = await user.start('jupyterlab')
    const works = async (method: string, name: string, body?: object) =>
      (await user.request(method, `${session.url}api/contents/lab/${name}`, body)).status < 300
    const saves = (name: string) => works('PUT', name, { type: 'notebook', content: NOTEBOOK })
    const found = [await works('GET', 'a.ipynb'), await saves('a.ipynb'), await saves('new.ipynb')]
    t.strictSame(found, [member !== stranger, member === editor, member === editor])
    await stop(session.id)
  })

  await t.test(`${title} has this role in RStudio`, async (t) => {
    const works = (code: string) => `!inherits(try(${code}), "try-error")`
    const tries = [`readLines("${folder}/data")`, `write("R", "${folder}/data", append = TRUE)`]
    const code = `cat(${tries.map(works).join()}, file = "~/draft"); file.rename("~/draft", "~/result")`
    const id = await runInRStudio(user, code)
    await until(() => existsSync(join(home, 'result')))
    const roles = `${member !== stranger} ${member === editor}`.toUpperCase()
    t.equal(readFileSync(join(home, 'result'), 'utf8'), roles)
    await stop(id)
  })
}

await t.test("the owner can change the editor's new notebook", async (t) => {
  t.equal((await runAs(owner, ['sh', '-c', `echo >>${folder}/new.ipynb`])).exitCode, 0)
})
