import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { Ides } from '../../../src/ides/ides.ts'
import type { LanguageVersion } from '../../../src/environments/language-version.ts'
import { checkRequest } from '../../../src/jobs/requests/check-request.ts'
import { CommandResolver } from '../../../src/jobs/command/command-resolver.ts'
import { jobCommand, type JobContext } from '../../../src/jobs/command/job-command.ts'
import type { JobKind, JobRequest } from '../../../src/jobs/workbench-job.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { needs } from '../../fixtures/needs.ts'
import { silent } from '../../fixtures/silent-log.ts'
import { strictly } from '../../fixtures/strictly.ts'

const ODD = [
  'two words',
  '-e',
  '--args',
  '-g',
  `'; exit 9; '`,
  '$(exit 9)',
  '`exit 9`',
  '*',
  '',
  'ü',
]
const nightly = { exe: '/bin/echo', args: ['a b'], arguments: true }
const context: JobContext = {
  home: '/home/ada',
  versions: {},
  commands: { nightly, fixed: { ...nightly, arguments: false } },
}

function request(changes: Partial<JobRequest> = {}): JobRequest & { id: string; user: string } {
  return {
    id: 'job1',
    user: 'ada',
    name: 'n',
    kind: 'shell',
    script: null,
    command: null,
    args: [],
    environment: {},
    workingDirectory: null,
    python: null,
    r: null,
    cluster: null,
    options: null,
    profile: null,
    webhook: null,
    ...changes,
  }
}

function version(language: 'python' | 'r', program: string): LanguageVersion {
  const place = { source: 'opt', name: 'x', prefix: '/x', kernel: true } as const
  return { id: program, language, version: '1.0', label: `${language} 1.0`, program, ...place }
}

/** Creates a folder that contains the folder of a job. The path is short, because kernel sockets need short paths. */
function place(t: Test): string {
  const directory = mkdtempSync('/tmp/job-')
  t.teardown(() => rmSync(directory, { recursive: true }))
  mkdirSync(join(directory, 'own'))
  return directory
}

/** Writes a file and runs it with the command of a job. */
async function run(
  t: Test,
  kind: JobKind,
  file: { name: string; text?: string },
  more: {
    args?: string[]
    versions?: JobContext['versions']
    environment?: object
  } = {},
) {
  const directory = place(t)
  const script = join(directory, file.name)
  if (file.text !== undefined) writeFileSync(script, file.text)
  const commands = new CommandResolver({
    texts: { get: async () => undefined },
    homeOf: async () => '/home/ada',
    versions: { choose: async () => more.versions ?? {} },
    ides: new Ides({ directory: join(TEST_CACHE, 'ides'), path: '', log: silent }),
    commands: () => context.commands,
  })
  const command = await commands.of(request({ kind, script, args: more.args ?? [] }))
  const { stdout, stderr, status } = spawnSync(command.exe, command.args, {
    cwd: command.workingDirectory,
    encoding: 'utf8',
    input: command.stdin,
    env: {
      PATH: '/usr/bin:/bin',
      HOME: directory,
      LANG: 'C.UTF-8',
      ATELIER_DIRECTORY: join(directory, 'own'),
      ...command.environment,
      ...more.environment,
    },
  })
  return { directory, stdout, stderr, status }
}

t.test(
  'a file runs in its own folder, a command in the home directory, both with the job ID',
  (t) => {
    const file = jobCommand(
      request({
        script: '/d/a.sh',
        args: ['x y'],
        environment: { A: '1', ATELIER_WORKBENCH_JOB_ID: 'no' },
      }),
      context,
    )
    t.match(file, { exe: '/bin/sh', workingDirectory: '/d' })
    t.strictSame(file.args.slice(-2), ['/d/a.sh', 'x y'])
    t.strictSame(file.environment, { A: '1', ATELIER_WORKBENCH_JOB_ID: 'job1' })
    const chosen = jobCommand(request({ script: '/d/a.sh', workingDirectory: '/w' }), context)
    t.equal(chosen.workingDirectory, '/w')
    t.strictSame(
      jobCommand(request({ kind: 'command', command: 'nightly', args: ['c d'] }), context),
      {
        exe: '/bin/echo',
        args: ['a b', 'c d'],
        environment: { ATELIER_WORKBENCH_JOB_ID: 'job1' },
        workingDirectory: '/home/ada',
      },
    )
    t.end()
  },
)

