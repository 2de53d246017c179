import { z } from 'zod'
import { list, text } from '../../service/job-schemas.ts'

// Only the fields that we read. All of them may be missing, because versions of Kubernetes differ.

const texts = z
  .record(z.string(), z.string())
  .nullish()
  .transform((value) => value ?? {})

const metadata = z.object({
  name: text,
  uid: text,
  resourceVersion: text,
  creationTimestamp: text,
  /** Set as soon as the object is being deleted. */
  deletionTimestamp: z.string().nullish(),
  deletionGracePeriodSeconds: z.number().nullish(),
  labels: texts,
  annotations: texts,
})

const condition = z.object({ type: text, status: text, reason: text, message: text })

/** A Job: it has a pod, which runs the program. */
export const apiJob = z.object({
  metadata,
  spec: z.object({ parallelism: z.int().default(1) }),
  status: z.object({ conditions: list(condition) }).prefault({}),
})
export type ApiJob = z.output<typeof apiJob>

const containerStatus = z.object({
  name: text,
  image: text,
  state: z
    .object({
      waiting: z.object({ reason: text, message: text }).nullish(),
      running: z.object({ startedAt: text }).nullish(),
      terminated: z
        .object({
          exitCode: z.int(),
          reason: text,
          message: text,
          startedAt: z.string().nullish(),
          finishedAt: z.string().nullish(),
        })
        .nullish(),
    })
    .prefault({}),
})
export type ContainerStatus = z.output<typeof containerStatus>

/** A pod: containers that run together on a node. */
export const apiPod = z.object({
  metadata,
  spec: z
    .object({
      nodeName: text,
      activeDeadlineSeconds: z.number().nullish(),
      nodeSelector: texts,
      tolerations: list(z.json()),
    })
    .prefault({}),
  status: z
    .object({
      phase: text,
      reason: text,
      message: text,
      podIP: text,
      startTime: z.string().nullish(),
      conditions: list(condition),
      initContainerStatuses: list(containerStatus),
      containerStatuses: list(containerStatus),
    })
    .prefault({}),
})
export type ApiPod = z.output<typeof apiPod>

/** An event: what Kubernetes reports about another object. */
export const apiEvent = z.object({
  metadata,
  involvedObject: z.object({ kind: text, name: text, uid: text }).prefault({}),
  reason: text,
  message: text,
})
export type ApiEvent = z.output<typeof apiEvent>

/** A Service: an address for pods. */
export const apiService = z.object({
  metadata,
  spec: z.object({ clusterIP: text }).prefault({}),
})

/** Any object, such as a namespace or a claim. */
export const apiObject = z.object({ metadata })

export const podMetrics = z.object({
  metadata,
  containers: list(z.object({ name: text, usage: texts })),
})

export const pageSchema = <S extends z.ZodType>(item: S) =>
  z.object({
    metadata: z.object({ resourceVersion: text, continue: text }).prefault({}),
    items: list(item),
  })

export const watchLine = z.object({ type: z.string(), object: z.json() })

export const apiStatus = z.object({ reason: text, message: text, code: z.int().nullish() })

const UNITS: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  '': 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
}

/** Parses a quantity such as `1500m` or `2Gi`. Returns 0 for anything else. */
export function quantity(value = ''): number {
  const [, number = '0', unit = ''] = /^([\d.]+(?:e\d+)?)([A-Za-z]*)$/.exec(value) ?? []
  return Number(number) * (UNITS[unit] ?? 0)
}
