// Tests the login of jobs with real accounts. Needs root and src/system/pam/session.ts as built in dist/.
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { env } from 'node:process'
import { execa } from 'execa'
import t from 'tap'
import { pamStyle } from '../../../src/system/pam/install-service.ts'
import { serviceText } from '../../../src/system/pam/service-text.ts'
import type { Login } from '../../../src/launcher/plugins/local/job-command.ts'
import { listProcesses } from '../../../src/launcher/plugins/kit/processes.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { hangFolder } from '../../fixtures/hosts/hanging-folder.ts'
import { BY_PASSWORD, makePamService } from '../../fixtures/identity/pam-service.ts'
import { shortDirectory, until } from '../../launcher/service/fixtures/launcher-fixture.ts'
import {
  allStart,
  ended,
  errors,
  job,
  notingService,
  output,
  startJobs,
  withPam,
} from '../../launcher/plugins/local/fixtures/login-jobs.ts'

t.test(
  'a job gets the limits, groups and variables of a PAM session, which closes with the job',
  async (t) => {
    const account = await makeAccount(t, { groups: ['t-group-b'] })
    const { name } = account
    const conf = shortDirectory(t)
    writeFileSync(join(conf, 'limits'), `${name} - nofile 123\n${name} - as 300000\n`)
    // The program that opens the session needs more memory for these variables than the limit allows.
    const many = Array.from({ length: 300 }, (_, at) => `MANY_${at} DEFAULT=${'m'.repeat(200)}\n`)
    const some = 'FROM_PAM DEFAULT="a b"\nLD_PRELOAD DEFAULT=/none.so\n'
    writeFileSync(join(conf, 'env'), some + many.join(''))
    const { pam, notes } = notingService(
      t,
      `session required pam_limits.so conf=${conf}/limits`,
      `session required pam_env.so conffile=${conf}/env readenv=0`,
    )
    const jobs = await startJobs(t, { pam, umask: '0027' })
    const script = 'ulimit -Sn; ulimit -Hn; ulimit -v; id -Gn; id -un; umask; echo "$FROM_PAM"'
    const done = await ended(jobs, job(account, `${script}; exit 5`))
    t.equal(output(done), `123\n123\n300000\n${name} t-group-b\n${name}\n0027\na b\n`)
    t.match(done.record, { status: 'Finished', exitCode: 5 })
    t.equal(notes(), `open_session ${name}\nclose_session ${name}\n`)
    t.match(errors(done), /none\.so/, 'LD_PRELOAD from PAM applies to the job')
  },
)

t.test('a job has the umask that PAM sets', async (t) => {
  const { pam } = notingService(t, 'session required pam_umask.so umask=0077 nousergroups')
  const done = await ended(await startJobs(t, { pam }), job(await makeAccount(t), 'umask'))
  t.equal(output(done), '0077\n')
})

t.test('a job with a PAM session waits for room in its outputs, and loses nothing', async (t) => {
  const jobs = await startJobs(t, { pam: notingService(t).pam })
  const script = `/usr/bin/python3 -c 'import os; print(os.get_blocking(1), os.get_blocking(2))'`
  t.equal(output(await ended(jobs, job(await makeAccount(t), script))), 'True True\n')
})

t.test('a PAM session is closed if its limits prevent the start of the job', async (t) => {
  const account = await makeAccount(t)
  const conf = join(shortDirectory(t), 'limits')
  // The stack limit also limits the arguments and environment, but the kernel always allows 128 KiB.
  writeFileSync(conf, `${account.name} - stack 64\n`)
  const { pam, notes } = notingService(t, `session required pam_limits.so conf=${conf}`)
  const jobs = await startJobs(t, { pam })
  const environment = ['A', 'B'].map((name) => ({ name, value: 'x'.repeat(100_000) }))
  const done = await ended(jobs, job(account, 'exit 0', { environment }))
  t.match(done.record, { status: 'Failed', statusMessage: /^The system cannot run \/bin\/sh/ })
  t.equal(notes(), `open_session ${account.name}\nclose_session ${account.name}\n`)
})

