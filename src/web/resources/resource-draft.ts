import type { ResourceOptions } from '../../placement/resource-options.ts'
import { type Profile } from '../../placement/chosen-resources.ts'
import { durationWords } from '../../system/formats/format-duration.ts'
import {
  type ClusterChoice,
  type MaxResources,
  maxResourcesIn,
  optionProblems,
} from '../../placement/cluster-choices.ts'

/** The value of `profile` for resources without a profile. */
export const CUSTOM = ''

/** The fields that choose where a session or job runs, as typed; empty means the default. */
export interface ResourceDraft {
  /** Null for the default cluster. */
  readonly cluster: string | null
  /** Null for the default profile. */
  readonly profile: string | null
  readonly queue: string
  readonly cpus: string
  /** In GiB. */
  readonly memoryMib: string
  readonly gpus: string
  readonly gpuType: string
  readonly timeLimitSeconds: string
  readonly account: string
  readonly qos: string
  readonly constraint: string
  readonly image: string
}

/** The fields that can show a problem. */
export const RESOURCE_FIELDS = [
  'cluster',
  'profile',
  'queue',
  'cpus',
  'memoryMib',
  'gpus',
  'gpuType',
  'timeLimitSeconds',
  'account',
  'qos',
  'constraint',
  'image',
] as const

export type ResourceField = (typeof RESOURCE_FIELDS)[number]

export const NO_CHOICE: ResourceDraft = {
  cluster: null,
  profile: null,
  queue: '',
  cpus: '',
  memoryMib: '',
  gpus: '',
  gpuType: '',
  timeLimitSeconds: '',
  account: '',
  qos: '',
  constraint: '',
  image: '',
}

/** Fills the draft from an existing session, job or schedule. */
export function resourcesLike({
  cluster,
  profile,
  options = null,
}: {
  readonly cluster: string | null
  readonly profile: string | null
  readonly options?: ResourceOptions | null
}): ResourceDraft {
  const { memoryMib, ...rest } = options ?? {}
  const texts = Object.entries(rest).flatMap(([field, value]) =>
    value == null ? [] : [[field, String(value)]],
  )
  const isCustom = profile === null && options?.cpus != null
  return {
    ...NO_CHOICE,
    ...Object.fromEntries(texts),
    cluster,
    profile: isCustom ? CUSTOM : profile,
    memoryMib: memoryMib == null ? '' : String(Number((memoryMib / 1024).toFixed(2))),
  }
}

interface Choice {
  readonly value: string
  readonly label: string
}

/** A field that the user can fill; without choices it is a text. */
export interface FieldView {
  readonly field: Exclude<ResourceField, 'cluster' | 'profile'>
  readonly label: string
  /** Shown in an empty text field. */
  readonly hint: string
  readonly choices: readonly Choice[] | null
  readonly value: string
}

export interface ResourceView {
  readonly clusters: readonly ClusterChoice[]
  /** Undefined until the clusters are known. */
  readonly cluster: ClusterChoice | undefined
  /** The profiles that can run there. */
  readonly profiles: readonly Profile[]
  /** The chosen profile; null for none. */
  readonly profile: Profile | null
  /** True if the user chooses processors and memory. */
  readonly isCustom: boolean
  readonly fields: readonly FieldView[]
}

/** Decides what the form shows. For a session, `ide` limits the images. */
export function resourceView(
  draft: ResourceDraft,
  clusters: readonly ClusterChoice[],
  allProfiles: readonly Profile[],
  ide: string | null = null,
): ResourceView {
  const standard = clusters.find(({ isDefault }) => isDefault) ?? clusters[0]
  const wanted = allProfiles.find(({ name }) => name === draft.profile) ?? allProfiles[0]
  const name = draft.cluster ?? wanted?.cluster ?? standard?.name
  const cluster = clusters.find((each) => each.name === name)
  const profiles = allProfiles.filter((each) => (each.cluster ?? name) === name)
  const mayChoose = cluster?.custom === true
  const isCustom = mayChoose && (draft.profile === CUSTOM || profiles.length === 0)
  const chosen = profiles.find((each) => each.name === draft.profile) ?? profiles[0] ?? null
  const profile = isCustom ? null : chosen
  const fields = cluster === undefined ? [] : fieldsOf(draft, { cluster, profile, isCustom, ide })
  return { clusters, cluster, profiles, profile, isCustom, fields }
}

