import type { Test } from 'tap'
import type { ApiUser } from '../../fixtures/api.ts'
import { startTestCluster, type TestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { kubernetesNamespace, type KubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'

/** Two nodes of Atelier whose Launcher cluster `pods` is the real Kubernetes. */
interface PodCluster {
  readonly cluster: TestCluster
  readonly one: TestNode
  readonly two: TestNode
  /** Signed in at the second node, so the first one may be killed. */
  readonly user: ApiUser
  readonly namespace: KubernetesNamespace
  /** Scripts at the same place in the pods. */
  readonly scripts: JobScripts
}

/**
 * Starts the nodes, and stops them when the test ends. `patch` changes the pods, and `ides` returns the folder of the IDEs,
 * which must be in the directory that it gets.
 */
export async function startPodCluster(
  t: Test,
  options: {
    readonly patch?: object
    readonly ides?: (directory: string) => Promise<string>
  } = {},
): Promise<PodCluster> {
  const namespace = await kubernetesNamespace(t, options)
  const { configFile, directory } = namespace
  const ides = await options.ides?.(directory)
  const cluster = await startTestCluster(t, {
    nodes: 2,
    settings: {
      cluster: { lease_seconds: 5 },
      // Many pods that start together slow down each other.
      sessions: { start_timeout_seconds: 1200 },
      launcher: { clusters: { pods: { type: 'kubernetes', config_file: configFile } } },
      ...(ides !== undefined && { ides: { directory: ides } }),
    },
  })
  const [one, two] = cluster.nodes
  if (one === undefined || two === undefined) throw new Error('a node is missing')
  const user = (await cluster.signIn(one)).at(two.address)
  await untilAllSeeAll(user, cluster)
  return { cluster, one, two, user, namespace, scripts: await JobScripts.in(directory) }
}
