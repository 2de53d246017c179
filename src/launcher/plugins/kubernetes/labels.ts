import type { JobRecord } from '../kit/job-record.ts'

/** The labels and annotations of our objects. */
export const MARKS = {
  /** The Launcher cluster, by whose name every Launcher finds its jobs. */
  cluster: 'atelier/cluster',
  id: 'atelier/job',
  user: 'atelier/user',
  /** What was submitted, without secrets. */
  record: 'atelier/record',
  /** How the job ended. It is final, and outlives the pod. */
  result: 'atelier/result',
  /** Set after the program has started. */
  started: 'atelier/started',
  /** A user has asked the pod to end: `stop` or `kill`. */
  ending: 'atelier/ending',
} as const

const OWNER = 'atelier'

/** Selects all our objects of a Launcher cluster. */
export function selectorOf(cluster: string): string {
  return `app.kubernetes.io/managed-by=${OWNER},${MARKS.cluster}=${cluster}`
}

/** Returns the labels of a job's objects. */
export function labelsOf({
  record: { id, user },
  cluster,
}: {
  readonly record: Pick<JobRecord, 'id' | 'user'>
  readonly cluster: string
}) {
  const isLabel = /^[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/.test(user)
  return {
    'app.kubernetes.io/managed-by': OWNER,
    [MARKS.cluster]: cluster,
    [MARKS.id]: id,
    ...(isLabel && { [MARKS.user]: user }),
  }
}
