import type { Config } from '../../../config.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { TakeOver } from '../../../nodes/take-over.ts'
import { ExternalSessionRuns } from '../../../sessions/external/external-session-runs.ts'
import { Heartbeats } from '../../../sessions/external/heartbeats.ts'
import { reconcilerOf, ReconcileSessions } from '../../../sessions/reconcile-sessions.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import type { SessionsSubject } from './sessions.ts'
import type { WorkSubject } from './work.ts'

interface ExternalDeps {
  readonly work: WorkSubject
  readonly sessionSubject: SessionsSubject
  readonly launcher: LauncherClient
  readonly externalClusters: ExternalClusters
  readonly hint: NodeControls['hint']
}

/** Managing sessions and jobs on external clusters. Without such a cluster, there are no tasks. */
export function wireExternal(
  { node, live, log, joined }: OpenedNode,
  { work, sessionSubject, launcher, externalClusters, hint }: ExternalDeps,
) {
  const { sessionStore: store, sessionCache, jobStore, runningJobs } = work
  const { agents, usage, sessionRuns, agentKeyOf, stepLimits } = sessionSubject
  const { membership, nodes } = joined
  if (externalClusters.names.length === 0) return { reconcilers: [], tasks: [] }
  const heartbeats = new Heartbeats({
    node,
    sessionCache,
    agents,
    usage,
    news: ({ cluster }) => {
      if (externalClusters.has(cluster)) hint(reconcilerOf(cluster))
    },
  })
  const reconcilers = externalClusters.names.map(
    (cluster) =>
      new ReconcileSessions({
        node,
        store,
        sessionCache,
        cluster,
        isOwn: (session) => session.node === node && session.cluster === cluster,
        runs: new ExternalSessionRuns({
          cluster,
          agentPorts: live.config.launcher.clusters[cluster]?.agent_ports,
          runs: sessionRuns,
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
        limits: stepLimits,
        log,
        again: () => hint(reconcilerOf(cluster)),
      }),
  )
  const takeOver = new TakeOver({
    node,
    nodes,
    membership,
    clusters: externalClusters,
    sessions: store,
    jobs: jobStore,
    sessionCache,
    unfinished: runningJobs,
    log,
  })
  return { reconcilers, tasks: [heartbeats, ...reconcilers, takeOver] }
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
