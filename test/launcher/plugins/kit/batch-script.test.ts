import { spawnSync } from 'node:child_process'
import { existsSync, writeFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { runSetup } from '../../../../src/credentials/run-setup.ts'
import {
  batchScript,
  VARIABLES_FILE,
  NO_PERMIT,
  quoteForBatch,
} from '../../../../src/launcher/plugins/kit/start/batch-script.ts'
import { ENDING_SIGNALS } from '../../../fixtures/jobs/signals.ts'
import { until } from '../../../fixtures/until.ts'
import { startScript } from './started-script.ts'
import { unwritableFolder } from '../../../../src/launcher/plugins/kit/batch/folders.ts'

t.test(
  'a job runs with the settings and limits of a profile that replaces its shell',
  async (t) => {
    const profile = 'export EARLY=1 SUBMITTED=profile; ulimit -Sn 99; echo hello; exec cat'
    const setup = 'export LATE=$((EARLY + 1))'
    const code = 'echo "$EARLY $LATE $SUBMITTED $(ulimit -n)"; exit 3'
    t.strictSame(await startScript(t, code, { profile, setup }).ended, [
      '1 2 job 99\n',
      'hello\n',
      '3\n',
    ])
  },
)

t.test("a secret's file is gone before the batch system kills what is left", async (t) => {
  const facts = { user: 'ada', key: 'k', addresses: [], renewSeconds: 600, secretFiles: ['KEY'] }
  const code = `export ATELIER_SECRET_FILE_KEY=eA==\n${runSetup([], facts)}\ncat "$KEY"; echo "$KEY" >&2`
  const { pid, ended } = startScript(t, code)
  const [content, path = ''] = await ended
  process.kill(-pid, 'SIGKILL')
  t.equal(content, 'x')
  t.match(path, /^\/.*secret\.KEY\n$/)
  t.notOk(existsSync(path.trim()))
})

t.test('a job finds the programs of modules that the batch system has loaded', async (t) => {
  const prelude = 'export LOADEDMODULES=lab PATH=/lab:/usr/bin'
  t.match((await startScript(t, 'echo "$PATH"', { prelude }).ended)[0], /(^|:)\/lab:/)
})

t.test('a job without an id in its variables notes its attempt', async (t) => {
  const { ended } = startScript(t, 'cd job; echo run-*', { idVariable: undefined })
  t.match((await ended)[0], /^run-permit\..+\.\d+\n$/)
})

t.test('each task of the job that has the permit begins once in each round', async (t) => {
  const folder = t.testdir({ permit: {}, [VARIABLES_FILE]: '' })
  const script = batchScript(
    { stdin: '', workingDirectory: '' },
    {
      folder,
      home: folder,
      permit: 'permit',
      idVariable: undefined,
      program: ['true'],
      runVariables: { id: 'ID', task: 'TASK', round: 'ROUND' },
    },
  )
  const run = (ID: string, TASK: string, ROUND = '') =>
    spawnSync('/bin/bash', { input: script, env: { ID, TASK, ROUND } }).status
  const codes = [run('7', '1'), run('7', '2'), run('7', '2'), run('7', '2', '1'), run('8', '3')]
  t.strictSame(codes, [0, 0, NO_PERMIT, 0, NO_PERMIT])
})

t.test("a job has the site's umask, or else the stricter of 0022 and its login's", async (t) => {
  const cases = [
    { profile: 'umask 077', expected: '0077' },
    { profile: 'umask 007', expected: '0027' },
    { profile: 'umask 002', expected: '0022' },
    { profile: 'umask 077; exec cat', expected: '0077' },
    { profile: 'umask 077', umask: '0002', expected: '0002' },
  ]
  for (const { expected, ...options } of cases) {
    const [stdout] = await startScript(t, 'umask', options).ended
    t.equal(stdout, `${expected}\n`, JSON.stringify(options))
  }
})

t.test('a job has the functions that its profile exports', async (t) => {
  const profile = `spack() { echo "it's $1"; }; export -f spack`
  t.strictSame(await startScript(t, 'spack here', { profile }).ended, ["it's here\n", '', '0\n'])
})

t.test('a job does not run if the setup of the site fails', async (t) => {
  const { ended } = startScript(t, 'echo ran', { setup: 'echo No such module.; exit 1' })
  t.strictSame(await ended, ['', 'No such module.\n', '126\n'])
})

t.test('a job keeps all output if it opens /dev/stderr, and after SIGTERM', async (t) => {
  const code = `trap 'echo last > /dev/stdout; exit 5' TERM
    echo one > /dev/stderr; echo two > /dev/stderr
    (echo up; exec sleep 1000) & wait`
  const { pid, read, ended } = startScript(t, code)
  await until(() => read('stdout') !== '')
  process.kill(-pid, 'SIGTERM')
  t.strictSame(await ended, ['up\nlast\n', 'one\ntwo\n', '5\n'])
})

for (const receiver of ['wrapper', 'group', 'program'] as const) {
  /** Starts a job that first prints its pid, and returns it with the receiver's id. */
  const startReceiver = async (t: Test, code: string) => {
    const job = startScript(t, code)
    await until(() => job.read('stdout') !== '')
    const ids = { wrapper: job.pid, group: -job.pid, program: Number(job.read('stdout')) }
    return { ...job, id: ids[receiver] }
  }

  t.test(`the program gets each signal for the ${receiver} once`, async (t) => {
    // Perl handles ILL, BUS, FPE and SEGV even inside of `print`, which would then write its buffer twice.
    const code = `exec perl -e '$| = 1; use Config; @names = split " ", $Config{sig_name};
      for my $n (${ENDING_SIGNALS.join()}) { $SIG{$names[$n]} = sub { syswrite STDOUT, "$n\\n" } }
      $SIG{URG} = sub { exit 7 }; print "$$\\n"; sleep 1 while 1'`
    const { id, pid, read, ended } = await startReceiver(t, code)
    const got = () => read('stdout').split('\n').slice(1, -1).map(Number)
    for (const signal of ENDING_SIGNALS) {
      process.kill(id, signal)
      await until(() => got().includes(signal))
    }
    // The wrapper forwards signals in their order, so a repeated one would arrive before this one. If the wrapper
    // has not yet handled the last signal for the group, bash loses this one, so it is sent again.
    await until(() => read('exit-code') !== '' || !process.kill(pid, 'SIGURG'))
    t.equal((await ended)[2], '7\n')
    t.strictSame(got(), ENDING_SIGNALS)
  })

  t.test(`a job has the exit code of a signal for the ${receiver} that ends it`, async (t) => {
    t.jobs = 4
    // The first real-time signal stands for all of them.
    for (const signal of ENDING_SIGNALS.filter((number) => number <= 34)) {
      t.test(`signal ${signal}`, async (t) => {
        // Not sleep, because that of uutils survives its first SIGBUS or SIGSEGV.
        const program = `$SIG{FPE} = "DEFAULT"; $| = 1; print "$$\\n"; sleep 1000`
        const { id, ended } = await startReceiver(t, `ulimit -c 0; exec perl -e '${program}'`)
        process.kill(id, signal)
        t.strictSame((await ended).slice(1), ['', `${128 + signal}\n`])
      })
    }
  })
}

t.test('a burst of signals for the group reaches the program once', async (t) => {
  const code = `for n in ${ENDING_SIGNALS.join(' ')}; do trap "echo $n" $n; kill -n $n 0; done; sleep 1`
  t.jobs = 8
  // Whether the wrapper gets several of them at the same moment is a matter of chance.
  for (let round = 1; round <= 16; round++) {
    t.test(`round ${round}`, async (t) => {
      t.strictSame(await startScript(t, code).ended, [`${ENDING_SIGNALS.join('\n')}\n`, '', '0\n'])
    })
  }
})

t.test('a signal during the login ends a job without success', async (t) => {
  const profile = 'echo up; until [ -e ~/go ]; do sleep 0.05; done'
  const { pid, read, ended } = startScript(t, 'echo ran', { profile })
  await until(() => read('stderr') !== '')
  process.kill(pid, 'SIGUSR1')
  writeFileSync(join(t.testdirName, 'go'), '')
  t.strictSame(await ended, ['', 'up\n', '138\n'])
})

t.test('a job continues on a full disk', async (t) => {
  const { ended } = startScript(t, 'head -c 1000000 /dev/zero && echo on >&2', { to: '/dev/full' })
  t.strictSame(await ended, ['', 'on\n', '0\n'])
})

t.test('no text of a job begins a line that a batch system reads as an option', async (t) => {
  t.notMatch(quoteForBatch('a\n#$ -q other\n#SBATCH --uid=0'), /^#/m)
})

t.test('a measured job writes its processor time and memory to its folder', async (t) => {
  const code = 'until read -r _ ticks _ <job/usage && ((ticks > 0)); do :; done 2>/dev/null'
  const { read, ended } = startScript(t, code, { isMeasured: true })
  t.strictSame(await ended, ['', '', '0\n'])
  t.match(read('usage'), /^\d+\.\d+ [1-9]\d* [1-9]\d{6,} [1-9]\d{6,}\n$/)
})

t.test('a job notes SIGTERM for all its processes, but not its own `kill 0`', async (t) => {
  const causes = (home: string) =>
    readdirSync(join(home, 'job')).filter((name) => name.startsWith('cause'))
  await t.test('its own', async (t) => {
    await startScript(t, `trap 'exit 0' TERM; kill 0; sleep 1000`).ended
    t.strictSame(causes(t.testdirName), [])
  })
  t.jobs = 4
  // A shutdown signals one process after the other. Bash loses the end of a child if its own signal follows closely.
  for (let microseconds = 0; microseconds < 600; microseconds += 50) {
    t.test(`that of a shutdown, ${microseconds} µs after that of the witness`, async (t) => {
      const { pid, read, ended } = startScript(
        t,
        `trap 'exit 0' TERM; (echo up; exec sleep 1000) & wait`,
      )
      const witness = () => Number(spawnSync('pgrep', ['--session', String(pid), 'tail']).stdout)
      await until(() => read('stdout') !== '' && witness() > 0)
      process.kill(witness(), 'SIGTERM')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, microseconds / 1000)
      process.kill(-pid, 'SIGTERM')
      t.teardown(() => void spawnSync('pkill', ['-KILL', '--session', String(pid)]))
      await until(() => read('exit-code') !== '')
      t.equal((await ended)[2], '0\n')
      t.strictSame(causes(t.testdirName), ['cause-.signal'])
    })
  }
})

t.test('a job removes the file of its variables before its program runs', async (t) => {
  const { ended } = startScript(t, 'echo "$SUBMITTED" job/submission*')
  t.equal((await ended)[0], 'job job/submission*\n')
})

t.test('a full home is named, and not the errors that follow from it', async (t) => {
  const stderr = 'mkdir: a: Disk quota exceeded\nmkdir: a/b: No such file or directory'
  t.match(
    unwritableFolder({ folder: '/h/a', home: '/h' }, stderr).message,
    /^Your home directory \/h is full/,
  )
})
