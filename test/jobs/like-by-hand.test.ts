import { rmSync } from 'node:fs'
import t, { type Test } from 'tap'
import { type Files, twinProject } from '../fixtures/jobs/twin-project.ts'
import { needs } from '../fixtures/needs.ts'

const ARGS = ['a b', '--flag']
const CHANGED =
  /^atelier: .* has changed since the submission\. This job runs the submitted text\.\n?/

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
    t.strictSame({ ...job, stderr: job.stderr.replace(CHANGED, '') }, plain, what)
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
    'commandArgs(); commandArgs(TRUE); ls(all.names = TRUE); sys.nframe(); getOption("mine")\nwriteLines(getwd(), "out")\nf <- function() stop("no data")\nf()\n'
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

t.test('a job without a copy says that its file has changed', async (t) => {
  const project = twinProject(t, { 'a.sh': '#'.repeat(600_000) })
  const start = await project.submit('a.sh', { createdAt: new Date(Date.now() - 5000) })
  project.write({ 'a.sh': 'echo new' })
  t.match(await start(), { stdout: /^new$/, stderr: /This job runs the changed file/ })
})

t.test('a cluster with an older file of its own runs that file', async (t) => {
  const project = twinProject(t, { 'a.sh': 'echo of the node' })
  const start = await project.submit('a.sh', {
    cluster: 'pods',
    createdAt: new Date(Date.now() + 3_600_000),
  })
  project.write({ 'a.sh': 'echo of the cluster' })
  t.match(await start(), { stdout: /^of the cluster$/, stderr: /runs the file of the cluster/ })
})

t.test('an R job below its project says which startup files it reads', needs('r'), async (t) => {
  const project = twinProject(t, {
    'study.Rproj': '',
    '.Rprofile': 'source("options.R")\n',
    '.Renviron': 'DATA=2\n',
    'options.R': 'options(mine = 1)\n',
    'scripts/a.R': 'cat(getOption("mine", 0), Sys.getenv("DATA", "0"), basename(getwd()))\n',
  })
  t.match(await project.asJob('scripts/a.R'), {
    stdout: /^0 0 scripts$/,
    stderr: /starts R in .*scripts, without the \.Rprofile .* working directory .*my study\.$/,
  })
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
