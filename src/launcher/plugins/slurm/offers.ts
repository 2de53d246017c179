import type { ClusterOffers } from '../../cluster-offers.ts'
import type { Choices } from './choices.ts'

type Queue = ClusterOffers['queues'][number]

/** The format of sinfo: partition, time limit, processors, memory, GPUs and features, one line for each kind of node. */
export const PARTITIONS_FORMAT = '%P|%l|%c|%m|%G|%f'

/** Parses the output of sinfo in PARTITIONS_FORMAT. A star marks the default partition. */
export function parsePartitions(text: string): Queue[] {
  const queues = new Map<string, Queue>()
  for (const line of text.split('\n')) {
    const [name = '', limit = '', cpus = '', memory = '', gres = '', features = ''] =
      line.split('|')
    if (name === '') continue
    const node: Queue = {
      name: name.replace(/\*$/, ''),
      isDefault: name.endsWith('*'),
      maxSeconds: parseDuration(limit),
      maxCpus: amount(cpus),
      maxMemoryMib: amount(memory),
      gpus: parseGpus(gres),
      features: words(features),
    }
    const known = queues.get(node.name)
    queues.set(node.name, known === undefined ? node : largest(known, node))
  }
  return [...queues.values()]
}

/** Finds the default time and memory of a partition in what `scontrol --oneliner show` prints for partitions and for config. */
export function parseDefaults(name: string, partitions: string, config: string): Queue['defaults'] {
  const own = partitions.split('\n').find((line) => line.startsWith(`PartitionName=${name} `)) ?? ''
  const time = (key: string) => parseDuration(new RegExp(` ${key}=(\\S+)`).exec(own)?.[1] ?? '')
  const seconds = time('DefaultTime') ?? time('MaxTime')
  const [, per, mib] = /\bDefMemPer(CPU|Node) *= *([1-9]\d*)/.exec(`${own}\n${config}`) ?? []
  return {
    cpus: 1,
    ...(seconds !== null && { seconds }),
    ...(per !== undefined && { [per === 'CPU' ? 'memoryMibPerCpu' : 'memoryMib']: Number(mib) }),
  }
}

/** Parses a duration such as `2-12:30:00`, `1:00:00` or `30:00` into seconds. Returns null for no limit. */
export function parseDuration(text: string): number | null {
  const [, days = '0', rest = ''] = /^(?:(\d+)-)?(\d+(?::\d+)*)$/.exec(text) ?? []
  if (rest === '') return null
  const parts = rest.split(':').map(Number)
  // With days the first part is hours, else the last one is seconds.
  const [hours = 0, minutes = 0, seconds = 0] =
    text.includes('-') || parts.length === 3 ? parts : [0, ...parts]
  return Number(days) * 86_400 + hours * 3600 + minutes * 60 + seconds
}

/** Parses the GPUs in the generic resources of a node, such as `gpu:a100:4(S:0-1),gpu:2,shard:8`. */
function parseGpus(text: string): Queue['gpus'] {
  const plain = text.replaceAll(/\([^)]*\)/g, '')
  return plain.split(',').flatMap((resource) => {
    const [, type = '', count] = /^gpu(?::([^:]+))?:(\d+)$/.exec(resource) ?? []
    return count === undefined || count === '0' ? [] : [{ type, max: Number(count) }]
  })
}

function amount(text: string): number | null {
  // A plus sign means that some nodes have more.
  return Number.parseInt(text, 10) || null
}

function words(text: string): string[] {
  return text.split(',').filter((word) => word !== '' && word !== '(null)')
}

function largest(one: Queue, other: Queue): Queue {
  const types = new Map(one.gpus.map(({ type, max }) => [type, max]))
  for (const { type, max } of other.gpus) types.set(type, Math.max(max, types.get(type) ?? 0))
  return {
    ...one,
    maxCpus: Math.max(one.maxCpus ?? 0, other.maxCpus ?? 0) || null,
    maxMemoryMib: Math.max(one.maxMemoryMib ?? 0, other.maxMemoryMib ?? 0) || null,
    gpus: [...types].map(([type, max]) => ({ type, max })),
    features: [...new Set([...one.features, ...other.features])],
  }
}

/** The fields of sacctmgr for a user with associations. */
export const ASSOCIATIONS_FORMAT = 'defaultaccount,cluster,account,qos,defaultqos'

/** Parses the accounts and the QOS of a user in this cluster, the default ones first. */
export function parseAssociations(
  text: string,
  clusterName: string,
): Pick<ClusterOffers, 'accounts' | 'qos'> {
  const lines = text.split('\n').map((line) => line.split('|'))
  const own = lines.filter(([, cluster]) => cluster === clusterName)
  const accounts = own.map(([, , account = '']) => account)
  const defaults = own.map(([account = '']) => account).filter((each) => accounts.includes(each))
  const levels = own.flatMap(([, , , qos = '']) => words(qos))
  // Without a default of its own, an association has the QOS normal.
  const named = [...own.map(([, , , , qos = '']) => qos), 'normal']
  const defaultLevels = named.filter((each) => levels.includes(each))
  return {
    accounts: unique([...defaults, ...accounts]),
    qos: unique([...defaultLevels, ...levels]),
  }
}

function unique(names: readonly string[]): string[] {
  return [...new Set(names)].filter((name) => name !== '')
}

/** Chooses the partition for a user who names none but has only one. Without a default partition, Slurm would refuse the job. */
export function withOnlyQueue(
  choices: Choices,
  { queues }: Pick<ClusterOffers, 'queues'>,
): Choices {
  const [only, ...others] = queues
  if (only === undefined || only.isDefault || others.length > 0) return choices
  return { ...choices, queues: [only.name] }
}
