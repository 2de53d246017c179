/** The options of sbatch that decide how much a job gets, by name. Options without a value have an empty one. */
export type Amounts = ReadonlyMap<string, string>

/** What Atelier limits. */
export type Resource = 'cpus' | 'memoryMib' | 'gpus'

/** The most that Slurm gives to a job on all its nodes, before it rounds up to whole cores. */
export interface Total extends Readonly<Record<Resource, number>> {
  readonly nodes: number
  /** The types of its GPUs; empty text for any type. */
  readonly gpuTypes: readonly string[]
}

const COUNT = /^0*[1-9]\d{0,6}$/
const NODES = /^(?:0*[1-9]\d{0,6}-)?(0*[1-9]\d{0,6})$/
const MEMORY = /^(\d{1,12})(?:([kmgt])b?)?$/i
const GPUS = /^(?:([a-z][\w.-]*|\d[\w.-]*[a-z][\w.-]*):)?(\d{1,4})$/i
/** A GPU in `--gres`. A type must not look like a count, such as `2k`. */
const GPU_GRES = /^(?:gres[:/])?gpu(?::(?!\d+[kmgtp]?(?:i?b)?$)([\w.-]+))?(?::(\d{1,4}))?$/i
const HOSTS = /^(?:[\w.-]|\[\d+(?:-\d+)?(?:,\d+(?:-\d+)?)*\])+$/
const MIB_OF: Readonly<Record<string, number>> = { k: 1 / 1024, m: 1, g: 1024, t: 1024 * 1024 }

const COUNTS = ['ntasks', 'ntasks-per-node', 'cpus-per-task', 'cpus-per-gpu', 'mincpus']
/** The options for memory, and those for GPUs apart from `--gres`. */
export const MEMORY_OPTIONS = ['mem', 'mem-per-cpu', 'mem-per-gpu']
export const GPU_OPTIONS = ['gpus', 'gpus-per-node', 'gpus-per-task', 'gpus-per-socket']

/** The options whose amount depends on the hardware of the nodes. */
const BY_HARDWARE: Readonly<Record<string, readonly Resource[]>> = {
  exclusive: ['cpus', 'memoryMib', 'gpus'],
  'core-spec': ['cpus', 'memoryMib', 'gpus'],
  'thread-spec': ['cpus', 'memoryMib', 'gpus'],
  'tres-per-task': ['cpus', 'memoryMib', 'gpus'],
  'ntasks-per-gpu': ['cpus', 'memoryMib', 'gpus'],
  'gpus-per-socket': ['cpus', 'memoryMib', 'gpus'],
  'sockets-per-node': ['cpus', 'memoryMib'],
  'cores-per-socket': ['cpus', 'memoryMib'],
  'extra-node-info': ['cpus', 'memoryMib'],
}

/** Returns what would be right if Atelier cannot count the value of an option; else undefined. */
export function amountProblem(name: string, value: string): string | undefined {
  const needs = (isRight: boolean, what: string) => (isRight ? undefined : `Use ${what}.`)
  if (COUNTS.includes(name)) return needs(COUNT.test(value), 'a whole number above 0')
  if (MEMORY_OPTIONS.includes(name)) return needs(MEMORY.test(value), 'a size such as 500M or 3G')
  if (GPU_OPTIONS.includes(name)) {
    const isRight = value.split(',').every((item) => GPUS.test(item))
    return needs(isRight, 'a number, or a type and a number such as a100:2')
  }
  if (name === 'nodes') return needs(NODES.test(value), 'a number, or a range such as 2-4')
  if (name === 'nodelist') {
    return needs(
      hostItems(value).every((item) => HOSTS.test(item)),
      'names such as n1,n[3-5]',
    )
  }
  if (name !== 'gres') return undefined
  const isRight = value.split(',').every((item) => !isGpu(item) || GPU_GRES.test(item))
  return needs(isRight, 'gpu:2 or gpu:a100:2 for GPUs')
}

/** True for an item of `--gres` that names GPUs. */
export function isGpu(item: string): boolean {
  return /(^|[:/\s])gpu($|[^\w-])/i.test(item)
}

/** Returns the resources of which an option can give any amount, so that no limit could hold. */
export function unboundedBy(name: string, amounts: Amounts): readonly Resource[] {
  const value = amounts.get(name) ?? ''
  // A size of 0 means all memory of the node.
  if (MEMORY_OPTIONS.includes(name)) return mib(value) === 0 ? ['memoryMib'] : []
  if (name === 'gres') return /(^|[,:/\s])(shard|mps)\b/i.test(value) ? ['gpus'] : []
  if (name === 'ntasks-per-core' || name === 'ntasks-per-socket') {
    return amounts.has('ntasks') || amounts.has('ntasks-per-node') ? [] : ['cpus', 'memoryMib']
  }
  return BY_HARDWARE[name] ?? []
}

