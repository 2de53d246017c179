import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import t, { type Test } from 'tap'
import { Ides } from '../../../src/ides/ides.ts'
import { jobCommand } from '../../../src/jobs/command/job-command.ts'
import { jobFiles } from '../../../src/jobs/command/job-input.ts'
import { jobRequest } from '../../../src/jobs/requests/job-request.ts'
import { TEXT_BYTES } from '../../../src/jobs/requests/submitted-text.ts'
import { JOB_KINDS, type JobKind } from '../../../src/jobs/workbench-job.ts'
import { withoutComments } from '../../../src/system/without-comments.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { silent } from '../../fixtures/silent-log.ts'

const jupyter = await new Ides({ directory: `${TEST_CACHE}/ides`, path: '', log: silent }).jupyter(
  null,
)
const commands = { nightly: { exe: '/bin/echo', args: ['done'], arguments: false } }

function commandOf(kind: JobKind, home: string, text: string) {
  const what = kind === 'command' ? { command: 'nightly' } : { script: `${home}/file`, kind }
  const job = { ...jobRequest({ ...what, notify: { files: ['*.csv'] } }), id: 'job1' }
  return jobCommand(job, { home, versions: {}, commands, jupyter, text: Buffer.from(text) })
}

/** Runs a job as a plugin does that gives it no folder, and returns what remains in TMPDIR too. */
function run(t: Test, kind: JobKind, text: string, { cut = Infinity, variables = {} } = {}) {
  const home = t.testdir()
  mkdirSync(`${home}/tmp`)
  writeFileSync(`${home}/file`, text)
  const { exe, args, stdin = '', environment } = commandOf(kind, home, text)
  const env = {
    ...environment,
    HOME: home,
    PATH: '/usr/bin:/bin',
    TMPDIR: `${home}/tmp`,
    ...variables,
  }
  const options = { cwd: home, env, input: stdin.slice(0, cut), encoding: 'utf8' } as const
  const { status, stdout, stderr } = spawnSync(exe, args, options)
  return { status, stdout, stderr, left: readdirSync(`${home}/tmp`) }
}

for (const kind of JOB_KINDS) {
  t.test(`a ${kind} job has short arguments, all its values, and fits into a Secret`, async (t) => {
    const { args, stdin = '' } = commandOf(kind, '/home/ada', 'x'.repeat(TEXT_BYTES))
    t.ok(args.join(' ').length < 200)
    // The rest of 1 MiB is for the job's variables.
    t.ok(Buffer.byteLength(stdin) < 850 * 1024, `${Buffer.byteLength(stdin)} bytes`)
    const programs = Object.values(jobFiles(`jobs/scripts/${kind}-job.sh`)).map(withoutComments)
    const used = new Set(programs.join('').match(/GIVEN_\w+/g))
    t.strictSame(
      [...used].filter((name) => !stdin.includes(`${name}=`)),
      [],
    )
  })
}

for (const [kind, text] of [
  ['shell', 'echo "done$ATELIER_RUNTIME"'],
  ['python', 'print("done")'],
  ['notebook', parameterNotebook('', 'print("done")')],
  ['command', ''],
] as const) {
  t.test(`a ${kind} job leaves none of its files behind`, async (t) => {
    const { status, stdout, left } = run(t, kind, text)
    t.strictSame({ status, stdout, left }, { status: 0, stdout: 'done\n', left: [] })
  })
}

for (const kind of ['shell', 'report'] as const) {
  t.test(`a ${kind} job that cannot start leaves none of its files behind`, async (t) => {
    const { status, left } = run(t, kind, '#!/no/where\n#SBATCH --array=1-2\n')
    t.strictSame({ status, left }, { status: 126, left: [] })
  })
}

t.test('a job runs if its own folder takes no files', async (t) => {
  const variables = { ATELIER_DIRECTORY: '/proc', PATH: '/usr/bin' }
  t.match(run(t, 'command', '', { variables }), { status: 0, stdout: 'done\n' })
})

t.test('a job fails if its input is lost', async (t) => {
  t.match(run(t, 'shell', 'echo ran', { cut: 0 }), { status: 126, stderr: /no standard input/ })
})

t.test('a job fails if its input is cut off', async (t) => {
  const { status, stdout } = run(t, 'shell', 'echo ran', { cut: -2 })
  t.strictSame({ status, stdout }, { status: 2, stdout: '' })
})
