import type { Api } from '../../../api/api.ts'
import { FileServers } from '../../../api/files/file-servers.ts'
import { fileVersionRoutes } from '../../../api/files/file-versions.ts'
import { fileRoutes } from '../../../api/files/files.ts'
import { LocalFileServers } from '../../../api/files/local-file-servers.ts'
import { runInHelper } from '../../../api/files/run-in-helper.ts'
import { SessionBin } from '../../../api/files/session-bin.ts'
import { smallUploadRoutes } from '../../../api/files/small-uploads.ts'
import { transferRoutes } from '../../../api/files/transfers.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { Clients } from '../../../auth/clients.ts'
import { agentKey } from '../../../auth/credentials.ts'
import type { UserAccess } from '../../../auth/users/user-access.ts'
import { clustersOfType, defaultCluster } from '../../../config/launcher-clusters.ts'
import { isMultiUser } from '../../../config/session-users.ts'
import type { RunAs } from '../../../environments/versions.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import type { LauncherClient } from '../../../launcher/service/client.ts'
import { EndHelpers } from '../../../sessions/helper/end-helpers.ts'
import { helpersTag } from '../../../sessions/helper/helper-run.ts'
import { Helpers } from '../../../sessions/helper/helpers.ts'
import { homeCluster } from '../../../sessions/helper/home-cluster.ts'
import { runAsBy, type ScriptKind } from '../../../sessions/run-as.ts'
import { type Account, findAccount } from '../../../system/accounts/accounts.ts'
import { MissingAccount } from '../../../system/accounts/missing-account.ts'
import type { Task } from '../../../system/task.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { WorkSubject } from '../work/work.ts'

interface HomesDeps {
  readonly work: WorkSubject
  readonly launcher: LauncherClient
  readonly externalClusters: ExternalClusters
  readonly accounts: UserAccess
  readonly audit: Audit
  readonly clientOf: Clients['clientOf']
}

/** The means with which a node acts in the homes of users. */
interface HomeAccess {
  readonly fileServers: FileServers
  /** Returns the function that runs scripts of this kind as users. */
  readonly runner: (kind: ScriptKind) => RunAs
  /** True if they work through helpers on an external cluster. */
  readonly usesHelpers: boolean
  readonly tasks: readonly Task[]
}

export type HomesSubject = ReturnType<typeof wireHomes>

/** The files of users, and the scripts that run in their homes. */
export function wireHomes(opened: OpenedNode, deps: HomesDeps) {
  const { audit, clientOf } = deps
  const { fileServers, runner, usesHelpers, tasks } = homeAccess(opened, deps)
  const { config } = opened.live
  const isInPods = clustersOfType(config, 'kubernetes').includes(defaultCluster(config))
  const sharesHomes = isMultiUser(config) && !(usesHelpers && isInPods)
  const { sessionStore: store, sessionCache } = deps.work
  const { node, log } = opened
  const sessionBin = new SessionBin({ fileServers, store, sessionCache, node, log })
  return {
    fileServers,
    sessionBin,
    runner,
    usesHelpers,
    routes(api: Api) {
      fileRoutes(api, { fileServers, sessionBin, audit, clientOf, sharesHomes })
      fileVersionRoutes(api, { fileServers, historyMib: opened.live.config.ides.history_mib })
      smallUploadRoutes(api, { fileServers, audit, clientOf })
      transferRoutes(api, { fileServers, audit, clientOf })
    },
    tasks,
  }
}

/** Reaches the homes on this server, or through helpers. */
function homeAccess(
  { live, clusterKey, program, log }: OpenedNode,
  { launcher, externalClusters, accounts }: HomesDeps,
): HomeAccess {
  const requireSameAccount = (user: string) => accounts.requireSameAccount(user)
  const { usesHelpers, cluster } = homeCluster(
    live.config.launcher.clusters,
    externalClusters.standard,
  )
  if (!usesHelpers) {
    const places = new LocalFileServers({ launcher, program, cluster })
    return {
      fileServers: new FileServers({ locator: places, startsQuickly: true, requireSameAccount }),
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
  const fileServers = new FileServers({ locator: places, requireSameAccount })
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
  throw new MissingAccount(user)
}
