import type Router from '@koa/router'
import type { Api } from '../../api/api.ts'
import { type ConnectAttempt, credentialRoutes } from '../../api/credentials/credentials.ts'
import { runRoutes } from '../../api/credentials/run-routes.ts'
import type { Audit } from '../../audit/audit-event.ts'
import { AttemptCookies } from '../../auth/openid/attempts.ts'
import { SealedText } from '../../auth/sealed-text.ts'
import { sourceOf, usesSource } from '../../config/tables/credentials-table.ts'
import { Connections } from '../../credentials/connections/connections.ts'
import { Credentials } from '../../credentials/credentials.ts'
import { SigningKeys } from '../../credentials/issuer/signing-keys.ts'
import { Tickets } from '../../credentials/kerberos/tickets.ts'
import { type Run, RunKeys } from '../../credentials/run-keys.ts'
import { keptStore, signingKeyStore } from '../../database/stores/credentials/credential-stores.ts'
import type { WorkbenchJob } from '../../jobs/workbench-job.ts'
import { isFinal, type Session } from '../../sessions/session.ts'
import { findGroups } from '../../system/accounts/accounts.ts'
import { apiAddresses } from '../build-external.ts'
import type { JobServices } from '../build-jobs.ts'
import type { SessionServices } from '../build-sessions.ts'
import type { SignInServices } from '../build-sign-in.ts'
import type { OpenedNode } from '../joined-cluster.ts'
import { secretRoutes } from '../../api/credentials/secrets.ts'
import { SecretBox } from '../../credentials/secrets/secret-box.ts'
import { Secrets } from '../../credentials/secrets/secrets.ts'
import { secretStore } from '../../database/stores/credentials/secret-store.ts'

/** Returns the current run of a session or job. */
export function runOf(work: Session | WorkbenchJob): Run {
  const { id, epoch, user, cluster } = work
  const since = 'ide' in work ? work.startedAt : work.createdAt
  return { kind: 'ide' in work ? 'session' : 'job', id, epoch, user, cluster, since }
}

/** Credentials of sessions and jobs for other services. `address` returns that of this node for its own server. */
export function wireCredentials(
  { live, clusterKey, database, joined, log }: OpenedNode,
  parts: Pick<SignInServices, 'accounts' | 'users' | 'clientOf' | 'isSecure'> &
    Pick<SessionServices, 'sessionCache' | 'externalClusters'> &
    Pick<JobServices, 'unfinished' | 'variables'> & {
      readonly audit: Audit
      readonly address: () => string
    },
) {
  const { sessionCache, unfinished, externalClusters, audit, address } = parts
  const { accounts, users, clientOf, isSecure } = parts
  const seal = (purpose: string) => new SealedText({ clusterKey, purpose })
  const kept = keptStore(database)
  const signingKeys = new SigningKeys({
    store: signingKeyStore(database, clusterKey.fingerprint),
    seal: seal('signing keys'),
    isUsed: () => usesSource(live.config, 'issuer'),
  })
  const connections = new Connections({
    store: kept,
    seal: seal('OAuth connections'),
    services: () =>
      Object.entries(live.config.credentials).filter(([, table]) => sourceOf(table) === 'oauth'),
    audit,
    log,
  })
  const tickets = new Tickets({
    store: kept,
    seal: seal('Kerberos tickets'),
    named: () =>
      Object.entries(live.config.credentials).find(([, { kind }]) => kind === 'kerberos')?.[0],
    log,
  })
  const find = (kind: string, id: string) => {
    const work = kind === 'session' ? sessionCache.get(id) : unfinished.get(id)
    return work === undefined || ('ide' in work && isFinal(work.state)) ? undefined : runOf(work)
  }
  const secrets = new Secrets({
    store: secretStore(database),
    box: new SecretBox(clusterKey),
    groupsOf: findGroups,
  })
  const credentials = new Credentials({
    secrets,
    signingKeys,
    connections,
    tickets,
    accounts,
    users,
    audit,
    live,
    runKeys: new RunKeys({ clusterKey, find }),
    groupsOf: findGroups,
    addresses(cluster) {
      const members = joined.membership.members().filter(({ state }) => state !== 'failed')
      const all = apiAddresses(live.config, members)
      return externalClusters.has(cluster) ? all : [address(), ...all]
    },
  })
  const attempts = new AttemptCookies<ConnectAttempt>({ clusterKey, method: 'connect' })
  const routeParts = {
    live,
    credentials,
    signingKeys,
    connections,
    kept,
    attempts,
    isSecure,
    clientOf,
    audit,
  }
  return {
    tickets,
    variablesOf: (work: Session | WorkbenchJob) =>
      credentials.variablesOf(runOf(work), 'ide' in work ? {} : work.environment),
    routes(api: Api) {
      credentialRoutes(api, routeParts)
      secretRoutes(api, { secrets, audit, clientOf })
    },
    openRoutes: (router: Router) => runRoutes(router, routeParts),
    tasks: [signingKeys, tickets, connections, parts.variables],
  }
}