/** Returns the options as Slurm gets them: sizes have a unit, and the number of nodes is fixed where it follows from others. */
export function settled(amounts: Amounts): Amounts {
  const result = new Map(amounts)
  for (const name of MEMORY_OPTIONS) {
    // A site can change the default unit.
    if (amounts.has(name)) result.set(name, `${mib(amounts.get(name))}M`)
  }
  if (amounts.has('nodes')) return result
  const tasks = Number(amounts.get('ntasks') ?? 0)
  const perNode = Number(amounts.get('ntasks-per-node') ?? 0)
  // Slurm spreads these tasks as it likes.
  if (tasks > 0 && perNode === 0) return result
  const needed = tasks === 0 ? 1 : Math.ceil(tasks / perNode)
  return result.set('nodes', String(Math.max(needed, hostCount(amounts.get('nodelist')))))
}

/** Adds up settled options. Memory is 0 if they leave it to Slurm. */
export function sumAmounts(amounts: Amounts): Total {
  const count = (name: string, otherwise = 0) => Number(amounts.get(name) ?? otherwise)
  const named = NODES.exec(amounts.get('nodes') ?? '')?.[1]
  const nodes = Math.max(Number(named ?? count('ntasks', 1)), hostCount(amounts.get('nodelist')))
  const [ofJob = [], ofNode = [], ofTask = []] = GPU_OPTIONS.map((name) =>
    gpusIn(amounts.get(name), GPUS),
  )
  const ofGres = gpusIn(amounts.get('gres'), GPU_GRES)
  const shared = Math.max(sum(ofJob), nodes * (sum(ofNode) + sum(ofGres)))
  // Without --ntasks, Slurm starts as many tasks as it has GPUs for.
  const forGpus = sum(ofTask) > 0 && !amounts.has('ntasks') ? Math.ceil(shared / sum(ofTask)) : 0
  const tasks = Math.max(count('ntasks'), nodes * count('ntasks-per-node', 1), forGpus)
  const gpus = Math.max(shared, tasks * sum(ofTask))
  const cpus = Math.max(
    tasks * count('cpus-per-task', 1),
    nodes * count('mincpus'),
    gpus * count('cpus-per-gpu'),
  )
  const sizes = { mem: nodes, 'mem-per-cpu': cpus, 'mem-per-gpu': gpus }
  const memory = Object.entries(sizes).map(([name, times]) => times * mib(amounts.get(name)))
  const gpuTypes = [ofJob, ofNode, ofTask, ofGres].flat().map(({ type }) => type)
  return { nodes, cpus, gpus, gpuTypes, memoryMib: Math.max(...memory) }
}

interface Gpus {
  readonly type: string
  readonly count: number
}

function gpusIn(list = '', pattern: RegExp): Gpus[] {
  return list.split(',').flatMap((item) => {
    const [whole, type = '', count = '1'] = pattern.exec(item) ?? []
    return whole === undefined ? [] : [{ type, count: Number(count) }]
  })
}

function sum(gpus: readonly Gpus[]): number {
  return gpus.reduce((total, { count }) => total + count, 0)
}

function mib(size = ''): number {
  const [, amount = '0', unit = 'm'] = MEMORY.exec(size) ?? []
  return Math.ceil(Number(amount) * (MIB_OF[unit.toLowerCase()] ?? 1))
}

/** Splits a list of hosts at the commas outside brackets. */
function hostItems(list: string): string[] {
  return list.split(/,(?![^[]*\])/)
}

/** Counts the hosts in a list such as `n1,r[1-2]n[3,5-7]`. */
function hostCount(list: string | undefined): number {
  if (list === undefined) return 0
  const sizeOf = (ranges: string) =>
    ranges.split(',').reduce((size, range) => {
      const [first = 0, last = first] = range.split('-').map(Number)
      return size + Math.abs(last - first) + 1
    }, 0)
  const counts = hostItems(list).map((item) =>
    [...item.matchAll(/\[([^\]]*)\]/g)].reduce(
      (count, [, ranges = '']) => count * sizeOf(ranges),
      1,
    ),
  )
  return counts.reduce((total, count) => total + count, 0)
}
