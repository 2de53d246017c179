import { gunzipSync, gzipSync } from 'node:zlib'
import { fromWholeCharacter } from '../../service/frames.ts'
import { ApiRefusal, type KubernetesApi } from './api.ts'
import { failedInitContainer, type SeenPod, startedPod } from './job-state.ts'
import { MARKS } from './labels.ts'
import type { ApiJob } from './objects.ts'
import { CONTAINER } from './pod-patch.ts'

/** How much of its output a Job keeps, in bytes. All annotations of an object together can have 256 KiB. */
export const KEPT_BYTES = 65_536
/** How long a node may pause while it sends the log of an ended container, in ms. */
const SILENCE = 30_000
/** What a node sends as the log of a container that it has removed. */
const NO_LOG = /^unable to retrieve container logs for \S+$/

/** The end of a job's output, which outlives the pod in an annotation of the Job. */
export interface KeptOutput {
  /** The number of bytes before this end. */
  readonly skipped: number
  readonly bytes: Buffer
}

export interface LogSource {
  readonly pod: string
  readonly container: string
}

/** Returns the program's container, or the init container that kept it from starting; undefined if there is no log. */
export function logSourceOf(pods: ReadonlyMap<string, SeenPod>): LogSource | undefined {
  const all = [...pods.values()]
  const started = startedPod(all)
  const seen = started ?? all.find(({ pod }) => failedInitContainer(pod))
  if (seen === undefined || seen.isGone) return undefined
  const container = started ? CONTAINER : (failedInitContainer(seen.pod)?.name ?? '')
  return { pod: seen.pod.metadata.name, container }
}

/** Reads the log of an ended container, and returns its end. Throws NoResponse, or an ApiRefusal without the right to read it. */
export async function readEnd(api: KubernetesApi, source?: LogSource): Promise<KeptOutput> {
  let total = 0
  let bytes = Buffer.alloc(0)
  if (source === undefined) return { skipped: 0, bytes }
  const path = api.path('api/v1', 'pods', source.pod, 'log')
  const query = { container: source.container }
  try {
    for await (const piece of api.stream(path, { query, silence: SILENCE })) {
      total += piece.length
      bytes = Buffer.concat([bytes, piece]).subarray(-KEPT_BYTES)
    }
  } catch (error) {
    // The pod or its container is gone.
    if (!(error instanceof ApiRefusal && [400, 404].includes(error.status))) throw error
  }
  if (NO_LOG.test(bytes.toString())) return { skipped: 0, bytes: Buffer.alloc(0) }
  return { skipped: total - bytes.length, bytes }
}

/** Returns the value of the annotation. */
export function encodeKept({ skipped, bytes }: KeptOutput): string {
  return `${skipped}:${gzipSync(bytes).toString('base64')}`
}

/** Returns what a Job has kept; undefined until a Launcher has stored it. */
export function keptOutputOf({ metadata }: ApiJob): KeptOutput | undefined {
  const [skipped, packed] = metadata.annotations[MARKS.output]?.split(':') ?? []
  if (packed === undefined) return undefined
  try {
    const bytes = gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: KEPT_BYTES })
    return { skipped: Number(skipped), bytes }
  } catch {
    return undefined
  }
}

/** Returns whether a Job has kept all of its output. */
export function keepsAll({ metadata }: ApiJob): boolean {
  return metadata.annotations[MARKS.output]?.startsWith('0:') ?? false
}

/** Returns the output after its first `position` bytes. If some of it is missing, a line says so. */
export function keptFrom({ skipped, bytes }: KeptOutput, position: number): Buffer {
  if (position >= skipped) return bytes.subarray(position - skipped)
  const notice = `[… ${skipped - position} bytes of this output were removed with its pod …]\n`
  return Buffer.concat([Buffer.from(notice), fromWholeCharacter(bytes)])
}