function fieldsOf(
  draft: ResourceDraft,
  {
    cluster,
    profile,
    isCustom,
    ide,
  }: {
    readonly cluster: ClusterChoice
    readonly profile: Profile | null
    readonly isCustom: boolean
    readonly ide: string | null
  },
): readonly FieldView[] {
  const fixed = profile?.options ?? {}
  const queue = fixed.queue ?? (draft.queue || null)
  const most = maxResourcesIn(cluster, queue)
  const fields: FieldView[] = []
  const add = (
    field: FieldView['field'],
    label: string,
    choices: readonly Choice[] | null,
    hint = 'Default',
  ) => {
    if (fixed[field] != null || (choices !== null && choices.length < 2)) return
    // The user may have chosen the image for another IDE.
    const isGone =
      field === 'image' && ide !== null && choices?.every(({ value }) => value !== draft.image)
    fields.push({ field, label, hint, choices, value: isGone ? '' : draft[field] })
  }
  const standardQueue = cluster.queueDetails.find(({ isDefault }) => isDefault)?.name
  add('queue', 'Partition', withDefault(cluster.queues, standardQueue))
  if (isCustom) {
    add('cpus', 'Processors', null, amountHint(most.defaults?.cpus, most.maxCpus))
    add('memoryMib', 'Memory in GiB', null, memoryHint(most, draft))
    add('gpus', 'GPUs', gpuCounts(most))
    const types = most.gpus.map(({ type }) => type).filter((type) => type !== '')
    if (draft.gpus !== '' && types.length > 1) add('gpuType', 'Type of GPU', anyOf('Any', types))
  }
  // Without profiles, users could not get a GPU of the nodes in any other way.
  if (!isCustom && profile === null && cluster.nodeGpus?.custom)
    add('gpus', 'GPUs', gpuCounts(most))
  if (cluster.timeLimits) {
    // A QOS may allow more time than the partition.
    const mayExceed = cluster.decides === true && (fixed.qos ?? draft.qos) !== ''
    add(
      'timeLimitSeconds',
      'Time limit',
      times({ ...most, ...(mayExceed && { maxSeconds: cluster.maxSeconds }) }, draft),
    )
  }
  add('account', 'Account', withDefault(cluster.accounts, cluster.accounts[0]))
  add('qos', 'Quality of service', withDefault(cluster.qos, cluster.qos[0]))
  add('constraint', 'Host', anyOf('Any', most.features))
  add('image', 'Container image', cluster.anyImage ? null : imageChoices(cluster, ide))
  return fields
}

function amountHint(standard: number | undefined, most: number | null): string {
  if (standard === undefined) return most === null ? 'Default' : `Default, or at most ${most}`
  return `Default ${standard}${most === null ? '' : `, at most ${most}`}`
}

function memoryHint({ defaults = {}, maxMemoryMib }: MaxResources, draft: ResourceDraft): string {
  const cpus = numberOf(draft.cpus) || (defaults.cpus ?? 1)
  const standard = defaults.memoryMibPerCpu ? defaults.memoryMibPerCpu * cpus : defaults.memoryMib
  const gib = (mib: number) => Number((mib / 1024).toFixed(mib < 1024 ? 2 : 1))
  return amountHint(
    standard && gib(standard),
    maxMemoryMib && Math.floor((100 * maxMemoryMib) / 1024) / 100,
  )
}

/** Returns the images that have the IDE, with their titles. */
function imageChoices(
  { images, imageDetails, isElsewhere }: ClusterChoice,
  ide: string | null,
): readonly Choice[] {
  if (imageDetails === undefined) return anyOf(isElsewhere ? 'Default' : 'None', images)
  const fitting = imageDetails
    .filter(({ ides }) => ide === null || ides?.includes(ide) !== false)
    .map(({ name, title = name }) => ({ value: name, label: title }))
  const standard = { value: '', label: `Default (${fitting[0]?.label})` }
  return [standard, ...fitting.filter(({ value }) => images.includes(value))]
}

