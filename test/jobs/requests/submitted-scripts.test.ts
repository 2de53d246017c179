import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import t from 'tap'
import { AtelierError } from '../../../src/errors.ts'
import { SubmittedScripts } from '../../../src/jobs/requests/submitted-scripts.ts'
import { jobCommand } from '../../../src/jobs/command/job-command.ts'
import { jobRequest } from '../../../src/jobs/requests/job-request.ts'
import { HelperUnavailable } from '../../../src/sessions/helper/helper-error.ts'
import { userLimits } from '../../../src/placement/limits.ts'

const home = t.testdir({
  'batch.sh': '#!/bin/sh\n#SBATCH -n 2\necho ran\n',
  'plain.sh': '#!/bin/sh\necho ran\n#SBATCH -n 2\n',
})

/** Returns scripts whose files come from `read`. A stored text is its own digest. */
const scriptsWith = (read: () => Promise<string>, directives = 300_000) =>
  new SubmittedScripts({
    userFiles: { open: async () => ({ body: Readable.from([Buffer.from(await read())]) }) },
    texts: { store: async (text) => text.toString() },
    userLimits: { of: async (user) => userLimits({}, user, []) },
    profiles: { list: async () => [] },
    clusters: { hpc: { type: 'slurm' } },
    patience: { directives, user: 300_000, schedule: 300_000 },
  })

/** Runs a script as a job on Slurm, after the node has failed to read it. */
async function runUnread(name: string, error: AtelierError) {
  const scripts = scriptsWith(() => Promise.reject(error))
  const request = { ...jobRequest({ script: join(home, name), cluster: 'hpc' }), user: 'ada' }
  const job = { ...request, ...(await scripts.take(request, 'user')), id: 'one' }
  const { exe, args, stdin } = jobCommand(job, { home, versions: {}, commands: {} })
  const env = { HOME: home, PATH: '/usr/bin:/bin' }
  const { status, stdout, stderr } = spawnSync(exe, args, {
    cwd: home,
    env,
    input: stdin,
    encoding: 'utf8',
  })
  return { status, stdout, stderr }
}

const onSlurm = { ...jobRequest({ script: '/a.sh', cluster: 'hpc' }), user: 'ada' }
const BATCH = '#!/bin/sh\n#SBATCH -J named\n'
const down = () => Promise.reject(new AtelierError('LAUNCHER_UNAVAILABLE'))

t.test(
  'a batch script gets its directives after a restart of the Launcher, or is refused',
  async (t) => {
    let reads = 0
    const restarting = scriptsWith(async () => (reads++ === 0 ? down() : BATCH))
    t.equal((await restarting.take(onSlurm, 'user')).name, 'named')
    await t.rejects(scriptsWith(down, 0).take(onSlurm, 'user'), {
      code: 'LAUNCHER_UNAVAILABLE',
      message: /#SBATCH/,
    })
  },
)

t.test('a text that the caller sends needs no file', async (t) => {
  t.match(await scriptsWith(down, 0).take(onSlurm, 'user', Buffer.from(BATCH)), {
    name: 'named',
    textDigest: BATCH,
  })
})

t.test("if the user's helper waits, only a script with directives fails", async (t) => {
  const waits = new HelperUnavailable({ cluster: 'hpc', isPending: true, status: '' })
  t.match(await runUnread('batch.sh', waits), {
    status: 126,
    stdout: /^$/,
    stderr: /#SBATCH lines of \S+ were not applied/,
  })
  const plain = await runUnread('plain.sh', waits)
  t.strictSame(plain, { status: 0, stdout: 'ran\n', stderr: '' })
})

t.test(
  'a script that only compute nodes have runs, and says that its lines have no effect',
  async (t) => {
    t.match(await runUnread('batch.sh', new AtelierError('FILE_NOT_FOUND')), {
      stdout: /^ran\n$/,
      stderr: /no effect/,
    })
  },
)

async function stored(script: string, text: string): Promise<string | undefined> {
  const request = { ...jobRequest({ script }), user: 'ada' }
  return (await scriptsWith(async () => text).take(request, 'user')).textDigest
}

t.test('a job carries a whole text or none', async (t) => {
  const largest = 'x'.repeat(512 * 1024)
  t.equal(await stored('/a.sh', ''), '')
  t.ok((await stored('/a.sh', largest)) === largest)
  t.equal(await stored('/a.sh', `${largest}x`), undefined)
})

t.test('a notebook loses the output of the cells that will run', async (t) => {
  const cell = { cell_type: 'code', metadata: {}, source: '1', execution_count: 1 }
  const skipped = { ...cell, metadata: { tags: ['skip-execution'] }, outputs: ['kept'] }
  const cells = [{ ...cell, outputs: ['x'.repeat(2e6)] }, skipped]
  const text = await stored('/a.ipynb', `\uFEFF${JSON.stringify({ nbformat: 4, cells })}`)
  t.strictSame(JSON.parse(text ?? ''), {
    nbformat: 4,
    cells: [{ ...cell, execution_count: null, outputs: [] }, skipped],
  })
  t.equal(await stored('/a.ipynb', '{'), '{')
})
