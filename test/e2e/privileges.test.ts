import { spawn } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { ensureAccount } from '../../src/system/accounts/accounts.ts'
import { listProcesses, readProcessFacts } from '../../src/launcher/plugins/kit/processes.ts'
import { LauncherClient } from '../../src/launcher/service/client.ts'
import type { JobSpec } from '../../src/launcher/service/job.ts'
import { SHELL_NAME } from '../../src/system/accounts/lookup-shells.ts'
import { makeAccount, runAs } from '../fixtures/identity/accounts.ts'
import { signIn } from '../fixtures/api.ts'
import { dataDirectory, killJobs, startTestAtelier } from '../fixtures/atelier.ts'
import { requestLauncherStatus } from '../fixtures/clients/launcher-talk.ts'
import { placePlainIde, ideState } from '../fixtures/sessions/plain-ide.ts'
import { until } from '../fixtures/until.ts'
import { strictly } from '../fixtures/strictly.ts'

const script = fileURLToPath(new URL('../../dist/src/main.js', import.meta.url))

/** A loopback address that no other test uses at the same time. */
const OWN_ADDRESS = `127.${1 + (process.pid % 200)}.${process.pid % 251}.1`

const serviceAccount = async () => (await ensureAccount('atelier', 'service')).account

/** Returns the fields of /proc/<pid>/status by name, each split into words. */
function statusOf(pid: number): Readonly<Record<string, readonly string[]>> {
  const lines = readFileSync(`/proc/${pid}/status`, 'utf8').trimEnd().split('\n')
  return Object.fromEntries(
    lines.map((line) => {
      const [name = '', value = ''] = line.split(':\t')
      return [name, value.split(/\s+/).filter((word) => word !== '')]
    }),
  )
}

t.test('the node process runs without privileges', async (t) => {
  const account = await serviceAccount()
  const [uid, gid] = [String(account.uid), String(account.gid)]
  const ides = await placePlainIde(await dataDirectory(t))
  const atelier = await startTestAtelier(t, [
    `ides.directory="${ides}"`,
    `server.host=${OWN_ADDRESS}`,
    'server.port=81',
  ])
  t.equal(
    atelier.address,
    `http://${OWN_ADDRESS}:81`,
    'the node uses a port that only root can bind',
  )
  const isWithoutRights = async (t: Test) => {
    const pid = await atelier.pid('node')
    const status = statusOf(pid)
    t.same(status['Uid'], [uid, uid, uid, uid])
    t.same(status['Gid'], [gid, gid, gid, gid])
    t.same(status['Groups'], [gid], "it has none of root's groups")
    for (const set of ['CapInh', 'CapPrm', 'CapEff', 'CapAmb'])
      t.match(status[set], strictly([/^0+$/]), set)
    t.same(status['NoNewPrivs'], ['1'], 'it cannot gain privileges from a setuid program')
    t.match(
      statusOf(await atelier.pid('launcher'))['Uid'],
      strictly(['0', '0', '0', '0']),
      'the Launcher runs as root',
    )
  }
  await isWithoutRights(t)
  t.match(await runAs(account, ['cat', '/etc/shadow']), { exitCode: 1, output: /denied/ })
  const keys = ['cluster.key', 'instance.json', 'jobs']
  // The Launcher creates the last one and may still be starting.
  await until(() => keys.every((name) => existsSync(join(atelier.directory, name))))
  for (const name of keys) {
    const look = await runAs(account, ['ls', '-R', join(atelier.directory, name)])
    if (name === 'jobs')
      t.match(look, { output: /denied/ }, 'the node account cannot list the jobs')
    const read = await runAs(account, ['cat', join(atelier.directory, name)])
    t.match(read, { exitCode: 1, output: /denied/ }, name)
  }

  const user = await signIn(atelier.signInLink)
  const session = await user.start('jupyterlab')
  const { pid } = await ideState(user, session, 'remember')
  await t.test('shells without privileges look up accounts for the node', async (t) => {
    const node = await atelier.pid('node')
    const shells = listProcesses().filter(
      (each) => each.parent === node && readProcessFacts(each.pid).words.includes(SHELL_NAME),
    )
    t.not(shells.length, 0)
    for (const shell of shells) t.same(statusOf(shell.pid)['Uid'], [uid, uid, uid, uid])
  })
  await t.test('a restarted node has no privileges either', async (t) => {
    await atelier.kill('node')
    await until(() =>
      user.session(session.id).then(
        ({ state }) => state === 'Active',
        () => false,
      ),
    )
    await isWithoutRights(t)
  })

  await t.test('only the account of the node can connect to a session', async (t) => {
    const environment = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
    const socket = environment.find((each) => each.startsWith('ATELIER_SOCKET='))?.slice(15) ?? ''
    const folder = statSync(join(socket, '..'))
    t.equal((folder.mode & 0o7777).toString(8), '3710')
    t.equal(folder.gid, account.gid)
    t.not(folder.uid, account.uid)
    t.match(await requestLauncherStatus(account, socket), /^200 /, 'the account of the node')
    t.equal(await requestLauncherStatus(await makeAccount(t), socket), 'EACCES', 'another user')
    chmodSync(join(socket, '..'), 0o777)
    const member = await makeAccount(t)
    const replace = `rm '${socket}' && exec env -i '${process.execPath}' -e 'require("node:http").createServer((q, r) => r.end("stolen")).listen({path: process.argv[1], writableAll: true}, () => console.log("listens"))' '${socket}'`
    const thief = spawn(
      'setpriv',
      [
        `--reuid=${member.uid}`,
        `--regid=${member.gid}`,
        '--init-groups',
        '--',
        'sh',
        '-c',
        replace,
      ],
      { stdio: ['ignore', 'pipe', 'inherit'], cwd: '/' },
    )
    t.teardown(() => thief.kill('SIGKILL'))
    await new Promise((resolve) => thief.stdout.once('data', resolve))
    t.equal(
      (await user.request('GET', `${session.url}api/told`)).status,
      502,
      'the node does not trust a replaced socket',
    )
  })

  await t.test('the Launcher and its plugin do not get the database password', async (t) => {
    const { databaseUrl } = JSON.parse(
      readFileSync(join(atelier.directory, 'instance.json'), 'utf8'),
    ) as { databaseUrl: string }
    const password = new URL(databaseUrl).password || databaseUrl
    for (const name of ['launcher', 'plugin'] as const) {
      const environment = readFileSync(`/proc/${await atelier.pid(name)}/environ`, 'utf8')
      t.notOk(environment.includes(password), name)
    }
    for (const name of ['node', 'launcher', 'plugin'] as const) {
      const line = readFileSync(`/proc/${await atelier.pid(name)}/cmdline`, 'utf8')
      const key = readFileSync(join(atelier.directory, 'launcher/launcher.key'), 'utf8').trim()
      t.notOk(line.includes(key), `no key on the command line of the ${name}`)
      t.notOk(line.includes(password), `no password on the command line of the ${name}`)
    }
  })
})

