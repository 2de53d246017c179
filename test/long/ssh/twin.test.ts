// Runs the same lines against a plain sshd and against a session of the same account.
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import { remoteCommand } from '../../../src/cli/ssh/run-ssh.ts'
import { SignInLinks } from '../../../src/database/stores/auth/sign-in-links.ts'
import { freePorts } from '../../../src/supervisor/start-cluster.ts'
import { signIn } from '../../fixtures/api.ts'
import { type Laptop, signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { makeAccount, runAs, type TestAccount } from '../../fixtures/identity/accounts.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'

const SHARED = 'ControlMaster auto\nControlPath shared-%h\nControlPersist 600'
const EXIT = 'ssh -qO exit $H'
const X_CLIENT = `import os, socket, struct, subprocess
display = os.environ["DISPLAY"]
cookie = bytes.fromhex(subprocess.getoutput("xauth list " + display).split()[-1])
server = socket.create_connection(("localhost", 6000 + int(float(display.split(":")[1]))))
server.send(struct.pack("<cxHHHHxx20s", b"l", 11, 0, 18, 16, b"MIT-MAGIC-COOKIE-1") + cookie)
print(server.recv(99).decode())`

/** A line for the host $H, what it prints, and the user's settings for all hosts. $PORT greets on the laptop. */
const TWINS: Record<string, readonly [line: string, printed: RegExp, settings?: string]> = {
  'outputs and exit code': [`echo in | ssh $H 'cat; echo err >&2; exit 7'; echo $?`, /^in\n7$/],
  'a killed command': [`ssh $H 'kill -9 $$'; echo $?`, /^255$/],
  'account, folder and quotes': [`ssh $H 'id; pwd; echo $SHELL "a  ü" \\*'`, /bash a {2}ü \*$/],
  'a script as input': ['ssh -T $H <<<pwd', /^\/home/],
  'a terminal': [`ssh -qtt $H 'test -t 0 && echo $TERM'`, /^xterm/],
  'a reader that leaves': ['ssh $H yes | head -1', /^y$/],
  'scp, rsync and sftp': [
    `echo one >a; scp a $H:b; rsync $H:b c; sftp -b - $H <<<'@rm b'; cat c; rm c`,
    /^one$/,
  ],
  '-f returns, and its tunnel stays': [
    `ssh -fN -L ./$H.sock:127.0.0.1:$PORT $H 2>&1 | cat; sleep 4; curl -sS --http0.9 --unix-socket $H.sock localhost; ${EXIT}`,
    /^hello$/,
    'ControlMaster auto\nControlPath shared-%h',
  ],
  'ControlPersist outlives the first command and its terminal': [
    `script -qec "ssh $H true" /dev/null; ssh -o ProxyCommand=false $H 'sleep 4; echo alive'; ${EXIT}`,
    /^alive$/,
    SHARED,
  ],
  Ansible: [
    `export LC_ALL=C.UTF-8 ANSIBLE_SSH_CONTROL_PATH=shared-%%h ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3
    for task in ping 'wait_for -a timeout=4'; do ansible all -i $H, -m $task </dev/null 2>&1 | grep -o 'SUCCESS\\|"msg.*'; done; ${EXIT}`,
    /^SUCCESS\nSUCCESS$/,
    SHARED,
  ],
  ForwardAgent: [
    `ssh-agent sh -c 'ssh-add -q key; ssh $H ssh-add -l'`,
    /ED25519/,
    'ForwardAgent yes',
  ],
  ForwardX11: [
    `export DISPLAY=127.0.0.1:$((PORT - 6000)); ssh $H /usr/bin/python3 2>/dev/null <<<'${X_CLIENT}'`,
    /^hello$/,
    'ForwardX11 yes\nForwardX11Trusted yes',
  ],
  RemoteCommand: ['ssh $H; ssh $H true; echo $?', /^mine\n255$/, 'RemoteCommand echo mine'],
  'a jump host': ['ssh -o ProxyCommand="ssh -W %h:%p $H" plain echo behind', /^behind$/],
  'usual settings': [
    'ssh $H echo inside',
    /^inside$/,
    'Compression yes\nServerAliveInterval 1\nHashKnownHosts yes\nBatchMode yes\nUser other\nPort 1\nVisualHostKey no',
  ],
  'strict algorithms': [
    'ssh $H echo inside',
    /^inside$/,
    'HostKeyAlgorithms ssh-ed25519\nPubkeyAcceptedAlgorithms ssh-ed25519\nCiphers aes256-ctr\nKexAlgorithms curve25519-sha256',
  ],
}

/** Starts an sshd as the account, and returns the laptop's settings for the host `plain`. */
async function startPlainSshd(t: Test, account: TestAccount, { output }: Laptop): Promise<string> {
  const { home, name, uid, gid } = account
  const [port] = await freePorts('127.0.0.1', 1, 0)
  await runAs(account, ['ssh-keygen', '-qt', 'ed25519', '-N', '', '-f', `${home}/host`])
  writeFileSync(`${home}/keys`, await output('ssh-keygen -qt ed25519 -N "" -f key; cat key.pub'))
  await output(`echo "plain $(cat ${home}/host.pub)" >known`)
  const settings = [
    `ListenAddress 127.0.0.1:${port}`,
    `HostKey ${home}/host`,
    'AuthorizedKeysFile keys',
    'PidFile none',
    'PrintMotd no',
    'X11Forwarding yes',
    'Subsystem sftp internal-sftp',
  ]
  writeFileSync(`${home}/sshd_config`, settings.join('\n'))
  const sshd = execa('/usr/sbin/sshd', ['-Def', `${home}/sshd_config`], {
    uid,
    gid,
    cwd: '/',
    reject: false,
  })
  t.teardown(() => void sshd.kill())
  t.match(String(await once(sshd.stderr, 'data')), /Server listening/)
  return `Host plain\nHostName 127.0.0.1\nPort ${port}\nUser ${name}\nIdentityFile key\nHostKeyAlias plain\nUserKnownHostsFile known\n`
}

t.test('a session beside a plain sshd', async (t) => {
  const account = await makeAccount(t)
  const cluster = await startTestCluster(t, {
    nodes: 1,
    settings: {
      auth: { method: 'pam' },
      launcher: { pam_service: makePamService(t, ...BY_PASSWORD), pam_sessions: false },
    },
  })
  const [{ address }] = cluster.nodes as [TestNode]
  const link = await new SignInLinks({ database: cluster.db }).create(account.name, WAIT_LIMIT_MS)
  const user = await signIn(`${address}/sign-in#${link}`)
  const laptop = await signedInLaptop(t, user)
  const { run, output, start } = laptop
  const file = join(laptop.home, '.ssh/config')
  const hosts = readFileSync(file, 'utf8') + (await startPlainSshd(t, account, laptop))
  const configure = (settings = '') => writeFileSync(file, `${hosts}Host *\n${settings}\n`)
  t.beforeEach(() => configure())
  const greeter = createServer((socket) =>
    socket.on('error', () => {}).once('data', () => socket.end('hello')),
  )
  await once(greeter.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void greeter.close())
  const { port } = greeter.address() as AddressInfo
  const folder = `${account.home}/thesis`
  await runAs(account, ['/usr/bin/python3', '-m', 'venv', '--without-pip', `${folder}/.venv`])
  const [id = ''] = (
    await output(`atelier session start ssh --name Größe --folder ${folder} --wait`)
  ).split(' ')
  const ssh = 'ssh grosse.atelier'

  for (const [name, [line, printed, settings]] of Object.entries(TWINS)) {
    await t.test(name, async (t) => {
      configure(settings)
      const runAt = async (host: string) => {
        const { exitCode, stdout, stderr } = await run(`export H=${host} PORT=${port}; ${line}`)
        return { exitCode, stdout, stderr }
      }
      const plain = await runAt('plain')
      t.match(plain, { stdout: printed })
      t.strictSame(await runAt('grosse.atelier'), plain)
    })
  }

  await t.test('settings for other hosts do not lock the user out', async (t) => {
    const settings =
      'PubkeyAuthentication no\nPreferredAuthentications password\nProxyJump plain\nProxyUseFdpass yes'
    configure(settings)
    t.equal(await output(`${ssh} echo inside`), 'inside')
    configure(`${settings}\nRemoteCommand tmux\nRequestTTY force`)
    t.equal(await output('atelier ssh Größe -- tty || :'), 'not a tty')
  })

  await t.test('with ControlPersist, ssh shows why it cannot connect', async (t) => {
    configure(SHARED)
    t.match(await run('ssh nothing.atelier true'), {
      exitCode: 255,
      stderr: /atelier: You have no session nothing/,
    })
  })

  await t.test('the proxy ends with a killed ssh', async () => {
    const { ended, until: printed } = start(`${ssh} 'echo ready; cat'`)
    await printed(/ready/)
    ended.kill('SIGKILL')
    await until(async () => (await run(`${ssh} pgrep -xu ${account.name} cat`)).exitCode === 1)
  })

  await t.test('a forwarded socket replaces that of an earlier connection', async (t) => {
    const line = `${ssh} -R ${account.home}/back:127.0.0.1:${port} curl -sS --http0.9 --unix-socket back localhost`
    t.equal(await output(`${line}; ${line}`), 'hellohello')
  })

  await t.test("with the manual's line, login shells have the session's programs", async (t) => {
    const [line] = /^.*DIRECTORY\/enter.*$/m.exec(readFileSync('docs/users/ssh.md', 'utf8')) ?? []
    await output(`ssh plain tee -a .profile .zprofile <<<'${line}'`)
    const programs = /thesis\/\.venv\/bin\/python\n.*\/commands\/\d+\/atelier$/
    for (const shell of ['bash', 'zsh', 'sh'])
      t.match(await output(`${ssh} ${shell} -l <<<'which python atelier'`), programs)
    const typed = 'which python atelier >found; tmux wait -S found'
    t.match(
      await output(
        `${ssh} 'tmux new -ds a; tmux send "${typed}" Enter; tmux wait found; cat found'`,
      ),
      programs,
    )
    t.has(await run('ssh plain bash -lc true'), { exitCode: 0, stdout: '', stderr: '' })
  })

  await t.test('tmux and screen belong to their session', async (t) => {
    const other = `ssh ${(await user.start('ssh')).id}.atelier`
    await output(`${ssh} screen -dmS a; ${other} 'tmux new -ds b; screen -dmS b'`)
    const list = () =>
      output(`${other} 'tmux ls -F "#S"; screen -ls | grep -oP "^\\t\\d+\\.\\K\\w+" || :'`)
    await until(async () => /\nb/.test(await list()))
    t.equal(await list(), 'b\nb')
    await output(`atelier session stop ${id}`)
    await user.untilState(id, 'Stopped')
    t.equal(await list(), 'b\nb')
  })

  await t.test("without the session's folder, no command runs in the home", async (t) => {
    await output('ssh plain "mkdir build; mv thesis moved"')
    for (const line of [`-- 'true; rmdir build'`, `<<<'rmdir build'`])
      t.match(await run(`atelier ssh ${id} ${line}`), {
        exitCode: 255,
        stderr: `${folder}: No such file`,
      })
    for (const shell of ['tcsh', 'zsh']) {
      const line = remoteCommand(['true; rmdir build\nrmdir build'], false).join(' ')
      const ran = await runAs(account, [
        'env',
        '-C',
        account.home,
        `ATELIER_FOLDER=${folder}`,
        shell,
        '-fc',
        line,
      ])
      t.equal(ran.exitCode, 255, shell)
    }
    t.equal(await output(`${ssh} ls -d build`), 'build')
    t.match(await output(`atelier ssh -t ${id} <<<exit`), `The folder ${folder} does not exist`)
  })
})
