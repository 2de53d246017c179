import type Router from '@koa/router'
import type { Api } from '../../../api/api.ts'
import { type ConnectAttempt, credentialRoutes } from '../../../api/credentials/credentials.ts'
import { runRoutes } from '../../../api/credentials/run-routes.ts'
import { secretRoutes } from '../../../api/credentials/secrets.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { Clients } from '../../../auth/clients.ts'
import { AttemptCookies } from '../../../auth/openid/attempts.ts'
import { SealedText } from '../../../auth/sealed-text.ts'
import { sourceOf, usesSource } from '../../../config/tables/credentials-table.ts'
import { Connections } from '../../../credentials/connections/connections.ts'
import { Credentials } from '../../../credentials/credentials.ts'
import { SigningKeys } from '../../../credentials/issuer/signing-keys.ts'
import type { Tickets } from '../../../credentials/kerberos/tickets.ts'
import { type Run, RunKeys } from '../../../credentials/run-keys.ts'
import { SecretBox } from '../../../credentials/secrets/secret-box.ts'
import { Secrets } from '../../../credentials/secrets/secrets.ts'
import {
  keptStore,
  signingKeyStore,
} from '../../../database/stores/credentials/credential-stores.ts'
import { secretStore } from '../../../database/stores/credentials/secret-store.ts'
import type { WorkbenchJob } from '../../../jobs/workbench-job.ts'
import type { ExternalClusters } from '../../../launcher/external-clusters.ts'
import { type Session } from '../../../sessions/session.ts'
import { isFinal } from '../../../placement/session-state.ts'
import { findGroups } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import { apiAddresses } from '../work/external.ts'
import type { SignInSubject } from './sign-in.ts'
import type { WorkSubject } from '../work/work.ts'

/** Returns the current run of a session or job. */
export function runOf(work: Session | WorkbenchJob): Run {
  const { id, epoch, user, cluster } = work
  const since = 'ide' in work ? work.startedAt : work.createdAt
  return { kind: 'ide' in work ? 'session' : 'job', id, epoch, user, cluster, since }
}

interface CredentialsDeps {
  readonly work: WorkSubject
  readonly signIn: SignInSubject
  readonly clients: Clients
  readonly tickets: Tickets
  readonly externalClusters: ExternalClusters
  readonly audit: Audit
  /** Returns the address of this node on its own server. */
  readonly address: () => string
}

/** Credentials and secrets of sessions and jobs for other services. */
export function wireCredentials(
  { live, clusterKey, database, joined, log }: OpenedNode,
  { work, signIn, clients, tickets, externalClusters, audit, address }: CredentialsDeps,
) {
  const { sessionCache, runningJobs } = work
  const { accounts, users } = signIn
  const { clientOf, isSecure } = clients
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
  const find = (kind: string, id: string) => {
    const row = kind === 'session' ? sessionCache.get(id) : runningJobs.get(id)
    return row === undefined || ('ide' in row && isFinal(row.state)) ? undefined : runOf(row)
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
    secrets,
    variablesOf: (row: Session | WorkbenchJob) => {
      if (!('ide' in row)) return credentials.variablesOf(runOf(row), row.environment)
      const named = row.app?.publication?.secrets
      return named
        ? credentials.variablesOfApp(runOf(row), named)
        : credentials.variablesOf(runOf(row), {})
    },
    routes(api: Api) {
      credentialRoutes(api, routeParts)
      secretRoutes(api, { secrets, audit, clientOf })
    },
    openRoutes: (router: Router) => runRoutes(router, routeParts),
    tasks: [signingKeys, connections],
  }
}
