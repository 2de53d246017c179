import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import {
  batchScript,
  batchVariables,
  VARIABLES_FILE,
  type BatchScriptOptions,
} from '../../../../src/launcher/plugins/kit/start/batch-script.ts'

/** Starts a job's script as a batch system does: in its own process group, with files for its output. */
export function startScript(
  t: Test,
  code: string,
  more: { profile?: string; files?: object; to?: string } & Partial<BatchScriptOptions> = {},
) {
  const home = t.testdir({
    '.bash_profile': more.profile ?? '',
    ...more.files,
    job: {
      permit: {},
      [VARIABLES_FILE]: batchVariables({ environment: [{ name: 'SUBMITTED', value: 'job' }] }),
    },
  })
  const folder = join(home, 'job')
  const program = ['/bin/bash', '-c', code]
  const script = batchScript(
    { stdin: '', workingDirectory: '' },
    { folder, permit: 'permit', idVariable: 'JOB_ID', home, program, ...more },
  )
  const files = [more.to ?? join(folder, 'stdout'), join(folder, 'stderr')]
  const outputs = files.map((file) => openSync(file, 'a'))
  const env = { JOB_ID: '7' }
  const job = spawn('/bin/bash', { env, detached: true, stdio: ['pipe', ...outputs] })
  for (const output of outputs) closeSync(output)
  job.stdin?.end(script)
  const read = (name: string) =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : ''
  const ended = once(job, 'exit').then(() => ['stdout', 'stderr', 'exit-code'].map(read))
  return { pid: job.pid ?? NaN, read, ended }
}