t.test(
  'a job has no extra processes, and its PAM session is closed even if the job is killed',
  async (t) => {
    const account = await makeAccount(t)
    const { pam, notes } = notingService(t)
    const jobs = await startJobs(t, { pam })
    const started = await jobs.submit(job(account, 'echo up; exec sleep 1000'))
    await until(() => output(started) !== '' || undefined)
    const leader = started.record.pid ?? 0
    // After its output, the shell takes a moment to run sleep.
    const members = await until(() => {
      const all = listProcesses().filter(({ session }) => session === leader)
      return all.some(({ command }) => command === 'sleep') ? all : undefined
    })
    t.strictSame(members.map(({ command }) => command).sort(), ['sh', 'sleep'])
    const sleeper = members.find(({ command }) => command === 'sleep')?.pid ?? 0
    const status = readFileSync(`/proc/${sleeper}/status`, 'utf8')
    t.match(status, /SigIgn:\s0{16}\n/, 'no signal is ignored')
    t.match(status, /SigBlk:\s0{16}\n/, 'no signal is blocked')
    t.strictSame(readdirSync(`/proc/${sleeper}/fd`), ['0', '1', '2'])
    t.equal(notes(), `open_session ${account.name}\n`)
    process.kill(leader, 'SIGKILL')
    await until(() => started.hasEnded || undefined)
    t.equal(notes(), `open_session ${account.name}\nclose_session ${account.name}\n`)
  },
)

t.test('PAM closes a session without XDG_SESSION_ID', async (t) => {
  const account = await makeAccount(t)
  const folder = shortDirectory(t)
  const conf = join(folder, 'env')
  const note = join(folder, 'note')
  const notes = join(folder, 'notes')
  // pam_systemd also sets this variable. Its logind session ends with the job, so PAM must not release it.
  writeFileSync(conf, 'XDG_SESSION_ID DEFAULT=c7\nOTHER DEFAULT=kept\n')
  writeFileSync(note, '#!/bin/sh\necho "${XDG_SESSION_ID-none} $OTHER" >>"$1"\n', { mode: 0o755 })
  const { pam } = notingService(
    t,
    `session required pam_env.so conffile=${conf} readenv=0`,
    `session required pam_exec.so ${note} ${notes}`,
  )
  await ended(await startJobs(t, { pam }), job(account, 'exit 0'))
  t.equal(readFileSync(notes, 'utf8'), 'c7 kept\nnone kept\n')
})

t.test('if the plugin restarts, the new plugin closes the PAM sessions', async (t) => {
  const account = await makeAccount(t)
  const { pam, notes } = notingService(t)
  const scratch = shortDirectory(t)
  const go = join(account.home, 'go')
  await execa('mkfifo', ['-m', '666', go])
  const first = await startJobs(t, { pam }, scratch)
  const started = await first.submit(job(account, `read -r line <"${go}"`))
  await until(() => notes() !== '' || undefined)
  first.stop()
  writeFileSync(go, '\n')
  const second = await startJobs(t, { pam }, scratch)
  const found = second.get(started.record.id)
  await until(() => found.hasEnded || undefined)
  t.equal(notes(), `open_session ${account.name}\nclose_session ${account.name}\n`)
})

t.test('the PAM service can create a missing home directory', async (t) => {
  const account = await makeAccount(t)
  rmSync(account.home, { recursive: true })
  const made = makePamService(t, ...BY_PASSWORD, 'session required pam_mkhomedir.so umask=0077')
  const { record } = await ended(await startJobs(t, withPam(made)), job(account, 'touch here'))
  t.match(record, { status: 'Finished', exitCode: 0 })
  t.match(statSync(join(account.home, 'here')), { uid: account.uid })
  t.equal(statSync(account.home).mode & 0o777, 0o700)
})

