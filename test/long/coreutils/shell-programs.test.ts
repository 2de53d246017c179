import { execa } from 'execa'
import t from 'tap'

/** The tests below test/ that run Atelier's shell programs. */
const TESTS = {
  'the start and the output of jobs': [
    'launcher/plugins/kit/batch-script.test.ts',
    'launcher/plugins/kit/relay-signals.test.ts',
    'launcher/plugins/local/jobs.test.ts',
    'launcher/plugins/local/limits.test.ts',
    'launcher/plugins/local/output-drain.test.ts',
  ],
  'scripts and notebooks as jobs': [
    'jobs/command/job-command.test.ts',
    'jobs/like-by-hand.test.ts',
  ],
  'environments of Python and R': ['environments', 'ides/lasting-commands.test.ts'],
  'the start of IDEs': ['ides/runtime.test.ts', 'ides/scripts.test.ts', 'ides/real-ides.test.ts'],
  'accounts and logins': [
    'launcher/service/account-homes.test.ts',
    'long/coreutils/timeout.test.ts',
    'long/sign-in/login.test.ts',
  ],
  'homes, disks, projects and credentials': [
    'api/projects/projects.test.ts',
    'credentials/run-setup.test.ts',
    'files/disks',
    'monitoring/doctor/user-faults.test.ts',
  ],
}

const WITH_UUTILS = 'test/long/coreutils/with-uutils.sh'

t.test('the tools are those of uutils', async (t) => {
  const { stdout } = await execa('bash', [WITH_UUTILS, 'mkdir', '--version'])
  t.equal(stdout, 'mkdir (uutils coreutils) 0.8.0')
})

for (const [subject, paths] of Object.entries(TESTS)) {
  t.test(`uutils passes the tests of ${subject}`, async (t) => {
    const runner = [process.execPath, 'test/run.js', ...paths.map((path) => `test/${path}`)]
    const options = { env: { ATELIER_TEST_PROCESSES: '2' }, all: true, reject: false } as const
    const { exitCode, all } = await execa('bash', [WITH_UUTILS, ...runner], options)
    t.equal(exitCode, 0, 'they pass', { output: all })
  })
}