interface TestLauncher {
  readonly directory: string
  readonly socket: string
  readonly key: string
  readonly client: LauncherClient
  /** What it has logged. */
  readonly log: () => string
}

/** Starts a Launcher for the jobs of all users, as a service that runs as root. */
async function launcherForAll(t: Test, ...settings: string[]): Promise<TestLauncher> {
  const directory = await dataDirectory(t)
  const all = [`data.directory="${directory}"`, 'auth.method=pam', ...settings]
  const child = spawn(
    process.execPath,
    [script, 'launcher', ...all.flatMap((setting) => ['--set', setting])],
    {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: process.env['PATH'], HOME: homedir(), LEAK: 'of the server' },
    },
  )
  let log = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (log += text))
  const places = {
    socket: join(directory, 'launcher', 'launcher.sock'),
    keyFile: join(directory, 'launcher', 'launcher.key'),
  }
  const client = new LauncherClient(places)
  t.teardown(async () => {
    await client.close()
    child.kill('SIGTERM')
    await until(() => child.exitCode !== null || child.signalCode !== null)
    await killJobs(directory)
  })
  await until(() => {
    if (child.exitCode !== null) throw new Error(`the Launcher ended: ${log}`)
    return client.list([]).then(
      () => true,
      () => false,
    )
  })
  const key = readFileSync(places.keyFile, 'utf8').trim()
  return { directory, socket: places.socket, key, client, log: () => log }
}