t.test('a job with an unusable home directory fails with the reason', async (t) => {
  const account = await makeAccount(t)
  const { home } = account
  const refused = async (why: RegExp, login: Partial<Login> = {}) => {
    const { record } = await ended(await startJobs(t, login), job(account, 'exit 0'))
    t.match(record, { status: 'Failed', statusMessage: why, exitCode: null })
  }
  const homeMarker = join(shortDirectory(t), 'homes-are-here')
  await refused(/not mounted on this server: .*homes-are-here is missing/, { homeMarker })
  writeFileSync(homeMarker, '')
  const well = await ended(await startJobs(t, { homeMarker }), job(account, 'exit 0'))
  t.match(well.record, { status: 'Finished', exitCode: 0 })
  chmodSync(home, 0o600)
  await refused(/You have no access to your home directory/)
  chownSync(home, 0, 0)
  await refused(/belongs to another account/)
  rmSync(home, { recursive: true })
  await refused(/does not exist/)
  writeFileSync(home, '')
  await refused(/is not a directory/)
  rmSync(home)
  const elsewhere = job(account, 'exit 0', { workingDirectory: '/tmp' })
  const { record } = await ended(await startJobs(t), elsewhere)
  t.match(
    record,
    { status: 'Finished', exitCode: 0 },
    'a job with another working directory needs no home directory',
  )
})

t.test(
  'a job gets the environment of a login shell, and submitted variables override it',
  async (t) => {
    const account = await makeAccount(t)
    const { name, home } = account
    const profile = `
echo talkative
export PATH="$HOME/bin:$PATH" FROM_PROFILE="two
lines 'quoted'" SUBMITTED=profile
readonly TMOUT=900; export TMOUT
sleep 1000 &
`
    writeFileSync(join(home, '.profile'), profile)
    const jobs = await startJobs(t)
    const environment = [{ name: 'SUBMITTED', value: 'job' }]
    const script =
      'echo "$PATH"; echo "$FROM_PROFILE"; echo "$SUBMITTED $HOME $USER $LOGNAME"; pwd; ls -A "$ATELIER_DIRECTORY"'
    const done = await ended(jobs, job(account, script, { environment }))
    const [path, ...lines] = output(done).split('\n')
    t.match(path, `${home}/bin:/usr/local/bin`)
    t.strictSame(lines, ['two', "lines 'quoted'", `job ${home} ${name} ${name}`, home, ''])
    t.match(errors(done), 'talkative')
  },
)

t.test('the shell function "module" is available to the script of a job', async (t) => {
  const account = await makeAccount(t)
  const init = join(account.home, 'modules/init')
  mkdirSync(init, { recursive: true })
  writeFileSync(join(init, 'bash'), 'module() { echo "loads $2"; }\n')
  const profile = 'export MODULESHOME=$HOME/modules; . "$MODULESHOME/init/bash"\n'
  writeFileSync(join(account.home, '.profile'), profile)
  const done = await ended(await startJobs(t), job(account, 'bash -c "module load R/4.3"'))
  t.equal(output(done), 'loads R/4.3\n')
})

t.test(
  'a job keeps the settings of a shell profile that ends early or replaces PATH',
  async (t) => {
    const account = await makeAccount(t)
    const jobs = await startJobs(t)
    for (const profile of [
      'exit 3',
      'exec /bin/cat',
      '[ -x /bin/cat ] && exec /bin/cat',
      'set -e; false',
      'read -r line',
      'if then',
      'PATH=$HOME/bin',
      'unset PATH',
    ]) {
      writeFileSync(join(account.home, '.profile'), `export EARLY='a b'\n${profile}\n`)
      const done = await ended(jobs, job(account, 'echo "$HOME $EARLY"; ls "$ATELIER_DIRECTORY"'))
      t.equal(output(done), `${account.home} a b\n`, profile)
    }
  },
)

t.test('a job gets no variables of the server, and no command line contains secrets', async (t) => {
  env['ATELIER_TEST_MARKER'] = 'leaked-marker'
  t.teardown(() => delete env['ATELIER_TEST_MARKER'])
  const account = await makeAccount(t)
  const folder = shortDirectory(t)
  const spied = join(folder, 'spied')
  const look = `cat /proc/[0-9]*/cmdline >>"${spied}" 2>/dev/null; exit 0`
  writeFileSync(join(folder, 'spy'), `#!/bin/sh\n${look}\n`, { mode: 0o755 })
  const spy = `session required pam_exec.so ${folder}/spy`
  const jobs = await startJobs(t, withPam(makePamService(t, ...BY_PASSWORD, spy)))
  const environment = [{ name: 'TOKEN', value: 'submitted-secret' }]
  const done = await ended(jobs, job(account, 'cat /proc/self/environ', { environment }))
  t.match(output(done), 'submitted-secret')
  t.notMatch(output(done), 'leaked-marker')
  t.notMatch(
    output(done),
    /ATELIER_(?:LOGIN|ENV|HOME|TOTAL|INDEX)/,
    'the job gets no internal variables',
  )
  const commands = readFileSync(spied, 'latin1')
  t.match(commands, 'session.js')
  t.notMatch(commands, /submitted-secret|leaked-marker/)
})

