// Runs the commands of docs/users/sweeps.md as they stand there.
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import t from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ScheduleJson } from '../../../src/api/jobs/schedule-json.ts'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import { TEST_CACHE } from '../../fixtures/cache.ts'
import { submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { parameterNotebook } from '../../fixtures/jobs/parameter-notebook.ts'
import { until, WAIT_LIMIT_MS } from '../../fixtures/until.ts'
import { startNotebookUser } from './notebook-user.ts'

const { user, home, write, shell } = await startNotebookUser(t)
const blockWith = (words: string) =>
  `${blocksOf(pageNamed('sweeps.md')).find(({ text }) => text.includes(words))?.text}`
const items = async <T>(path: string) =>
  (await user.request<{ items: T[] }>('GET', `/api/v1/${path}`)).body.items

/** Runs commands in a job, which has the command `atelier` like a terminal, and returns their output. */
async function run(...commands: string[]): Promise<string> {
  const name = randomUUID()
  await write(`${name}.sh`, ['set -e', `exec >${name}.log 2>&1`, ...commands].join('\n'))
  const { id } = await submit(user, { script: join(home, `${name}.sh`) })
  const { exitCode } = await untilJob(user, id, { state: 'Finished' }, 4 * WAIT_LIMIT_MS)
  const output = await shell(`cat ${name}.log`)
  if (exitCode !== 0) throw new Error(`exit code ${exitCode}: ${output}`)
  return output
}

t.test('a step collects a sweep of notebooks, once its failed job has been repeated', async (t) => {
  const code = [
    'import os',
    'assert (alpha, seed) != (0.5, 7) or os.path.exists("fixed")',
    'open(f"{alpha * seed:.1f}-{seed}.out", "w").close()',
  ]
  await write('fit.ipynb', parameterNotebook('alpha = 0.0\nseed = 0', code.join('\n')))
  await write('collect.py', 'import glob\nopen("count", "w").write(str(len(glob.glob("*.out"))))')
  await run(blockWith('--each alpha'))
  t.match(await run('atelier job wait fit || atelier job show fit'), /29 of 30 succeeded, 1 failed/)
  t.match(await shell('ls'), /^fit\.alpha=0\.1,seed=3\.\w+\.ipynb$/m)
  t.notMatch(await shell('ls'), /^count$/m)
  await run('touch fixed', blockWith('--failed'), 'atelier job wait collect.py')
  t.equal(await shell('cat count'), '30')
})

t.test('scripts get their values in arguments and variables', async (t) => {
  await write(
    'train.py',
    'import os, sys\nprint(os.getenv("SEED"), *sys.argv[1:], file=open("trained", "a"))',
  )
  await write('runs.csv', 'rate,data\n0.3,"a, b.csv"\n')
  await run(blockWith('SEED={seed}'), 'atelier job wait train.py', blockWith('--each-row'))
  const lines = await until(async () => {
    const trained = (await shell('sort trained')).split('\n')
    return trained.length === 11 && trained
  })
  t.strictSame(lines, [
    ...[1, 2, 3, 4, 5].flatMap((seed) => [`${seed} --rate=0.01`, `${seed} --rate=0.1`]),
    'None --rate=0.3 a, b.csv',
  ])
})

t.test('the second schedule of a pipeline runs after the retry of the first', async (t) => {
  await write('fetch.py', 'import os\nif not os.path.exists("tried"): os.mkdir("tried"); exit(1)')
  await write('weekly.ipynb', parameterNotebook('', 'open("reported", "w").close()'))
  // Unlike a terminal, a job may not create schedules with its own token.
  const { body } = await user.request<{ token: string }>('POST', '/api/v1/tokens', {
    name: 'pipeline',
    scopes: ['read', 'jobs'],
    expiresInDays: 1,
  })
  await run(`export ATELIER_TOKEN=${body.token}`, blockWith('schedule create'))
  const fetch = (await items<ScheduleJson>('schedules')).find(({ name }) => name === 'fetch.py')
  t.equal((await user.request('POST', `/api/v1/schedules/${fetch?.id}/run`)).status, 201)
  await until(async () => /^reported$/m.test(await shell('ls')))
  const attempts = await items<JobJson>('jobs?q=fetch.py')
  t.strictSame(
    attempts.map(({ attempt = 1, exitCode }) => [attempt, exitCode]),
    [
      [2, 0],
      [1, 1],
    ],
  )
})

t.test('Snakemake makes the same files with jobs as alone', async (t) => {
  const rules = `
rule total:
    input: expand("part{n}.txt", n=range(3))
    output: "total.txt"
    shell: "cat {input} >{output}"
rule part:
    output: "part{n}.txt"
    threads: 2
    shell: "echo {wildcards.n} with {threads} >{output}"
`
  for (const folder of ['alone', 'flow']) await write(`${folder}/Snakefile`, rules)
  await write('flow/workflow.sh', blockWith('--executor'))
  await run(
    `pip install -q --find-links ${TEST_CACHE}/snakemake snakemake snakemake-executor-plugin-cluster-generic`,
    '(cd alone && snakemake --cores 2)',
    'cd flow',
    blockWith('submit workflow.sh'),
    'atelier job wait workflow.sh || { atelier job logs workflow.sh; exit 1; }',
  )
  t.equal(await shell('cat flow/total.txt'), await shell('cat alone/total.txt'))
  const parts = (await items<JobJson>('jobs?q=part')).filter(({ name }) => name === 'part')
  t.match(parts, Array(3).fill({ exitCode: 0, options: { cpus: 2 } }))
})