t.test('rejects invalid requests before a job starts', (t) => {
  const cases: [changes: Partial<JobRequest>, code: string][] = [
    [{ kind: 'command', command: 'other' }, 'COMMAND_UNKNOWN'],
    [{ kind: 'command', command: 'toString' }, 'COMMAND_UNKNOWN'],
    [{ kind: 'command', command: 'fixed', args: ['more'] }, 'BAD_REQUEST'],
    [{ kind: 'command', command: 'nightly', script: '/a' }, 'BAD_REQUEST'],
    [{ kind: 'shell' }, 'BAD_REQUEST'],
    [{ script: '/a', command: 'nightly' }, 'BAD_REQUEST'],
    [{ script: 'a.sh' }, 'BAD_REQUEST'],
    [{ script: '/a', workingDirectory: 'w' }, 'BAD_REQUEST'],
    [{ script: '/a\0b' }, 'BAD_REQUEST'],
    [{ script: '/a', args: ['\0'] }, 'BAD_REQUEST'],
    [{ script: '/a', environment: { 'A-B': '' } }, 'BAD_REQUEST'],
    [{ script: '/a', environment: { ATELIER_TOKEN: '' } }, 'BAD_REQUEST'],
    [{ kind: 'notebook', script: '/a', args: ['x'] }, 'BAD_REQUEST'],
  ]
  for (const [changes, code] of cases) {
    t.throws(
      () => checkRequest(request(changes), context.commands),
      { code },
      JSON.stringify(changes),
    )
  }
  checkRequest(request({ script: '/a', args: ODD, environment: { A_1: '$x' } }), context.commands)
  checkRequest(request({ kind: 'command', command: 'nightly', args: ['x'] }), context.commands)
  const notebook = request({ kind: 'notebook', script: '/a.ipynb' })
  t.throws(() => jobCommand(notebook, context), { code: 'IDE_MISSING', message: /needs Jupyter/ })
  t.end()
})

t.test(
  'passes arguments unchanged and returns the exit code of the file',
  needs('r'),
  async (t) => {
    const lines = ODD.join('\n')
    const shell = await run(
      t,
      'shell',
      { name: `it's a "$x".sh`, text: 'printf "%s\\n" "$@"; exit 7' },
      { args: ODD },
    )
    t.strictSame([shell.stdout, shell.stderr, shell.status], [`${lines}\n`, '', 7])
    const text = 'import os, sys\nprint("\\n".join(sys.argv[1:]))\nos._exit(7)'
    const python = await run(t, 'python', { name: '-a b.py', text }, { args: ODD })
    t.strictSame([python.stdout, python.status], [`${lines}\n`, 7], 'the output is not buffered')
    const r = await run(
      t,
      'r',
      { name: 'a b.R', text: 'writeLines(commandArgs(TRUE)); quit(status = 7)' },
      { args: ODD },
    )
    t.strictSame([r.stdout, r.status], [`${lines}\n`, 7])
  },
)

t.test('runs a shell file with the interpreter in its first line, or with bash', async (t) => {
  const shellOf = (text: string) => run(t, 'shell', { name: 'a', text })
  const bash = await shellOf('echo "${BASH_VERSION:+bash}"')
  t.equal(bash.stdout, 'bash\n')
  t.equal((await shellOf('#!/bin/sh\necho "${BASH_VERSION:-none}"')).stdout, 'none\n')
  t.equal((await shellOf('#! /usr/bin/env  python3 \nprint(1 + 1)')).stdout, '2\n')
  t.equal((await shellOf('#!/bin/sh -e\nfalse\necho no')).status, 1)
  const missing = await shellOf('#!/no/where -x\n')
  t.match(missing.stderr, /^atelier: The first line of \S+ names \/no\/where, which is not on/)
  t.equal(missing.status, 127)
})