/** Returns the choices, of which the default one has an empty value. */
function withDefault(names: readonly string[], standard: string | undefined): readonly Choice[] {
  if (names.length < 2) return []
  const others = names.map((name) => ({ value: name === standard ? '' : name, label: name }))
  return standard === undefined ? [{ value: '', label: 'Default' }, ...others] : others
}

function anyOf(any: string, names: readonly string[]): readonly Choice[] {
  return [{ value: '', label: any }, ...names.map((name) => ({ value: name, label: name }))]
}

/** The most GPUs to list if the cluster does not say how many a host has. */
const GPUS_LISTED = 8

function gpuCounts({ gpus }: MaxResources): readonly Choice[] {
  const most = Math.max(0, ...gpus.map(({ max }) => max ?? GPUS_LISTED))
  const counts = Array.from({ length: most }, (_, n) => String(n + 1))
  return anyOf('None', counts)
}

const HOUR = 3600
const TIMES = [1, 2, 4, 8, 12, 24, 48, 72, 168, 336].map((hours) => hours * HOUR)

function times({ maxSeconds, defaults }: MaxResources, draft: ResourceDraft): readonly Choice[] {
  const typed = draft.timeLimitSeconds === '' ? [] : [Number(draft.timeLimitSeconds)]
  const longest = maxSeconds === null ? [] : [maxSeconds]
  const possible = TIMES.filter((time) => maxSeconds === null || time < maxSeconds)
  const all = [...new Set([...possible, ...longest, ...typed])].toSorted((a, b) => a - b)
  const choices = all.map((time) => ({ value: String(time), label: durationWords(time) }))
  const label = defaults?.seconds ? `Default (${durationWords(defaults.seconds)})` : 'Default'
  return [{ value: '', label }, ...choices]
}

/** The part of a request that chooses where a session or job runs. Missing fields mean the default. */
export interface RequestedResources {
  readonly cluster?: string
  readonly profile?: string
  readonly options?: ResourceOptions
}

/** Returns a message for each invalid field; empty if the draft is valid. */
export function resourceProblems(
  draft: ResourceDraft,
  view: ResourceView,
): Partial<Record<ResourceField, string>> {
  const problems: Partial<Record<ResourceField, string>> = {}
  const isShown = (field: ResourceField) => view.fields.some((each) => each.field === field)
  for (const field of ['cpus', 'memoryMib'] as const) {
    if (!isShown(field) || draft[field].trim() === '') continue
    if (!(numberOf(draft[field]) > 0)) problems[field] = 'Enter a number above 0.'
  }
  if (isShown('cpus') && draft.cpus.trim() === '' && view.profiles.length > 0) {
    problems.cpus = 'Enter how many processors you need.'
  }
  if (view.cluster === undefined || Object.keys(problems).length > 0) return problems
  for (const { field, message } of optionProblems(view.cluster, optionsOf(draft, view) ?? {})) {
    problems[field] ??= message
  }
  return problems
}

/** Returns what a valid draft asks for. */
export function requestedResources(draft: ResourceDraft, view: ResourceView): RequestedResources {
  const { cluster, clusters, profile } = view
  const options = optionsOf(draft, view)
  // The default profile may name a cluster, which only an explicit choice overrides.
  const isChosen = cluster?.isDefault !== true || draft.cluster !== null
  const name = cluster?.name ?? draft.cluster
  return {
    ...(isChosen &&
      name !== null &&
      (clusters.length > 1 || cluster === undefined) && { cluster: name }),
    ...(profile !== null && { profile: profile.name }),
    ...(options !== null && { options }),
  }
}

function optionsOf(draft: ResourceDraft, { fields }: ResourceView): ResourceOptions | null {
  const set = fields
    .filter(({ value }) => value.trim() !== '')
    .map(({ field, value }) => [field, valueOf(field, value.trim())] as const)
  return set.length === 0 ? null : Object.fromEntries(set)
}

function valueOf(field: FieldView['field'], text: string): string | number {
  switch (field) {
    case 'memoryMib':
      return Math.round(numberOf(text) * 1024)
    case 'cpus':
    case 'gpus':
    case 'timeLimitSeconds':
      return numberOf(text)
    default:
      return text
  }
}

/** Many people type a decimal comma. */
function numberOf(text: string): number {
  return Number(text.trim().replace(',', '.'))
}
