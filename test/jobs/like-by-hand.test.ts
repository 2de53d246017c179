import { rmSync, symlinkSync } from 'node:fs'
import t, { type Test } from 'tap'
import { type Files, twinProject } from '../fixtures/jobs/twin-project.ts'
import { needs } from '../fixtures/needs.ts'

const ARGS = ['a b', '--flag']
const CHANGED =
  /^atelier: .* has changed since the submission\. This job runs the submitted text as .*\n?/

/** Gives a job's hidden copy the name of its file. */
const renamed = (text: string) =>
  text.replace(CHANGED, '').replaceAll(/\/\.(\w+)\.job\d-\w+/g, '/$1')

/** Compares the plain tool with jobs of the first file: unchanged, edited while the job waits, and removed. */
async function compare(t: Test, tool: readonly string[], files: Files, environment = {}) {
  const [name = ''] = Object.keys(files)
  const project = twinProject(t, files)
  const plain = await project.byHand([...tool, project.path(name), ...ARGS], '.', environment)
  const created = project.list()
  const changes = {
    unchanged: () => {},
    edited: () => project.write({ [name]: 'edited\n' }),
    removed: () => rmSync(project.path(name)),
  }
  for (const [what, change] of Object.entries(changes)) {
    project.reset()
    const start = await project.submit(name, {
      args: ARGS,
      environment,
      workingDirectory: project.path('.'),
    })
    change()
    const job = await start()
    t.equal(CHANGED.test(job.stderr), what !== 'unchanged', `${what}: the notice`)
    t.strictSame({ ...job, stdout: renamed(job.stdout), stderr: renamed(job.stderr) }, plain, what)
    t.strictSame(project.copies(), [])
    if (what !== 'removed') t.strictSame(project.list(), created, `${what}: the files`)
  }
  return plain
}

t.test('a bash job does what bash does', async (t) => {
  const script = `#!/usr/bin/env bash
where() { echo "\${BASH_SOURCE[*]} \${FUNCNAME[*]} $LINENO"; no-such-command; }
where; echo "$0 $# $* $- $PWD [$(cat)]" | tee result
(return 0 2>/dev/null) || echo "not sourced"
. "$(dirname "$0")/neighbour.sh"
env | grep -E '^(BASH_|ATELIER_(FILE|PRELUDE|BASH|INPUT))'
set -ux
echo "$unset"
`
  const plain = await compare(t, [], {
    'bin/a.sh': script,
    'bin/neighbour.sh': 'echo "${BASH_SOURCE[*]}"',
  })
  t.match(plain, { exitCode: 1, stderr: /a\.sh: line 8: unset: unbound/ })
})

t.test('bash reads its startup files as by hand', async (t) => {
  const files = {
    'a.sh': '#!/bin/bash -el\nof_login; echo "$of_env $BASH_ENV $-"\n',
    '../.bash_profile': 'false; place=${BASH_SOURCE[0]}; of_login() { echo "$place"; }',
    'env.sh': 'of_env=${BASH_SOURCE[0]}',
  }
  const plain = await compare(t, [], files, { BASH_ENV: './env.sh' })
  t.match(plain.stdout, /\.bash_profile\n\.\/env\.sh/)
})

t.test('an sh job does what sh does', async (t) => {
  const plain = await compare(t, [], { 'a.sh': '#!/bin/sh -\necho "$0 $*"; exit 3' })
  t.equal(plain.exitCode, 3)
})