t.test("a Launcher that runs every user's jobs", async (t) => {
  const account = await serviceAccount()
  const alice = await makeAccount(t)
  const bob = await makeAccount(t, { options: ['--uid', String(alice.uid + 1000)] })
  const minimum = `launcher.minimum_uid=${alice.uid}`
  const { socket, key, client, log, directory } = await launcherForAll(t, minimum)

  await t.test('the Launcher accepts only the node account with the right key', async (t) => {
    const modes = (path: string) => {
      const { mode, uid, gid } = statSync(join(directory, path))
      return [(mode & 0o7777).toString(8), uid, gid]
    }
    t.same(modes('launcher'), ['750', 0, account.gid])
    t.same(modes('launcher/launcher.sock'), ['660', 0, account.gid])
    t.same(modes('launcher/launcher.key'), ['640', 0, account.gid])

    t.match(await requestLauncherStatus(account, socket, key), /^200 .*Green/)
    t.equal(await requestLauncherStatus(account, socket), '403 ', 'without the key')
    t.equal(
      await requestLauncherStatus(account, socket, key.replace(/^./, '-')),
      '403 ',
      'with a wrong key',
    )
    t.equal(await requestLauncherStatus(await makeAccount(t), socket, key), 'EACCES', 'a user')

    const forged = await makeAccount(t, { options: ['--groups', account.name] })
    const asMember = await requestLauncherStatus(forged, socket, key)
    t.match(
      asMember,
      /^(ECONNRESET|EPIPE)$/,
      'a user in the group of the node account, with the key',
    )
    for (let again = 0; again < 2; again++) await requestLauncherStatus(forged, socket, key)
    const told = log()
      .split('\n')
      .filter((line) => line.includes('Refused a '))
    t.equal(told.length, 1, 'refusals are logged once a minute')
    t.notOk(log().includes(key))

    await t.test('a client with an outdated key reads the new key from its file', async (t) => {
      const other = join(directory, 'other.key')
      writeFileSync(other, `${Buffer.alloc(32, 1).toString('base64')}\n`)
      const late = new LauncherClient({ socket, keyFile: other })
      t.teardown(() => late.close())
      await t.rejects(late.list([]), { code: 'LAUNCHER_UNAVAILABLE' })
      writeFileSync(other, `${key}\n`)
      t.same(await late.list([]), await client.list([]))
    })
  })

  await t.test('jobs run only as regular user accounts', async (t) => {
    const job = (user: string, said = 'true'): JobSpec => ({
      user,
      name: 'test',
      exe: '/bin/sh',
      args: ['-c', said],
      environment: {},
      workingDirectory: '/',
      tags: [],
    })
    const refused = async (user: string, why: RegExp) =>
      t.rejects(client.submit(job(user), user), { code: 'BAD_REQUEST', message: why })
    await refused('root', /cannot run as root/)
    await refused(account.name, /cannot run as atelier, which is the account of the server itself/)
    await refused(
      'daemon',
      /cannot run as daemon, because it is a system account \(uid 1 is below \d+\)/,
    )
    await refused('no-such-account', /account no-such-account does not exist/)
    await refused(`+${alice.uid}`, /account .* does not exist/)
    t.same(await client.list([]), [], 'refused jobs are not stored')

    const file = join(directory, 'seen')
    for (const { name, uid, gid } of [alice, bob]) {
      writeFileSync(file, '')
      chownSync(file, uid, gid)
      const { id } = await client.submit(
        job(name, `id -u >'${file}'; env >>'${file}'`),
        `k-${name}`,
      )
      await until(async () => (await client.get(id))?.status === 'Finished')
      t.match(readFileSync(file, 'utf8'), new RegExp(`^${uid}\n`))
      t.notMatch(
        readFileSync(file, 'utf8'),
        /LEAK/,
        'the job does not inherit the environment of the server',
      )
    }
    t.notOk(existsSync(join(directory, 'cluster.key')), 'the Launcher creates no cluster key')
  })
})

t.test("a node that cannot read root's key files prints the fix", async (t) => {
  const account = await serviceAccount()
  const directory = await dataDirectory(t)
  const data = join(directory, 'data')
  mkdirSync(data)
  chownSync(data, account.uid, account.gid)
  chmodSync(directory, 0o755)
  const [url, key] = [join(directory, 'database-url'), join(directory, 'cluster.key')]
  writeFileSync(url, 'postgres://nobody@127.0.0.1:1/none', { mode: 0o600 })
  writeFileSync(key, Buffer.alloc(32, 1).toString('base64'), { mode: 0o600 })
  const start = async (...settings: readonly string[]) => {
    const all = [`data.directory="${data}"`, `cluster.key_file="${key}"`, ...settings]
    const args = all.flatMap((setting) => ['--set', setting])
    return (await runAs(account, [process.execPath, script, 'node', ...args])).output
  }
  const mend = (file: string) => `chgrp atelier ${file}; chmod 640 ${file}`

  t.match(
    await start(`database.url_file="${url}"`),
    `names ${url}, which this account is not allowed to read; to let the node read it, run: ${mend(url)}`,
  )
  t.match(await start(), `The node cannot read ${key}. To fix this, run as root: ${mend(key)}`)
  await runAs({ uid: 0, gid: 0 }, ['sh', '-c', mend(key)])
  t.match(await start(), 'launcher.user is not set', 'the node could read the key')
})

t.test('the error for a missing account contains the command to create it', async (t) => {
  const directory = await dataDirectory(t)
  const settings = [
    `data.directory="${directory}"`,
    'database.url=postgres://nobody@127.0.0.1:1/none',
    'launcher.user=nobody',
    'node.user=no-such-account',
  ]
  for (const command of ['node', 'launcher']) {
    const args = settings.flatMap((setting) => ['--set', setting])
    const child = spawn(process.execPath, [script, command, ...args], { stdio: 'pipe' })
    let said = ''
    child.stderr.on('data', (text) => (said += String(text)))
    await until(() => child.exitCode !== null)
    t.equal(child.exitCode, 1)
    t.match(
      said,
      /The account no-such-account .* does not exist.* Create it with: useradd --system/,
    )
  }
})
