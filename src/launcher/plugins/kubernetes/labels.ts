import { createHash } from 'node:crypto'
import { HELPER_TAG } from '../../service/job.ts'
import type { JobRecord } from '../kit/job-record.ts'

export const MARKS = {
  /** The Launcher cluster, by whose name every Launcher finds its jobs. */
  cluster: 'atelier/cluster',
  id: 'atelier/job',
  user: 'atelier/user',
  /** The claim of the user's volume, if only one node can mount it. */
  volume: 'atelier/volume',
  /** Set on the pod of a user's helper. */
  helper: 'atelier/helper',
  /** What was submitted, without secrets. */
  record: 'atelier/record',
  /** How the job ended. It is final, and outlives the pod. */
  result: 'atelier/result',
  /** The end of the output of an ended job. */
  output: 'atelier/output',
  /** What the user must know while the pod runs. */
  warning: 'atelier/warning',
  /** Set after the program has started. */
  started: 'atelier/started',
  /** A user has asked the pod to end: `stop` or `kill`. */
  ending: 'atelier/ending',
} as const

/** Returns whether a job is the helper that serves a user's files. */
export function isHelper({ tags }: { readonly tags: readonly string[] }): boolean {
  return tags.includes(HELPER_TAG)
}

const OWNER = 'atelier'

export function selectorOf(cluster: string): string {
  return `app.kubernetes.io/managed-by=${OWNER},${MARKS.cluster}=${cluster}`
}

export function labelsOf({
  record: { id, user },
  cluster,
}: {
  readonly record: Pick<JobRecord, 'id' | 'user'>
  readonly cluster: string
}) {
  return { ...userLabels(user, cluster), [MARKS.id]: id }
}

export function userLabels(user: string, cluster: string) {
  const isLabel = /^[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/.test(user)
  return {
    'app.kubernetes.io/managed-by': OWNER,
    [MARKS.cluster]: cluster,
    [MARKS.user]: isLabel ? user : simplifiedName(user),
  }
}

/** The most characters of a user's name in that of a claim, which is also a label and so has at most 63. */
const MAX_LENGTH = 32

/** Returns a user's name for the names of objects. A name that Kubernetes would refuse is simplified, and gets `--` and a hash. */
export function simplifiedName(user: string): string {
  const words = user.toLowerCase().match(/[a-z0-9]+/g) ?? ['user']
  const plain = words.join('-').slice(0, MAX_LENGTH).replace(/-$/, '')
  const hash = createHash('sha256').update(user).digest('hex').slice(0, 12)
  return plain === user ? user : `${plain}--${hash}`
}