t.test('a Python job does what python does', async (t) => {
  const script = `"""About."""
import inspect, os, pickle, sys
import neighbour
class Model: pass
def fail():
    raise ValueError("no data")
print(__file__, __name__, __doc__, sys.argv, sys.path[0], os.getcwd(), neighbour.value, repr(sys.stdin.read()))
print([name for name in dir() if name[0] != "_"], inspect.getsource(fail))
pickle.dump(Model(), open("model", "wb"))
fail()
`
  const files = { 'src/a.py': script, 'src/neighbour.py': 'value = 1', 'traceback.py': 'exit(9)' }
  const plain = await compare(t, ['python3'], files)
  t.match(plain.stderr, /a\.py", line 6, in fail\n +raise ValueError/)
})

t.test('an R job does what Rscript does', needs('r'), async (t) => {
  const script =
    'writeLines(commandArgs()); commandArgs(TRUE); ls(all.names = TRUE); sys.nframe(); getOption("mine")\nwriteLines(getwd(), "out")\nf <- function() stop("no data")\nf()\n'
  const plain = await compare(t, ['Rscript'], {
    'R/a.R': script,
    '.Rprofile': 'options(mine = 7)\n',
  })
  t.match(plain, { exitCode: 1, stdout: /\[1\] 7$/ })
})

t.test('a running job ignores edits of its file', needs('r'), async (t) => {
  const gap = '# More than one read.\n'.repeat(1000)
  const files = {
    'a.sh': `/bin/echo >"$0"\n${gap}echo whole\n`,
    'b.sh': `#!/bin/sh\n/bin/echo >"$0"\n${gap}echo whole\n`,
    'large.sh': `/bin/echo >"$0"\n${gap.repeat(30)}echo whole\n`,
    'a.R': `writeLines("", "a.R")\n${gap}cat("whole")\n`,
  }
  const project = twinProject(t, files)
  for (const name of Object.keys(files)) t.equal((await project.asJob(name)).stdout, 'whole', name)
})

const withPool = (method: string) => `import multiprocessing
RATE = 2
def cost(x): return x * RATE
if __name__ == "__main__":
    with multiprocessing.get_context("${method}").Pool(1) as pool: print(pool.apply(cost, [10]))
`
/** Scripts whose workers read the file again, with their plain tools. Each prints ten times its rate. */
const WITH_WORKERS = {
  'spawn.py': ['python3', withPool('spawn')],
  'forkserver.py': ['python3', withPool('forkserver')],
  'bash.sh': ['bash', 'if [ $# = 0 ]; then bash "$0" 10; else echo $(($1 * (RATE = 2))); fi\n'],
  'dash.sh': ['sh', '#!/bin/sh\nif [ $# = 0 ]; then "$0" 10; else echo $(($1 * (RATE = 2))); fi\n'],
  'a.R': [
    'Rscript',
    `RATE = 2
own <- gsub("~+~", " ", sub("--file=", "", grep("^--file=", commandArgs(), value = TRUE)), fixed = TRUE)
if (sys.nframe() == 0) source(own) else cat(10 * RATE)
`,
  ],
} as const

for (const [name, [tool, script]] of Object.entries(WITH_WORKERS)) {
  t.test(`the workers of three jobs at once read the submitted ${name}`, needs('r'), async (t) => {
    const project = twinProject(t, { [name]: script })
    const plain = await project.byHand([tool, project.path(name)])
    t.equal(plain.stdout, '20')
    const start = await project.submitThree(name)
    t.strictSame(await project.readOnly(start), [plain, plain, plain], 'in a read-only folder')
    project.write({ [name]: script.replace('RATE = 2', 'RATE = 30') })
    for (const job of await start()) t.strictSame({ ...job, stderr: renamed(job.stderr) }, plain)
    t.strictSame(project.copies(), [])
    for (const job of await project.readOnly(start)) {
      t.match(job, {
        exitCode: 126,
        stdout: /^$/,
        stderr: /cannot write a copy .*: Permission denied/,
      })
    }
  })
}

t.test('the copy of a linked script imports the neighbours of its target', async (t) => {
  const script = 'import os, neighbour\nprint(os.path.dirname(__file__), neighbour.value)'
  const project = twinProject(t, { 'src/a.py': script, 'src/neighbour.py': 'value = 1' })
  symlinkSync('src/a.py', project.path('a.py'))
  const { stdout } = await project.byHand(['python3', project.path('a.py')])
  const start = await project.submit('a.py')
  project.write({ 'src/a.py': '' })
  t.equal((await start()).stdout, stdout)
  t.strictSame(project.copies(), [])
})

t.test('a job without a stored text fails if its file or a link to it has changed', async (t) => {
  const large = `${'#'.repeat(600_000)}\necho`
  const project = twinProject(t, { 'v1/a.sh': `${large} v1`, 'v2/a.sh': `${large} v2` })
  symlinkSync('v1', project.path('current'))
  const createdAt = new Date()
  const linked = await project.submit('current/a.sh', { createdAt })
  const direct = await project.submit('v1/a.sh', { createdAt })
  const scheduled = await project.submit('v1/a.sh', { createdAt, schedule: 's' })
  t.strictSame(await linked(), { stdout: 'v1', stderr: '', exitCode: 0 })
  await project.byHand(['ln', '-sfn', 'v2', 'current'])
  project.write({ 'v1/a.sh': 'echo new' })
  for (const start of [linked, direct])
    t.match(await start(), { exitCode: 126, stdout: /^$/, stderr: /has no copy/ })
  t.match(await scheduled(), {
    exitCode: 126,
    stderr: /has changed while this job of a schedule waited/,
  })
})

t.test('a cluster with an older file at that path runs the submitted text', async (t) => {
  const project = twinProject(t, { 'a.sh': 'echo submitted' })
  const start = await project.submit('a.sh', {
    cluster: 'pods',
    createdAt: new Date(Date.now() + 3_600_000),
  })
  project.write({ 'a.sh': 'echo older' })
  t.equal((await start()).stdout, 'submitted')
})

t.test('ATELIER_R_START names the folder of the startup files', needs('r'), async (t) => {
  const project = twinProject(t, {
    '.Rprofile': 'source("options.R")\n',
    '.Renviron': 'DATA=2\n',
    'options.R': 'options(mine = 1)\n',
    'scripts/a.R': 'cat(getOption("mine", 0), Sys.getenv("DATA", "0"), basename(getwd()))\n',
  })
  t.equal((await project.asJob('scripts/a.R')).stdout, '0 0 scripts')
  const environment = { ATELIER_R_START: project.path('.') }
  t.strictSame(await project.asJob('scripts/a.R', { environment }), {
    stdout: '1 2 scripts',
    stderr: '',
    exitCode: 0,
  })
})

t.test(
  "the site's repository is a default below the user's own settings",
  needs('r'),
  async (t) => {
    const files = { 'a.R': 'cat(getOption("repos")["CRAN"])\n' }
    const project = twinProject(t, files, { repositories: { r: 'file:///site/' } })
    t.equal((await project.asJob('a.R')).stdout, 'file:///site')
    project.write({ '../.Rprofile': 'options(repos = c(CRAN = "file:///mine"))\n' })
    t.equal((await project.asJob('a.R')).stdout, 'file:///mine')
  },
)
