import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import t from 'tap'
import { AtelierError, type ErrorCode } from '../../../src/errors.ts'
import { BatchScripts } from '../../../src/jobs/batch/batch-scripts.ts'
import { jobCommand } from '../../../src/jobs/job-command.ts'
import { jobRequest } from '../../../src/jobs/job-request.ts'
import { userLimits } from '../../../src/sessions/limits.ts'

const home = t.testdir({
  'batch.sh': '#!/bin/sh\n#SBATCH -n 2\necho ran\n',
  'plain.sh': '#!/bin/sh\necho ran\n#SBATCH -n 2\n',
})

/** Runs a script as a job on Slurm, after the node has failed to read it. */
async function runUnread(name: string, code: ErrorCode) {
  const scripts = new BatchScripts({
    userFiles: { open: () => Promise.reject(new AtelierError(code)) },
    userLimits: { of: async (user) => userLimits({}, user, []) },
    profiles: { list: async () => [] },
    clusters: { hpc: { type: 'slurm' } },
  })
  const request = { ...jobRequest({ script: join(home, name), cluster: 'hpc' }), user: 'ada' }
  const job = { ...request, ...(await scripts.changesOnSlurm(request)), id: 'one' }
  const { exe, args } = jobCommand(job, { home, versions: {}, commands: {} })
  const env = { HOME: home, PATH: '/usr/bin:/bin' }
  const { status, stdout, stderr } = spawnSync(exe, args, { cwd: home, env, encoding: 'utf8' })
  return { status, stdout, stderr }
}

t.test("if the user's files do not respond, only a script with directives fails", async (t) => {
  t.match(await runUnread('batch.sh', 'LAUNCHER_UNAVAILABLE'), {
    status: 126,
    stdout: /^$/,
    stderr: /#SBATCH lines of \S+ were not applied/,
  })
  const plain = await runUnread('plain.sh', 'LAUNCHER_UNAVAILABLE')
  t.strictSame(plain, { status: 0, stdout: 'ran\n', stderr: '' })
})

t.test(
  'a script that only compute nodes have runs, and says that its lines have no effect',
  async (t) => {
    t.match(await runUnread('batch.sh', 'FILE_NOT_FOUND'), {
      stdout: /^ran\n$/,
      stderr: /no effect/,
    })
  },
)
