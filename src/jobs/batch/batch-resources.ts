import { asAtelierError } from '../../errors.ts'
import {
  chooseResources,
  type ChosenResources,
  mayChooseFreely,
  type Profile,
} from '../../placement/chosen-resources.ts'
import type { UserLimits } from '../../placement/limits.ts'
import type { ResourceOptions } from '../../placement/resource-options.ts'
import {
  type Amounts,
  isGpu,
  MEMORY_OPTIONS,
  type Resource,
  settled,
  type Total,
  sumAmounts,
  unboundedBy,
} from './amounts.ts'
import type { OwnChoices } from './job-batch.ts'
import { toResourceChoice, type Judged } from './judge-directives.ts'

const MIB = 1024 * 1024

/** What a user may have in a Slurm cluster. */
export interface Allowance {
  readonly cluster: string
  readonly limits: UserLimits
  /** All resource profiles of the user. */
  readonly offered: readonly Profile[]
}

export interface BatchResources extends Omit<ChosenResources, 'cluster'> {
  /** The arguments of sbatch for its amounts. */
  readonly sbatch: readonly string[]
  readonly nodes: number
  /** The directives that exceed a limit, with the reasons. If there are any, the job must not run. */
  readonly refusals: ReadonlyMap<Judged, string>
}

const UNITS = { cpus: 'processors', memoryMib: 'MiB of memory', gpus: 'GPUs' } as const
const RESOURCES = ['cpus', 'memoryMib', 'gpus'] as const
/** The directives to name first if a total is too large. */
const CAUSES = { cpus: /cpus|ntasks/, memoryMib: /^mem/, gpus: /^(gpus|gres)/ } as const

/**
 * Applies the user's limits to the directives that apply. A resource profile is the most that the script can ask for, and gives
 * what the script leaves open. Throws like `chooseResources` if the user's own choices are not allowed.
 */
export function batchResources(
  applied: readonly Judged[],
  chosen: Pick<OwnChoices, 'profile' | 'options'>,
  { cluster, limits, offered }: Allowance,
): BatchResources {
  const choices = applied.filter(({ treatment }) => treatment === 'choice')
  const asked = applied.filter(({ treatment }) => treatment === 'amount')
  const named = offered.find(({ name }) => name === chosen.profile) ?? null
  const isFree = choices.length + asked.length > 0 && mayChooseFreely(cluster, limits, offered)
  const choose = (more: ResourceOptions) =>
    chooseResources(
      { profile: chosen.profile, cluster, options: { ...chosen.options, ...more } },
      { limits, profile: named, offered: isFree && named === null ? [] : offered },
    )
  const granted = choose({})
  const profile = offered.find(({ name }) => name === granted.profile) ?? null
  const amounts = new Map(completed(asked, chosen.options ?? {}, profile))
  const total = sumAmounts(amounts)
  const open = asked.flatMap(({ name }) => unboundedBy(name, amounts))
  const known = (resource: Resource) => (open.includes(resource) ? null : total[resource] || null)
  const { timeLimitSeconds, ...options } = Object.assign(
    {},
    granted.options,
    ...choices.map(toResourceChoice),
  ) as ResourceOptions
  // A constraint such as `big*4` can add nodes.
  if (options.constraint?.includes('*') && !amounts.has('nodes')) {
    amounts.set('nodes', `1-${total.nodes}`)
  }
  const isEndless = timeLimitSeconds === Infinity
  const memoryMib = known('memoryMib')
  return {
    profile: granted.profile,
    limits: { ...granted.limits, cpus: known('cpus'), memoryBytes: memoryMib && memoryMib * MIB },
    options: {
      ...options,
      ...(timeLimitSeconds != null && !isEndless && { timeLimitSeconds }),
      ...(total.gpus > 0 && { gpus: total.gpus }),
    },
    sbatch: [...amounts, ...(isEndless ? [['time', '0']] : [])].map(([name, value]) =>
      value === '' ? `--${name}` : `--${name}=${value}`,
    ),
    nodes: total.nodes,
    refusals: new Map([
      ...choices.flatMap((directive) => refusedChoice(directive, choose)),
      ...refusedAmounts(asked, amounts, total, ceilingOf(profile, limits)),
    ]),
  }
}

