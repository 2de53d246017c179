import type { Test } from 'tap'
import type { Release } from '../chart/chart-release.ts'

/** Gives the namespace a quota, limits and the Pod Security standard "restricted". */
export async function restrict(release: Release): Promise<void> {
  const label = 'pod-security.kubernetes.io/enforce=restricted'
  await release.kubectl('label', 'namespace', release.namespace, label)
  const hard = {
    'requests.cpu': '2',
    'requests.memory': '8Gi',
    'limits.cpu': '16',
    'limits.memory': '16Gi',
    pods: '10',
    services: '8',
  }
  const limits = [
    {
      type: 'Container',
      default: { cpu: '1', memory: '512Mi' },
      defaultRequest: { cpu: '10m', memory: '64Mi' },
      max: { cpu: '2', memory: '4Gi' },
    },
  ]
  const common = { apiVersion: 'v1', metadata: { name: 'site' } }
  await release.create(
    { ...common, kind: 'ResourceQuota', spec: { hard } },
    { ...common, kind: 'LimitRange', spec: { limits } },
  )
}

/** Lets the node offer one device until the test ends, as the plugin of a GPU does. Returns the name of its resource. */
export async function offerGpu(t: Test, release: Release): Promise<string> {
  const resource = `example.com/${release.namespace}`
  const offer = (count: string | null) => {
    const amounts = { [resource]: count }
    const patch = JSON.stringify({ status: { capacity: amounts, allocatable: amounts } })
    return release.kubectl(
      'patch',
      'node/node',
      '--subresource=status',
      '--type=merge',
      '-p',
      patch,
    )
  }
  await offer('1')
  t.teardown(() => offer(null))
  return resource
}

interface Item {
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly labels: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly status?: { readonly phase?: string }
}

/** Returns the pods, Services and Secrets of sessions and jobs. A running helper of the page Files has not ended, and is left out. */
export async function objectsOfWork(release: Release): Promise<readonly string[]> {
  const selector = '--selector=app.kubernetes.io/managed-by=atelier'
  const text = await release.kubectl('get', 'jobs,pods,services,secrets', selector, '--output=json')
  const { items: all } = JSON.parse(text) as { items: readonly Item[] }
  const idOf = ({ metadata }: Item) => metadata.labels['atelier/job']
  const running = all.filter(({ status }) => status?.phase === 'Running').map(idOf)
  const helpers = all
    .filter((each) => each.metadata.annotations?.['atelier/record']?.includes('"name":"helper"'))
    .map(idOf)
    .filter((id) => running.includes(id))
  return all
    .filter((each) => each.kind !== 'Job' && !helpers.includes(idOf(each)))
    .map(({ kind, metadata }) => `${kind} ${metadata.name}`)
}