t.test('runs files that were saved on Windows', needs('r'), async (t) => {
  const mark = '\uFEFF'
  const lines = ['#!/bin/bash', 'set -e', 'folder=out', 'if [ "$folder" = out ]; then']
  const text = [
    ...lines,
    '  echo "saved to $folder for $1"',
    'fi',
    'echo "$0"',
    'false',
    'echo no',
    '',
  ]
  for (const [what, file] of [
    ['line ends', text.join('\r\n')],
    ['a byte-order mark', mark + text.join('\n')],
    ['both, without an interpreter', mark + text.slice(1).join('\r\n')],
    ['both, with an argument', mark + text.join('\r\n').replace('bash', 'bash -e')],
    ['both, with env', mark + text.join('\r\n').replace('/bin/bash', '/usr/bin/env bash')],
  ] as const) {
    const ran = await run(t, 'shell', { name: 'a b.sh', text: file }, { args: ['x y'] })
    const wanted = `saved to out for x y\n${ran.directory}/a b.sh\n`
    t.strictSame([ran.stdout, ran.stderr, ran.status], [wanted, '', 1], what)
  }
  const python = `${mark}#!/usr/bin/env python3\r\nif True:\r\n    print("ü")\r\n`
  for (const kind of ['shell', 'python'] as const) {
    t.equal((await run(t, kind, { name: 'a.py', text: python })).stdout, 'ü\n', kind)
  }
  t.equal((await run(t, 'r', { name: 'a.R', text: 'cat("a\\n")\r\n' })).stdout, 'a\n')
  const marked = await run(t, 'r', { name: 'a.R', text: `${mark}cat("a")` })
  t.match(marked, {
    status: 126,
    stderr: /^atelier: \S+ begins with a byte-order mark, .*: sed -i/,
  })
})

t.test('changes nothing in a shell script but the line ends of Windows', async (t) => {
  const quoted = 'echo "${BASH_SOURCE[0]}" > /dev/stderr'
  const text = `#!/bin/bash -eu
echo '${quoted}'
main() { echo "$LINENO \${BASH_SOURCE[0]##*/} $*"; }
if [[ "\${BASH_SOURCE[0]}" == "$0" ]]; then main "$@"; fi
echo 'echo "\${BASH_SOURCE[0]}"' >other.sh; bash other.sh; . ./other.sh
exit 3
`
  for (const file of [text, text.replaceAll('\n', '\r\n')]) {
    const ran = await run(t, 'shell', { name: 'a.sh', text: file }, { args: ['x  y'] })
    const wanted = `${quoted}\n3 a.sh x  y\nother.sh\n./other.sh\n`
    t.strictSame([ran.stdout, ran.stderr, ran.status], [wanted, '', 3])
  }
})

t.test("keeps the user's variables whose names the job's script also uses", async (t) => {
  const environment = { home: 'a b', program: "it's\nname=*", environment: '', at: '$x', line: '1' }
  const names = JSON.stringify([...Object.keys(environment), 'name'])
  const code = `import json, os; print(json.dumps([os.environ.get(name) for name in ${names}]))`
  for (const kind of ['shell', 'python'] as const) {
    const file = { name: 'a', text: `#!/usr/bin/env python3\n${code}` }
    const { stdout } = await run(t, kind, file, { environment })
    t.strictSame(JSON.parse(stdout), [...Object.values(environment), null], kind)
  }
})

t.test('explains which file or program is missing', async (t) => {
  const missing = await run(t, 'python', { name: 'missing.py' })
  t.match(missing, { status: 127, stderr: /^atelier: There is no file \S+missing\.py on this/ })
  const folder = await run(t, 'r', { name: 'own' })
  t.match(folder, { status: 126, stderr: /own is a folder, not a file/ })
  const bare = { environment: { PATH: '/nowhere' } }
  const python = await run(t, 'python', { name: 'a.py', text: '' }, bare)
  t.match(python, { status: 127, stderr: /^atelier: There is no Python on this server: python3/m })
  const gone = { versions: { r: version('r', "/it's/gone/bin/R") } }
  const r = await run(t, 'r', { name: 'a.R', text: '' }, gone)
  t.match(r, { status: 127, stderr: /r 1\.0 is not on this server: there is no \/it's\/gone/ })
})

t.test('the chosen Python runs the file and the Python commands in it', async (t) => {
  const home = place(t)
  const program = join(home, 'mine')
  writeFileSync(program, '#!/bin/sh\necho "mine $*"\n', { mode: 0o755 })
  const chosen = { versions: { python: version('python', program) } }
  const direct = await run(t, 'python', { name: 'a.py', text: '' }, chosen)
  t.match(direct.stdout, /^mine -u \S+a\.py\n$/)
  const inside = await run(t, 'shell', { name: 'a.sh', text: 'python3 x' }, chosen)
  t.equal(inside.stdout, 'mine x\n')
  const elsewhere = { ...chosen, environment: { ATELIER_DIRECTORY: '' } }
  t.match((await run(t, 'python', { name: 'a.py', text: '' }, elsewhere)).stdout, /^mine -u/)
})

function notebook(sources: readonly string[], kernel?: { name: string; language: string }) {
  const cells = sources.map((source, index) => ({
    cell_type: 'code',
    id: `c${index}`,
    metadata: {},
    execution_count: null,
    outputs: [],
    source,
  }))
  const metadata = kernel ? { kernelspec: { ...kernel, display_name: 'K' } } : {}
  return JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata, cells })
}

