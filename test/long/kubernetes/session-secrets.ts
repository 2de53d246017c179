import { readFileSync } from 'node:fs'
import { keptOutputOf } from '../../../src/launcher/plugins/kubernetes/kept-output.ts'
import { apiJob, pageSchema } from '../../../src/launcher/plugins/kubernetes/objects.ts'
import type { KubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'

/** The environment of all programs of a container. Those of other accounts are not readable. */
const READ_ENVIRONMENTS = 'cat /proc/[0-9]*/environ 2>/dev/null; true'

/** The kinds of objects that people with few rights may read. */
const KINDS = ['jobs', 'pods', 'services', 'endpoints', 'events', 'configmaps']

/**
 * Returns the secrets in the environment of a session's programs, by their variable, and each in the forms in which it could
 * appear elsewhere.
 */
export async function secretsIn(
  { kubectl }: KubernetesNamespace,
  pod: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const command = ['sh', '-c', READ_ENVIRONMENTS]
  const text = await kubectl('exec', pod, '--container=job', '--', ...command)
  const pairs = text
    .split('\0')
    .map((pair) => [pair.replace(/=.*/s, ''), pair.replace(/^[^=]*=/, '')])
  const secrets = pairs.filter(([name = '']) => /KEY|TOKEN|SECRET|PASSWORD/.test(name))
  return new Map(
    secrets.map(([name = '', value = '']) => {
      const bytes = Buffer.from(value)
      return [name, [value, bytes.toString('base64').replace(/=+$/, ''), bytes.toString('hex')]]
    }),
  )
}

/** Returns all objects but secrets in the namespace, and all logs, by their place. */
export async function textsOf(
  { kubectl, kubernetes }: KubernetesNamespace,
  logs: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const objects = KINDS.map(
    async (kind) => [kind, await kubectl('get', kind, '--output=json')] as const,
  )
  const pods = (await kubectl('get', 'pods', '--output=name')).split('\n').filter(Boolean)
  // The pod of an ended job may be removed at any time.
  const outputs = pods.map(
    async (pod) => [pod, await kubectl('logs', pod).catch(() => '')] as const,
  )
  const jobs = pageSchema(apiJob).parse(JSON.parse(await kubectl('get', 'jobs', '--output=json')))
  const kept = jobs.items.map(
    (job) => [`job/${job.metadata.name}`, keptOutputOf(job)?.bytes.toString() ?? ''] as const,
  )
  return new Map([
    ...(await Promise.all([...objects, ...outputs])),
    ...kept,
    ['the logs of Kubernetes', kubernetes.logs()],
    ...logs.map((file) => [file, readFileSync(file, 'utf8')] as const),
  ])
}
