import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import type { CredentialTable } from '../../src/config/tables/credentials-table.ts'
import { runSetup } from '../../src/credentials/run-setup.ts'
import { withVariables } from '../../src/jobs/command/job-command.ts'
import { until, WAIT_LIMIT_MS } from '../fixtures/until.ts'

const LAKE = { kind: 'aws', role: "arn:$(x)'", variables: true } as const
const FORGE = { kind: 'gitea', url: 'https://git.example.org' } as const

/** Starts a FAKE node, and returns a function that runs a script as a job with these credentials. */
async function stage(t: Test, tables: Record<string, CredentialTable>) {
  const home = t.testdir()
  // A job that waits must not outlive a failed test.
  const ended = new AbortController()
  t.teardown(() => ended.abort())
  const node = { status: 200, count: 0 }
  const server = createServer(({ url = '', headers }, response) => {
    response.statusCode = headers.authorization === 'Bearer the-key' ? node.status : 401
    const refusal = JSON.stringify({ error: { code: 'X', message: 'Choose "Connect".' } })
    response.end(response.statusCode === 200 ? `${url.split('/').at(-1)}-${++node.count}` : refusal)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const addresses = [
    'http://127.0.0.1:1',
    `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  ]
  const setup = runSetup(Object.entries(tables), {
    user: 'a b',
    key: 'the-key',
    addresses,
    renewSeconds: 1,
  })
  const run = (script: string, own: Record<string, string> = {}) => {
    const command = {
      exe: '/bin/sh',
      args: ['-c', script],
      environment: {},
      workingDirectory: home,
    }
    const { exe, args, environment } = withVariables(command, { ATELIER_CREDENTIAL_SETUP: setup })
    const env = {
      PATH: '/usr/bin:/bin',
      HOME: home,
      TMPDIR: home,
      http_proxy: 'http://127.0.0.1:1',
      ...own,
      ...environment,
    }
    return execa(exe, args, {
      env,
      cancelSignal: ended.signal,
      // Some scripts wait for a renewal, which a defect may prevent.
      timeout: WAIT_LIMIT_MS,
      extendEnv: false,
      reject: false,
      input: 'input',
      cwd: home,
    })
  }
  return { home, node, run }
}

t.test('each kind gets its variables and a private file outside the home', async (t) => {
  const { run, home } = await stage(t, {
    lake: LAKE,
    blob: { kind: 'azure', client_id: 'c', tenant_id: 't' },
    gcs: { kind: 'google', audience: '//pool' },
    bricks: { kind: 'databricks', url: 'https://w.example.org', audience: 'a', variables: true },
    lab: { kind: 'kerberos' },
  })
  const { stdout } =
    await run(`echo "$ATELIER_CREDENTIAL_DIR"; cat "$GOOGLE_APPLICATION_CREDENTIALS"
    echo "$AWS_ROLE_ARN $AWS_ROLE_SESSION_NAME $AZURE_CLIENT_ID $AZURE_TENANT_ID $DATABRICKS_HOST $(cat)"
    stat -c %a "$ATELIER_CREDENTIAL_DIR" "$AWS_WEB_IDENTITY_TOKEN_FILE"; env | grep -c the-key
    cut -d- -f1 "$AZURE_FEDERATED_TOKEN_FILE" "$DATABRICKS_OIDC_TOKEN_FILEPATH" "\${KRB5CCNAME#FILE:}"`)
  const [folder = '', json = '', ...rest] = stdout.split('\n')
  t.notOk(folder.startsWith(home))
  t.match(JSON.parse(json), { audience: '//pool', credential_source: { file: `${folder}/gcs` } })
  const variables = "arn:$(x)' a-b c t https://w.example.org input"
  t.strictSame(rest, [variables, '700', '600', '0', 'blob', 'bricks', 'lab'])
})

t.test("the user's own settings and choice win", async (t) => {
  const { run, home } = await stage(t, {
    lake: LAKE,
    archive: { kind: 'aws', role: 'second', variables: true },
  })
  const role = async (own = {}) => (await run('echo "$AWS_ROLE_ARN"', own)).stdout
  t.equal(await role({ ATELIER_CREDENTIAL: 'archive' }), 'second')
  t.equal(await role({ AWS_PROFILE: 'mine' }), '')
  mkdirSync(join(home, '.aws'))
  writeFileSync(join(home, '.aws/config'), '[default]\nregion = x\n[profile a]\nrole_arn = y\n')
  t.equal(await role(), LAKE.role)
  writeFileSync(join(home, '.aws/credentials'), '[default]\r\naws_access_key_id = x\r\n')
  t.equal(await role(), '')
})

t.test('a token outlasts an outage and a signal, and ends with a lock', async (t) => {
  const { run, home, node } = await stage(t, { lake: LAKE })
  const job = run(
    'echo "$AWS_WEB_IDENTITY_TOKEN_FILE" > path.new; mv path.new path; until [ -e end ]; do sleep 0.1; done',
  )
  const file = await until(
    () => existsSync(join(home, 'path')) && readFileSync(join(home, 'path'), 'utf8').trim(),
  )
  const renewed = (old = readFileSync(file, 'utf8')) =>
    until(() => readFileSync(file, 'utf8') !== old)
  await renewed()
  node.status = 503
  await until(() => /Choose/.test(readFileSync(join(file, '../.problem'), 'utf8')))
  t.match(readFileSync(file, 'utf8'), /^lake-/)
  node.status = 200
  await renewed()
  node.status = 403
  await until(() => !existsSync(file))
  writeFileSync(join(home, 'end'), '')
  await job
  await until(() => !existsSync(join(file, '..')))
})

t.test('without curl, Python fetches the token', async (t) => {
  const { run, home } = await stage(t, { lake: LAKE })
  for (const name of 'sh cat cp mv rm sed grep cmp find uname mktemp sleep python3'.split(' '))
    symlinkSync(`/usr/bin/${name}`, join(home, name))
  t.match((await run('cat "$AWS_WEB_IDENTITY_TOKEN_FILE"', { PATH: home })).stdout, /^lake-\d+$/)
})

t.test("Git gets the token, and the user's own helper gets everything else", async (t) => {
  const { run, home, node } = await stage(t, { forge: FORGE })
  const own = {
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: 'credential.helper',
    GIT_CONFIG_VALUE_0: 'store',
    GIT_TERMINAL_PROMPT: '0',
  }
  const use = () =>
    run(
      `echo url=${FORGE.url}/a.git | git credential fill | tee got | git credential approve; cat got`,
      own,
    )
  t.match((await use()).stdout, /password=forge-1/)
  t.notOk(existsSync(join(home, '.git-credentials')))
  node.status = 409
  t.match((await use()).stderr, 'atelier: forge: Choose "Connect".')
  await run(`echo url=https://me:mine@git.example.org | git credential approve`, own)
  t.match(await use(), { stdout: /password=mine/, stderr: /^$/ })
})

t.test(
  'a credential applies only when it is chosen, if the site or the user says so',
  async (t) => {
    const { run } = await stage(t, {
      first: { kind: 'aws', role: 'first', automatic: false, variables: true },
      second: { kind: 'aws', role: 'second', variables: true },
    })
    const role = async (choice: string) =>
      (await run('echo "$AWS_ROLE_ARN"', { ATELIER_CREDENTIAL: choice })).stdout
    const choices = ['', 'first', 'none', 'none second', 'frist']
    t.strictSame(await Promise.all(choices.map(role)), ['second', 'first', '', 'second', ''])
  },
)

t.test('by default, no variable overrides the identity that a program chooses', async (t) => {
  const { run } = await stage(t, {
    lake: { kind: 'aws', role: 'lake' },
    bricks: { kind: 'databricks', url: 'https://w.example.org', audience: 'a' },
  })
  const { stdout } = await run("env | grep -Eo '^(AWS|DATABRICKS)_\\w+' | sort")
  t.equal(stdout, 'AWS_CONFIG_FILE\nDATABRICKS_CONFIG_FILE')
})

t.test("a profile never hides the user's file", async (t) => {
  const { run, home } = await stage(t, { lake: { kind: 'aws', role: 'lake' } })
  const headings = 'echo "$AWS_ROLE_ARN$AWS_PROFILE"; grep -s "^\\[" "$AWS_CONFIG_FILE"'
  t.equal((await run(headings)).stdout, '\n[default]\n[profile lake]')
  mkdirSync(join(home, '.aws'))
  writeFileSync(join(home, '.aws/credentials'), '[default]\nAWS_ACCESS_KEY_ID = x\n')
  t.equal((await run(headings)).stdout, '\n[profile lake]')
  writeFileSync(join(home, '.aws/credentials'), '')
  writeFileSync(join(home, '.aws/config'), '[default]\nregion = x\n')
  t.match(await run(headings), { stdout: /^$/, stderr: 'set ATELIER_CREDENTIAL=lake' })
  t.equal((await run(headings, { ATELIER_CREDENTIAL: 'lake' })).stdout, 'lake\n[profile lake]')
})

t.test("without the folder of its session, Git uses the user's own password", async (t) => {
  const { run, home } = await stage(t, { forge: { ...FORGE, git_username: 'x-token-auth' } })
  writeFileSync(join(home, '.gitconfig'), '[credential]\nhelper = store\n')
  writeFileSync(join(home, '.git-credentials'), 'https://me:mine@git.example.org\n')
  const fill = `echo url=${FORGE.url} | git credential fill | grep username`
  const { stdout } = await run(`${fill}; rm -rf "$ATELIER_CREDENTIAL_DIR"; ${fill}`)
  t.equal(stdout, 'username=x-token-auth\nusername=me')
})

t.test('a new run removes only the folders whose renewals have ended', async (t) => {
  const { run, home } = await stage(t, { forge: FORGE })
  const age =
    'mkdir atelier-credentials.{dead,quiet}; touch atelier-credentials.{dead,quiet}/.alive; touch -d "3 days ago" *.dead/.alive *'
  await execa('bash', ['-c', age], { cwd: home })
  const { stdout } = await run('ls -d *.dead *.quiet', { ATELIER_CREDENTIAL_PARENT: home })
  t.equal(stdout, 'atelier-credentials.quiet')
})

t.test('a renewal keeps the ticket of another principal', async (t) => {
  const { run, home } = await stage(t, { lab: { kind: 'kerberos' }, clock: LAKE })
  // Stands in for klist: the principal is the first word of the file.
  writeFileSync(join(home, 'klist'), 'echo "Default principal: $(cut -d- -f1 "${2#FILE:}")"', {
    mode: 0o755,
  })
  const script = `cd "$ATELIER_CREDENTIAL_DIR"
    renewal() { old=$(cat clock); while [ "$(cat clock)" = "$old" ]; do sleep 0.1; done; }
    for ticket in other-own lab-used; do echo $ticket >lab; renewal; renewal; cat lab; done`
  t.match((await run(script, { PATH: `${home}:/usr/bin:/bin` })).stdout, /^other-own\nlab-\d+$/)
})

t.test("the user's keys give way only to a chosen credential", async (t) => {
  const { run } = await stage(t, { lake: LAKE, store: { ...LAKE, url: 'https://s3.example.org' } })
  const key = async (choice: string) =>
    (
      await run('echo "$AWS_ACCESS_KEY_ID"', {
        AWS_ACCESS_KEY_ID: 'own',
        ATELIER_CREDENTIAL: choice,
      })
    ).stdout
  t.strictSame(await Promise.all(['', 'lake', 'store'].map(key)), ['own', '', ''])
})
