import { FileServers } from '../api/files/file-servers.ts'
import { LocalFileServers } from '../api/files/local-file-servers.ts'
import { runInHelper } from '../api/files/run-in-helper.ts'
import { agentKey } from '../auth/credentials.ts'
import { AtelierError } from '../errors.ts'
import type { ExternalClusters } from '../launcher/external-clusters.ts'
import type { Launcher, LauncherClusters } from '../launcher/service/launcher.ts'
import { EndHelpers } from '../sessions/helper/end-helpers.ts'
import { helpersTag } from '../sessions/helper/helper-job.ts'
import { Helpers } from '../sessions/helper/helpers.ts'
import { homeCluster } from '../sessions/helper/home-cluster.ts'
import type { RunAs } from '../ides/environments/versions.ts'
import { runAsBy, type ScriptKind } from '../sessions/run-as.ts'
import { type Account, findAccount } from '../system/accounts/accounts.ts'
import type { Task } from '../system/task.ts'
import type { OpenedNode } from './joined-cluster.ts'

/** The services with which a node acts in the homes of users. Nothing is started. */
export interface HomeServices {
  readonly fileServers: FileServers
  /** Returns the function that runs scripts of this kind as users. */
  readonly runner: (kind: ScriptKind) => RunAs
  /** True if they work through helpers on an external cluster. */
  readonly usesHelpers: boolean
  readonly tasks: readonly Task[]
}

/** Creates the services that act in the homes of users: on this server, or through helpers. */
export function buildHomes(
  { live, clusterKey, program, log }: OpenedNode,
  parts: {
    readonly launcher: Launcher & LauncherClusters
    readonly externalClusters: Pick<ExternalClusters, 'standard'>
    readonly requireSameAccount: (user: string) => Promise<void>
  },
): HomeServices {
  const { launcher, externalClusters, requireSameAccount } = parts
  const { usesHelpers, cluster } = homeCluster(
    live.config.launcher.clusters,
    externalClusters.standard,
  )
  if (!usesHelpers) {
    const places = new LocalFileServers({ launcher, program, cluster })
    return {
      fileServers: new FileServers({ places, requireSameAccount }),
      runner: (kind) => runAsBy({ launcher, homeOf, cluster }, kind),
      usesHelpers,
      tasks: [],
    }
  }
  const tag = helpersTag(clusterKey.fingerprint)
  const uidOf = async (user: string) => (await accountOf(user)).uid
  const agentPorts = live.config.launcher.clusters[cluster]?.agent_ports
  const places = new Helpers({
    cluster,
    launcher,
    tag,
    agentPorts,
    keyOf: agentKey(clusterKey),
    uidOf,
    async needsTimeLimit() {
      if (live.config.launcher.clusters[cluster]?.type === 'kubernetes') return false
      return (await launcher.clusterInfo(cluster)).config.some(
        ({ name }) => name === 'timeLimitSeconds',
      )
    },
    log,
  })
  const fileServers = new FileServers({ places, requireSameAccount })
  return {
    fileServers,
    runner: (kind) => runInHelper(fileServers, kind),
    usesHelpers,
    tasks: [new EndHelpers({ cluster, launcher, tag, fileServers })],
  }
}

/** Returns the home directory of a user. Throws BAD_REQUEST if this server has no such account. */
export async function homeOf(user: string): Promise<string> {
  return (await accountOf(user)).home
}

async function accountOf(user: string): Promise<Account> {
  const account = await findAccount(user)
  if (account !== undefined) return account
  throw new AtelierError('BAD_REQUEST', `There is no account ${user} on this server.`)
}
