type JsonObject = Readonly<Record<string, unknown>>

export const CONTAINER = 'job'

/**
 * Merges a patch into the template of a pod. Objects are merged, elements of lists are merged by their name or mount path,
 * and new elements are appended.
 */
export function patched(target: unknown, patch: unknown): unknown {
  if (Array.isArray(patch)) return patchedList(Array.isArray(target) ? target : [], patch)
  if (!isObject(patch)) return patch
  const before = isObject(target) ? target : {}
  const changed = Object.entries(patch).map(([name, value]) => [name, patched(before[name], value)])
  return { ...before, ...Object.fromEntries(changed) }
}

function patchedList(target: readonly unknown[], patch: readonly unknown[]): unknown[] {
  const merged = [...target]
  for (const element of patch) {
    const place = merged.findIndex((each) => isSame(each, element))
    if (place < 0) merged.push(patched(undefined, element))
    else merged[place] = patched(merged[place], element)
  }
  return merged
}

function isSame(a: unknown, b: unknown): boolean {
  if (!isObject(a) || !isObject(b)) return a === b
  // Several mounts may come from the same volume, so their paths tell them apart.
  const key = b['mountPath'] === undefined ? 'name' : 'mountPath'
  return b[key] !== undefined && a[key] === b[key]
}

/** The resources that quotas and limit ranges require of every container. */
const REQUIRED = ['cpu', 'memory', 'ephemeral-storage']

/**
 * Completes the init containers of a pod's template. They get the resources of the program's container, which costs nothing,
 * because Kubernetes reserves the larger of the two amounts. If one fails, its status contains the end of its log.
 */
export function withInitDefaults(template: unknown): unknown {
  const spec = fieldsOf(template)['spec']
  const resources = fieldsOf(ownContainer(template)['resources'])
  const required = (kind: string) =>
    Object.fromEntries(
      Object.entries(fieldsOf(resources[kind])).filter(([name]) => REQUIRED.includes(name)),
    )
  const inherited = { limits: required('limits'), requests: required('requests') }
  const initContainers = objectsOf(fieldsOf(spec)['initContainers']).map((each) => ({
    terminationMessagePolicy: 'FallbackToLogsOnError',
    // With a restart policy it is a sidecar, whose resources add to those of the program.
    ...(each['restartPolicy'] === undefined && { resources: inherited }),
    ...each,
  }))
  return { ...fieldsOf(template), spec: { ...fieldsOf(spec), initContainers } }
}

/** Returns the directories that a patch mounts in the program's container. */
export function patchedPaths(patch: unknown): readonly string[] {
  return objectsOf(ownContainer(patch)['volumeMounts']).map((each) => String(each['mountPath']))
}

export function patchedVolumes(patch: unknown): readonly JsonObject[] {
  return objectsOf(fieldsOf(fieldsOf(patch)['spec'])['volumes'])
}

function ownContainer(template: unknown): JsonObject {
  const containers = objectsOf(fieldsOf(fieldsOf(template)['spec'])['containers'])
  return containers.find((each) => each['name'] === CONTAINER) ?? {}
}

/** Returns why a patch is not allowed, or undefined. It must not change what runs, and how often. */
export function patchMistake(patch: JsonObject): string | undefined {
  const { metadata = {}, spec = {}, ...others } = patch
  const [other] = Object.keys(others)
  if (other !== undefined) return `${other}: a pod has only metadata and spec`
  if (!isObject(metadata)) return 'metadata: must be a table'
  if (!isObject(spec)) return 'spec: must be a table'
  const field = Object.keys(metadata).find((name) => !['labels', 'annotations'].includes(name))
  if (field !== undefined) return `metadata.${field}: only labels and annotations can change`
  for (const kind of ['labels', 'annotations'] as const) {
    const values = metadata[kind]
    const ours = isObject(values) && Object.keys(values).find((name) => name.startsWith('atelier/'))
    if (ours) return `metadata.${kind}.${ours}: Atelier itself needs it`
  }
  if (spec['restartPolicy'] !== undefined) return 'spec.restartPolicy: a job must run only once'
  const own = ownContainer(patch)
  const fixed = ['command', 'args', 'image', 'workingDir'].find((name) => name in own)
  if (fixed !== undefined) return `spec.containers.${CONTAINER}.${fixed}: comes from the job`
  return undefined
}

function fieldsOf(value: unknown): JsonObject {
  return isObject(value) ? value : {}
}

function objectsOf(value: unknown): readonly JsonObject[] {
  return Array.isArray(value) ? value.filter(isObject) : []
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