/** Checks a choice as if the user had made it in the dialog, and each partition of a list alone. */
function refusedChoice(
  directive: Judged,
  choose: (options: ResourceOptions) => unknown,
): [Judged, string][] {
  const { name, value = '' } = directive
  try {
    for (const each of name === 'partition' ? value.split(',') : [value]) {
      choose(toResourceChoice({ ...directive, value: each }))
    }
    return []
  } catch (error) {
    const { message } = asAtelierError(error)
    return [
      [directive, message.replace(/^options\.\w+: (.)/, (_, first: string) => first.toUpperCase())],
    ]
  }
}

/** Combines the amounts of the script with those of the user and the profile. */
function completed(
  asked: readonly Judged[],
  own: ResourceOptions,
  profile: Profile | null,
): Amounts {
  const amounts = new Map(asked.map(({ name, value = '' }) => [name, value]))
  const addGpus = (type: string | null | undefined, count: number) => {
    const others = (amounts.get('gres')?.split(',') ?? []).filter((item) => !isGpu(item))
    amounts.set('gres', [...others, type ? `gpu:${type}:${count}` : `gpu:${count}`].join(','))
  }
  if (own.cpus != null) amounts.set('cpus-per-task', String(Math.ceil(own.cpus)))
  if (own.memoryMib != null) amounts.set('mem', String(own.memoryMib))
  if (profile === null) {
    if ((own.gpus ?? own.gpuType) != null) addGpus(own.gpuType, own.gpus ?? 1)
    return settled(amounts)
  }
  const { nodes, cpus, gpus } = sumAmounts(settled(amounts))
  const namesCpus = amounts.has('cpus-per-task') || amounts.has('cpus-per-gpu')
  if (profile.cpus !== null && cpus === 1 && !namesCpus) {
    amounts.set('cpus-per-task', String(Math.ceil(profile.cpus)))
  }
  if (profile.memoryBytes !== null && !MEMORY_OPTIONS.some((name) => amounts.has(name))) {
    const [name, parts] = nodes === 1 ? ['mem', 1] : ['mem-per-cpu', cpus]
    amounts.set(name, String(Math.max(1, Math.floor(profile.memoryBytes / MIB / parts))))
  }
  const perNode = Math.floor((profile.options?.gpus ?? 0) / nodes)
  if (gpus === 0 && perNode > 0) addGpus(profile.options?.gpuType, perNode)
  return settled(amounts)
}

/** The most that a job can have; null means no limit. */
interface Ceiling extends Readonly<Record<Resource, number | null>> {
  /** The beginning of a sentence, before the amount. */
  readonly source: string
  readonly gpuType: string | null
}

function ceilingOf(profile: Profile | null, limits: UserLimits): Ceiling {
  const { cpus, memoryBytes } = profile ?? limits
  return {
    source: profile ? `The resource profile ${profile.name} has` : 'Your administrator allows you',
    // Slurm only gives whole processors.
    cpus: cpus && Math.ceil(cpus),
    memoryMib: memoryBytes && Math.floor(memoryBytes / MIB),
    gpus: profile ? (profile.options?.gpus ?? 0) : limits.gpus,
    gpuType: profile?.options?.gpuType ?? null,
  }
}

function refusedAmounts(
  asked: readonly Judged[],
  amounts: Amounts,
  total: Total,
  ceiling: Ceiling,
): [Judged, string][] {
  const causeOf = (resource: Resource) =>
    asked.findLast(({ name }) => CAUSES[resource].test(name)) ?? asked[0]
  const refusals = RESOURCES.toReversed().map((resource) => {
    const most = ceiling[resource]
    if (most === null) return []
    const limit = `${ceiling.source} at most ${most} ${UNITS[resource]}.`
    const open = asked.find(({ name }) => unboundedBy(name, amounts).includes(resource))
    if (open !== undefined)
      return [open, `With this option, the nodes decide how much the job gets. ${limit}`] as const
    if (total[resource] <= most) return []
    const hint =
      amounts.has('nodes') || resource === 'cpus'
        ? ''
        : ' Without --nodes, each task may get its own node.'
    const reason = `The job can get ${total[resource]} ${UNITS[resource]} in total. ${limit}${hint}`
    return [causeOf(resource), reason] as const
  })
  const { gpuType, source } = ceiling
  if (gpuType !== null && total.gpuTypes.some((type) => type !== gpuType)) {
    refusals.push([causeOf('gpus'), `${source} GPUs of the type ${gpuType}. Name this type.`])
  }
  return refusals.flatMap(([cause, reason]) => (cause && reason ? [[cause, reason]] : []))
}
