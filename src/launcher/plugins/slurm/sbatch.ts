import { join, resolve } from 'node:path'
import type { Account } from '../../../system/accounts.ts'
import { PLUGIN_ERROR, PluginError } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import { newRecord } from '../kit/job-record.ts'
import type { Choices } from './choices.ts'
import { commentOf } from './comment.ts'
import { folderPlace } from './job-folders.ts'
import type { SlurmRecord } from './job-record.ts'
import type { Site } from './site.ts'

/** Returns the record of a new job. Throws a PluginError if its details are too large. */
export function newSlurmRecord(
  { id, attempt }: { readonly id: string; readonly attempt: string },
  job: SubmittedJob,
  account: Account,
): SlurmRecord {
  const { folder } = folderPlace(account, id)
  const directory = job.workingDirectory || account.home
  const record = newRecord(id, job, account)
  const { queues, config, container } = job
  return {
    ...record,
    details: {
      ...record.details,
      ...(queues.length > 0 && { queues }),
      ...(config.length > 0 && { config }),
      ...(container && { container }),
    },
    slurmId: null,
    attempt,
    isOwn: true,
    host: '',
    waitsFor: null,
    expectedStart: null,
    endsAt: null,
    gid: account.gid,
    home: account.home,
    folder,
    stdout: job.stdoutFile === '' ? join(folder, 'stdout') : resolve(directory, job.stdoutFile),
    stderr: job.stderrFile === '' ? join(folder, 'stderr') : resolve(directory, job.stderrFile),
  }
}

/** Returns the arguments of sbatch for a job. Throws a PluginError for invalid paths or tags. */
export function sbatchArguments(
  record: SlurmRecord,
  choices: Choices,
  { defaultQueue }: Pick<Site, 'defaultQueue'>,
): string[] {
  const { gpus, gpuType, timeLimitSeconds: seconds, cpus, memoryMib } = choices
  const standard = defaultQueue === undefined ? [] : [defaultQueue]
  const queues = choices.queues.length > 0 ? choices.queues : standard
  const optional = {
    'cpus-per-task': cpus,
    mem: memoryMib && `${memoryMib}M`,
    partition: queues.join(','),
    account: choices.account,
    qos: choices.qos,
    constraint: choices.constraint,
    // Slurm counts minutes.
    time: seconds && Math.ceil(seconds / 60),
    gres: gpus && ['gpu', gpuType, gpus].filter((each) => each !== undefined).join(':'),
  }
  return [
    '--parsable',
    // A second copy could start while the first one is still running on a lost node.
    '--no-requeue',
    '--export=NIL',
    '--chdir=/',
    '--nodes=1',
    '--ntasks=1',
    `--job-name=${record.name.replaceAll(/\p{Cc}/gu, ' ') || 'atelier'}`,
    `--comment=${commentOf(record)}`,
    `--output=${plainPath(record.stdout)}`,
    `--error=${plainPath(record.stderr)}`,
    ...Object.entries(optional).flatMap(([name, value]) => (value ? [`--${name}=${value}`] : [])),
  ]
}

/** Escapes a path, in which sbatch would replace patterns such as `%j`. */
function plainPath(path: string): string {
  if (!path.includes('\\')) return path.replaceAll('%', '%%')
  const message = `Slurm cannot write the output to ${path}, because the path contains a backslash.`
  throw new PluginError(PLUGIN_ERROR.invalidRequest, message)
}
