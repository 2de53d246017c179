import { type JobRequest, type NewJob, type PluginContext, Refusal } from '../kit/index.ts'

type Settings = PluginContext['settings']

const LIMITS = ['cpuCount', 'memory', 'nvidiaGpuCount']
const CONFIG = ['timeLimitSeconds', 'account']

/** Returns the options of qsub for a job. Throws a Refusal for a request that they cannot express. */
export function qsubOptions(
  { request, stdout, stderr }: Pick<NewJob, 'request' | 'stdout' | 'stderr'>,
  settings: Settings,
): string[] {
  const queues = request.queues.join(',') || settings.get('default-queue')
  const project = request.config.find(({ name }) => name === 'account')?.value
  // These override the defaults in the files sge_request, and the options of the administrator override these.
  return [
    ['-terse', '-sync', 'n', '-r', 'n', '-N', jobName(request.name)],
    ['-o', outputPath(stdout), '-e', outputPath(stderr), '-j', stdout === stderr ? 'y' : 'n'],
    queues ? ['-q', queues] : [],
    project ? ['-P', project] : [],
    resourceOptions(request, settings),
    settings.get('qsub-options')?.match(/\S+/g) ?? [],
  ].flat()
}

function resourceOptions({ resourceLimits, config }: JobRequest, settings: Settings): string[] {
  const asked = new Map([
    ...resourceLimits.map(({ type, value }) => [supported(type, LIMITS), value] as const),
    ...config.map(({ name, value }) => [supported(name, CONFIG), value] as const),
  ])
  const amount = (name: string) => {
    const value = asked.get(name)
    if (value === undefined) return undefined
    if (Number(value) > 0 && Number(value) < 1e12) return Math.ceil(Number(value))
    throw new Refusal(`${name} must be a positive number, not “${value}”.`)
  }
  const slots = amount('cpuCount') ?? 1
  const [memory, gpus, seconds] = ['memory', 'nvidiaGpuCount', 'timeLimitSeconds'].map(amount)
  // Grid Engine multiplies the memory by the number of slots.
  const resources = [
    memory && `${settings.get('memory-resource') || 'mem_free'}=${Math.ceil(memory / slots)}M`,
    gpus && `${settings.get('gpu-resource') || 'gpu'}=${gpus}`,
    seconds && `h_rt=${seconds}`,
  ]
  return [
    ...(slots > 1 ? ['-pe', settings.get('parallel-environment') || 'smp', String(slots)] : []),
    ...resources.flatMap((resource) => (resource ? ['-l', resource] : [])),
    // Refuses a job that could never run. This test ignores what hosts measure, so it would refuse any mem_free.
    ...(memory ? [] : ['-w', 'e']),
  ]
}

function supported(name: string, known: readonly string[]): string {
  if (known.includes(name)) return name
  throw new Refusal(`Grid Engine does not support ${name}. Leave it out.`)
}

/** Returns a name that Grid Engine accepts: it must not begin with a digit, or contain spaces and most punctuation. */
function jobName(name: string): string {
  return `atelier-${name.replaceAll(/[^\w.-]+/g, '_').slice(0, 100)}`
}

/** Returns a path for -o and -e. Without the first colon, a colon in the path would end the name of a host. */
function outputPath(path: string): string {
  if (!/[,$]/.test(path)) return `:${path}`
  throw new Refusal(`Grid Engine cannot write to ${path}, because the path contains , or $.`)
}
