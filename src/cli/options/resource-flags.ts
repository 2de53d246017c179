import { type Command, InvalidArgumentError } from 'commander'
import type { ResourceOptions } from '../../placement/resource-options.ts'
import { parseDuration } from './times.ts'

/** The options that choose where a session or job runs, and with which resources. */
export interface ResourceFlags {
  readonly profile?: string
  readonly cluster?: string
  readonly queue?: string
  readonly cpus?: number
  /** In MiB. */
  readonly memory?: number
  readonly gpus?: Pick<ResourceOptions, 'gpus' | 'gpuType'>
  /** In ms. */
  readonly time?: number
  readonly account?: string
  readonly qos?: string
  readonly constraint?: string
  readonly image?: string
}

/** Adds the options of `ResourceFlags` to a command. `what` is what runs there, such as "job". */
export function withResources(command: Command, what: 'session' | 'job' | 'jobs' | 'app'): Command {
  return command
    .option('--profile <name>', `the resource profile of the ${what}`)
    .option('--cluster <name>', `the Launcher cluster that runs the ${what}`)
    .option('--queue <name>', 'the queue of the cluster, such as a partition of Slurm')
    .option('--cpus <number>', 'the number of processors, instead of a profile', parseCpus)
    .option('--memory <size>', 'the memory, such as 8G or 512M, instead of a profile', parseMemory)
    .option('--gpus <[type:]number>', 'the number of GPUs, such as 1 or a100:2', parseGpus)
    .option('--time <duration>', 'the time limit, such as 90m, 8h or 2d', parseDuration)
    .option('--account <name>', 'the account that the cluster charges')
    .option('--qos <name>', 'the quality of service in the cluster')
    .option('--constraint <features>', 'the features that the host must have')
    .option('--image <name>', 'the container image')
}

/** Returns the fields of a request for these options. It leaves out what the user did not choose. */
export function toResourceFields(options: ResourceFlags): {
  readonly profile?: string
  readonly cluster?: string
  readonly options?: ResourceOptions
} {
  const { profile, cluster, queue, cpus, memory, gpus, time, account, qos, constraint, image } =
    options
  const chosen = withoutMissing({
    queue,
    cpus,
    memoryMib: memory,
    ...gpus,
    account,
    qos,
    constraint,
    image,
    timeLimitSeconds: time === undefined ? undefined : Math.round(time / 1000),
  })
  return {
    ...withoutMissing({ profile, cluster }),
    ...(Object.keys(chosen).length > 0 && { options: chosen }),
  }
}

/** Leaves out the fields that are undefined. */
export function withoutMissing(options: object): object {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined))
}

const MIB_OF: Readonly<Record<string, number>> = { m: 1, g: 1024, t: 1024 * 1024 }

/** Converts a size such as 8G or 512MiB to MiB. */
export function parseMemory(text: string): number {
  const [, amount = '', unit = ''] = /^(\d+(?:\.\d+)?)([mgt])(?:i?b)?$/i.exec(text) ?? []
  const mib = Math.round(Number(amount) * (MIB_OF[unit.toLowerCase()] ?? 0))
  if (mib > 0) return mib
  throw new InvalidArgumentError('Use a size such as 8G or 512M.')
}

/** Parses a number of GPUs, with their type before it if the type matters. */
export function parseGpus(text: string): Pick<ResourceOptions, 'gpus' | 'gpuType'> {
  const [, type, count = ''] = /^(?:(.+):)?([1-9]\d{0,3})$/.exec(text) ?? []
  if (count === '') throw new InvalidArgumentError('Use a number such as 1, or a type: a100:2.')
  return { gpus: Number(count), ...(type !== undefined && { gpuType: type }) }
}

export function parseCpus(text: string): number {
  const cpus = /^\d+(\.\d+)?$/.test(text) ? Number(text) : 0
  if (cpus > 0) return cpus
  throw new InvalidArgumentError('Use a number such as 4.')
}