/** Returns the outputs of each cell in the executed notebook. */
function executed(directory: string): { output_type: string }[][] {
  const text = readFileSync(join(directory, 'a b.job1.ipynb'), 'utf8')
  const { cells } = JSON.parse(text) as { cells: { outputs: { output_type: string }[] }[] }
  return cells.map(({ outputs }) => outputs)
}

t.test('executes a notebook until a cell fails, and stores the outputs so far', async (t) => {
  const text = notebook([
    'import os, sys\nprint(os.getcwd())\nprint("oops", file=sys.stderr)',
    '6 * 7',
    'sorted(name for name in os.environ if name.startswith("ATELIER_"))',
    '1 / 0',
    'print("never")',
  ])
  const ran = await run(t, 'notebook', { name: 'a b.ipynb', text })
  const names =
    "['ATELIER_COMMANDS',\n 'ATELIER_DIRECTORY',\n 'ATELIER_RESULT',\n 'ATELIER_WORKBENCH_JOB_ID']"
  t.equal(ran.stdout, `${ran.directory}\n42\n${names}\n`)
  t.match(ran.stderr, /^oops$/m)
  t.match(ran.stderr, /ZeroDivisionError[^]*atelier: Cell 4 failed/)
  t.equal(ran.status, 1)
  t.match(
    executed(ran.directory),
    strictly([
      [{ output_type: 'stream' }, { output_type: 'stream' }],
      [{ output_type: 'execute_result' }],
      [{ output_type: 'execute_result' }],
      [{ output_type: 'error' }],
      [],
    ]),
  )
})

t.test('executes a notebook with a byte-order mark', async (t) => {
  const text = `\uFEFF${notebook(["stadt = 'Zürich'\nprint(stadt, 3.5)"])}`
  const ran = await run(t, 'notebook', { name: 'a b.ipynb', text })
  t.match(ran, { stdout: 'Zürich 3.5\n', status: 0 })
})

t.test('runs an R notebook with the chosen R, or the default one', needs('r'), async (t) => {
  const ir = { name: 'ir', language: 'R' }
  const text = notebook(['cat("in R\\n")', 'stop("no")'], ir)
  const usual = await run(t, 'notebook', { name: 'a b.ipynb', text })
  t.match(usual, { stdout: 'in R\n', status: 1, stderr: /Cell 2 failed/ })
  const folder = place(t)
  const program = join(folder, 'R')
  writeFileSync(program, '#!/bin/sh\nCHOSEN=yes exec /usr/bin/R "$@"\n', { mode: 0o755 })
  const versions = { r: version('r', program) }
  const again = notebook(['cat(Sys.getenv("CHOSEN"))'], ir)
  const chosen = await run(t, 'notebook', { name: 'a b.ipynb', text: again }, { versions })
  t.match(chosen, { stdout: 'yes', status: 0 })
})

t.test('explains why a notebook cannot run', async (t) => {
  const julia = notebook(['1'], { name: 'julia-1', language: 'julia' })
  const none = await run(t, 'notebook', { name: 'a.ipynb', text: julia })
  t.match(none, {
    status: 126,
    stderr: /atelier: The notebook requires the kernel julia-1\. Available kernels: /,
  })
  const broken = await run(t, 'notebook', { name: 'b.ipynb', text: '{' })
  t.match(broken, { status: 1, stderr: /atelier: \S+b\.ipynb is not a valid notebook/ })
})
