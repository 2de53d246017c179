import type { Config } from '../config.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { TakeOver } from '../nodes/take-over.ts'
import { ExternalSessionJobs } from '../sessions/external/external-session-jobs.ts'
import { Heartbeats } from '../sessions/external/heartbeats.ts'
import type { StepLimits } from '../sessions/next-step.ts'
import { reconcilerOf, ReconcileSessions } from '../sessions/reconcile-sessions.ts'
import type { JobServices } from './build-jobs.ts'
import type { SessionServices } from './build-sessions.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Task } from '../system/task.ts'

/**
 * Creates the tasks that manage sessions and jobs on external clusters; none if no such cluster is
 * configured. `hint` runs a task soon.
 */
export function externalTasks(
  { node, live, log, joined }: OpenedNode,
  parts: {
    readonly launcher: Launcher & LauncherClusters
    readonly sessionServices: SessionServices
    readonly jobServices: JobServices
    readonly limits: () => StepLimits
    readonly hint: (task: string) => void
  },
): readonly Task[] {
  const { launcher, sessionServices, jobServices, limits, hint } = parts
  const { externalClusters, sessionCache, agents, usage, store, jobs, agentKeyOf } = sessionServices
  const { membership, nodes } = joined
  if (externalClusters.names.length === 0) return []
  const heartbeats = new Heartbeats({
    node,
    sessionCache,
    agents,
    usage,
    news: ({ cluster }) => {
      if (externalClusters.has(cluster)) hint(reconcilerOf(cluster))
    },
  })
  return [
    heartbeats,
    ...externalClusters.names.map(
      (cluster) =>
        new ReconcileSessions({
          node,
          store,
          sessionCache,
          cluster,
          isOwn: (session) => session.node === node && session.cluster === cluster,
          jobs: new ExternalSessionJobs({
            cluster,
            agentPorts: live.config.launcher.clusters[cluster]?.agent_ports,
            jobs,
            launcher,
            agents,
            heartbeats,
            store,
            keyOf: agentKeyOf,
            addresses: () =>
              apiAddresses(live.config, [
                membership.local,
                ...membership.members().filter(({ name, state }) => {
                  return name !== node && state !== 'failed'
                }),
              ]),
          }),
          limits,
          log,
          again: () => hint(reconcilerOf(cluster)),
        }),
    ),
    new TakeOver({
      node,
      nodes,
      membership,
      clusters: externalClusters,
      sessions: store,
      jobs: jobServices.store,
      sessionCache,
      unfinished: jobServices.unfinished,
      log,
    }),
  ]
}

/**
 * Returns the URLs at which programs on other hosts reach the API: a URL of the whole cluster, or those of
 * the nodes.
 */
export function apiAddresses(
  config: Pick<Config, 'routing' | 'peer' | 'server'>,
  nodes: readonly { readonly url: string }[],
): readonly string[] {
  const { peer, server } = config
  const url = config.routing.internal_url ?? config.routing.public_url
  if (url !== undefined) return [url]
  return nodes.map(({ url: own }) => {
    if (peer.port === undefined) return own
    // The URL leads to the port for nodes, which does not answer others.
    const scheme = server.certificate_file === undefined ? 'http' : 'https'
    return `${scheme}://${new URL(own).hostname}:${server.port}`
  })
}
