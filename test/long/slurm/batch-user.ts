import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Test } from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import { isFinalJob } from '../../../src/jobs/workbench-job.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { jobNow, submit } from '../../fixtures/jobs/jobs.ts'
import { until } from '../../fixtures/until.ts'
import type { SlurmCluster } from '../../launcher/plugins/slurm/fixtures/slurm-cluster.ts'
import { type NotebookUser, startNotebookUser } from '../notebooks/notebook-user.ts'

/** A user with limits, of an Atelier with the Launcher cluster Slurm. */
export interface BatchUser extends NotebookUser {
  readonly slurm: SlurmCluster
  readonly name: string
  readonly cli: TestCli
  /** Writes a script with these lines below the home, and returns its path. */
  readonly script: (name: string, ...lines: readonly string[]) => Promise<string>
  /** Submits a job, to Slurm unless the body names a cluster, and waits for its end. */
  readonly run: (body: object) => Promise<JobJson>
  readonly ended: (id: string) => Promise<JobJson>
  /** Returns the standard output and the standard error of a job that has ended. */
  readonly logs: (job: JobJson) => Promise<{ readonly stdout: string; readonly stderr: string }>
}

/** Gives Slurm a site's rules and its own default for limits of partitions, and starts Atelier. Needs root. */
export async function startBatchUser(t: Test, slurm: SlurmCluster): Promise<BatchUser> {
  await slurm.stopController()
  const rules = 'job_submit.lua'
  copyFileSync(join(import.meta.dirname, rules), join(dirname(slurm.conf), rules))
  const usual = readFileSync(slurm.conf, 'utf8').replace('EnforcePartLimits=ALL\n', '')
  writeFileSync(
    slurm.conf,
    `${usual}JobSubmitPlugins=lua\nPartitionName=hidden Nodes=n2 Hidden=YES\n`,
  )
  await slurm.startController()
  const file = join(await dataDirectory(t), 'slurm.conf')
  const programs = slurm.binPath === undefined ? '' : `slurm-bin-path=${slurm.binPath}\n`
  writeFileSync(file, `slurm-conf=${slurm.conf}\npoll-interval-seconds=0.5\n${programs}`)
  const started = await startNotebookUser(t, [
    `launcher.clusters.Slurm={ type = "slurm", config_file = "${file}" }`,
    'limits={ "*" = { cpus = 8, memory_mib = 3500, sbatch_options = ["reservation"] } }',
  ])
  const { atelier, user, home, write, shell } = started
  const wanted = { name: 'cli', scopes: ['read', 'jobs'], expiresInDays: 1 }
  const { token } = (await user.request<{ token: string }>('POST', '/api/v1/tokens', wanted)).body
  const environment = { ATELIER_ADDRESS: atelier.address, ATELIER_TOKEN: token }
  const cli = new TestCli({ environment })
  const ended = (id: string) =>
    until(async () => {
      const job = await jobNow(user, id)
      return isFinalJob(job.state) ? job : undefined
    })
  return {
    ...started,
    slurm,
    name: await shell('id -un'),
    cli,
    script: async (name, ...lines) => {
      await write(name, ['#!/bin/bash', ...lines, ''].join('\n'))
      return join(home, name)
    },
    run: async (body) => ended((await submit(user, { cluster: 'Slurm', ...body })).id),
    ended,
    logs: ({ id }) => cli.run('job', 'logs', id),
  }
}
