import { invalidRequest } from '../../service/plugin-error.ts'
import type { SubmittedJob } from '../../service/plugin-requests.ts'
import type { NewJob } from '../kit/batch-system.ts'
import { type Choices, parseRuns } from './choices.ts'
import { formatComment } from './comment.ts'
import type { Site } from './site.ts'

/** Returns the arguments of sbatch for a job. Throws a PluginError for invalid paths or tags. */
export function sbatchArguments(
  { request, account, mark, stdout, stderr }: Omit<NewJob<SubmittedJob>, 'script' | 'scriptFile'>,
  choices: Choices,
  { defaultQueue, isMemoryPerCpu }: Pick<Site, 'defaultQueue' | 'isMemoryPerCpu'>,
): string[] {
  const { timeLimitSeconds: seconds } = choices
  const runs = parseRuns(choices)
  const ofTask = runs?.tasks.length ? '-%a' : ''
  const standard = defaultQueue === undefined ? [] : [defaultQueue]
  const queues = choices.queues.length > 0 ? choices.queues : standard
  const optional = {
    partition: queues.join(','),
    account: choices.account,
    qos: choices.qos,
    constraint: choices.constraint,
    // Slurm counts minutes.
    time: seconds && Math.ceil(seconds / 60),
  }
  return [
    // These come first, so that our own options win.
    ...(choices.sbatch ?? oneTask(choices, isMemoryPerCpu)),
    '--parsable',
    // Only on request, because a second copy could start while the first one is still running on a lost node.
    runs?.mayRequeue ? '--open-mode=append' : '--no-requeue',
    // Otherwise sbatch takes options from lines that begin with #PBS or #BSUB, even in the arguments of the job.
    '--ignore-pbs',
    '--export=NIL',
    // Otherwise jobs get the Launcher's own ulimits.
    '--propagate=NONE',
    `--chdir=${request.workingDirectory || account.home}`,
    `--job-name=${request.name.replaceAll(/\p{Cc}/gu, ' ') || 'atelier'}`,
    `--comment=${formatComment(mark, request.tags)}`,
    `--output=${plainPath(stdout)}${ofTask}`,
    `--error=${plainPath(stderr)}${ofTask}`,
    ...asArguments(optional),
  ]
}

function oneTask({ cpus, memoryMib, gpus, gpuType }: Choices, isMemoryPerCpu: boolean): string[] {
  const [option, shares] = isMemoryPerCpu ? ['mem-per-cpu', cpus ?? 1] : ['mem', 1]
  return asArguments({
    nodes: 1,
    ntasks: 1,
    'cpus-per-task': cpus,
    [option]: memoryMib && `${Math.ceil(memoryMib / shares)}M`,
    gres: gpus && ['gpu', gpuType, gpus].filter((each) => each !== undefined).join(':'),
  })
}

/** Leaves out the options without a value. */
function asArguments(options: Readonly<Record<string, string | number | undefined>>): string[] {
  return Object.entries(options).flatMap(([name, value]) => (value ? [`--${name}=${value}`] : []))
}

/** Escapes a path, in which sbatch would replace patterns such as `%j`. */
function plainPath(path: string): string {
  if (!path.includes('\\')) return path.replaceAll('%', '%%')
  const message = `Slurm cannot write the output to ${path}, because the path contains a backslash.`
  throw invalidRequest(message)
}