t.test(
  'a job fails with the reason if PAM refuses the login, but starts if only the password has expired',
  async (t) => {
    const account = await makeAccount(t)
    const permit = 'session required pam_permit.so'
    const jobs = await startJobs(t, withPam(makePamService(t, ...BY_PASSWORD, permit)))
    await execa('chage', ['--lastday', '0', account.name])
    t.match((await ended(jobs, job(account, 'exit 0'))).record, { exitCode: 0 })
    await execa('chage', ['--expiredate', '0', account.name])
    const { record } = await ended(jobs, job(account, 'exit 0'))
    t.match(record, { status: 'Failed', statusMessage: /refused a login .*expired/ })
  },
)

t.test('a login that hangs times out, and the job fails with the reason', async (t) => {
  const account = await makeAccount(t)
  const { pam, notes } = notingService(
    t,
    'session required pam_exec.so type=open_session /bin/sleep 1000',
  )
  const jobs = await startJobs(t, { pam })
  const started = await jobs.submit(job(account, 'exit 0'))
  const ofPam = await until(() => {
    const all = listProcesses()
    const program = all.find(
      (each) => each.session === started.record.pid && each.command === 'node-MainThread',
    )
    return all.find((each) => each.parent === program?.pid && each.command === 'sleep')
  })
  t.teardown(() => process.kill(ofPam.pid, 'SIGKILL'))
  // The system sends this signal when the timeout expires.
  process.kill(ofPam.parent, 'SIGALRM')
  await until(() => started.hasEnded || undefined)
  t.match(started.record, { status: 'Failed', statusMessage: /took longer than 60 seconds/ })
  t.equal(notes(), `close_session ${account.name}\n`, 'the PAM session is closed')
})

t.test(
  'if a login hangs on the home directory, the job reports that the directory does not respond',
  async (t) => {
    const account = await makeAccount(t)
    const { pam } = notingService(t, 'session required pam_mkhomedir.so')
    const jobs = await startJobs(t, { pam })
    await hangFolder(t, account.home)
    const started = await jobs.submit(job(account, 'exit 0'))
    const trouble = join(dirname(started.stdout.path), 'trouble')
    // The first message comes from the trial run of the login.
    await until(() => /took longer.*\n\n.*took longer/.test(readFileSync(trouble, 'utf8')))
    const program = listProcesses().find(
      ({ session, command }) => session === started.record.pid && command === 'node-MainThread',
    )
    // The system sends this signal when the timeout expires.
    process.kill(program?.pid ?? 0, 'SIGALRM')
    await until(() => started.hasEnded || undefined)
    t.match(started.record, {
      status: 'Failed',
      statusMessage: `Your home directory ${account.home} does not respond. Please tell an administrator.`,
    })
  },
)

t.test('jobs start even if the PAM service does not exist', async (t) => {
  const account = await makeAccount(t, { groups: ['t-group-c'] })
  const jobs = await startJobs(t, withPam('atelier-test-nowhere'))
  const done = await ended(jobs, job(account, 'id -Gn; umask'))
  t.equal(output(done), `${account.name} t-group-c\n0022\n`)
})

t.test('several jobs can start at the same time', (t) => allStart(t, 5))

t.test('the PAM service that Atelier creates works on this system', async (t) => {
  const account = await makeAccount(t)
  const jobs = await startJobs(t, withPam(makePamService(t, serviceText(pamStyle()))))
  const done = await ended(jobs, job(account, 'id -un'))
  t.match(done.record, { status: 'Finished', exitCode: 0 })
  t.equal(output(done), `${account.name}\n`)
})
