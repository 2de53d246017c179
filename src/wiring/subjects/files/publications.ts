import type { Api } from '../../../api/api.ts'
import { resultReader } from '../../../api/publications/bundles.ts'
import type { ReaderDeps } from '../../../api/publications/check-readers.ts'
import { publicationFileRoutes } from '../../../api/publications/publication-files.ts'
import { PublicationViews } from '../../../api/publications/publication-views.ts'
import { publicationRoutes } from '../../../api/publications/publications.ts'
import { publishJobRoutes, type PublishJobDeps } from '../../../api/publications/publish-jobs.ts'
import { publishRoutes } from '../../../api/publications/publish.ts'
import type { Audit } from '../../../audit/audit-event.ts'
import type { Clients } from '../../../auth/clients.ts'
import { usesProvider } from '../../../config/tables/auth-table.ts'
import type { Secrets } from '../../../credentials/secrets/secrets.ts'
import { publicationStore } from '../../../database/stores/publications/publication-store.ts'
import { teamStore } from '../../../database/stores/teams/team-store.ts'
import type { Outbox } from '../../../deliveries/mail/outbox.ts'
import { AtelierError } from '../../../errors.ts'
import { hasSucceeded } from '../../../jobs/job-outcome.ts'
import { findOlderNode, PUBLICATIONS_LEVEL } from '../../../nodes/cluster-node.ts'
import type { Limits } from '../../../placement/limits.ts'
import { AppSessions } from '../../../publications/apps/app-sessions.ts'
import { ReconcileApps } from '../../../publications/apps/reconcile-apps.ts'
import { Waker } from '../../../publications/apps/waker.ts'
import { FollowSchedules } from '../../../publications/documents/follow-schedules.ts'
import { KnownPublications } from '../../../publications/known-publications.ts'
import { PublicationAccess } from '../../../publications/publication-access.ts'
import { Publisher } from '../../../publications/publisher.ts'
import { VersionFiles } from '../../../publications/version-files.ts'
import { Visits } from '../../../publications/visits.ts'
import { groupsOf, nameService } from '../../../system/accounts/accounts.ts'
import type { OpenedNode } from '../../joined-cluster.ts'
import type { NodeControls } from '../../subject.ts'
import type { SignInSubject } from '../access/sign-in.ts'
import type { SessionsSubject } from '../work/sessions.ts'
import type { WorkSubject } from '../work/work.ts'
import { homeOf, type HomesSubject } from './homes.ts'

const CLEAN_UP_MS = 10 * 60_000

interface PublicationsDeps {
  readonly work: WorkSubject
  readonly signIn: SignInSubject
  readonly sessionSubject: SessionsSubject
  readonly homes: HomesSubject
  readonly jobs: Pick<PublishJobDeps, 'workbenchJobs' | 'jobFiles' | 'jobTexts' | 'isJobComplete'>
  readonly schedules: PublishJobDeps['schedules']
  readonly secrets: Secrets
  readonly userLimits: Limits
  readonly outbox: Outbox
  readonly audit: Audit
  readonly clientOf: Clients['clientOf']
  readonly hint: NodeControls['hint']
}

export type PublicationsSubject = ReturnType<typeof wirePublications>

/** Documents and apps at lasting addresses. The gateway serves them. */
export function wirePublications(opened: OpenedNode, deps: PublicationsDeps) {
  const { live, database, joined, log } = opened
  const { work, homes, audit, hint } = deps
  const { sessionCache, sessionStore } = work
  const { sessions, sharing } = deps.sessionSubject
  const { accounts, users } = deps.signIn
  const store = publicationStore(database)
  const known: KnownPublications = new KnownPublications({
    store,
    log,
    onChange(id) {
      void access.check(id)
      hint('reconcile-apps', id)
    },
  })
  const access = new PublicationAccess({
    known,
    groupsOf,
    isLocked: (user) => users.get(user)?.lock != null,
    hasAccess: async (user) => (await accounts.judge(user)).admitted,
    sharing: () => sharing.allowed,
  })
  const publisher = new Publisher({
    store,
    known,
    limits: deps.userLimits,
    requireUpgraded() {
      const older = findOlderNode(joined.nodes.all(), PUBLICATIONS_LEVEL)
      if (older === undefined) return
      const message = `Publishing needs all nodes to be upgraded, but ${older.name} has release ${older.version}.`
      throw new AtelierError('PUBLISHING_NOT_ALLOWED', message)
    },
  })
  const mail: Outbox['add'] = async (sent) => {
    if (live.config.mail.host !== undefined) await deps.outbox.add(sent)
  }
  const appSessions = new AppSessions({ sessionCache, sessions })
  const reconciler = new ReconcileApps({
    store,
    known,
    access,
    publisher,
    appSessions,
    sessions,
    sessionCache,
    sessionStore,
    mail,
  })
  const followSchedules = new FollowSchedules({
    store,
    known,
    jobs: work.jobStore,
    publisher,
    withResult: resultReader(homes.fileServers),
    mail,
    audit,
    onError: (err, publication) =>
      log.warn({ err, publication }, 'cannot publish the result of a schedule'),
  })
  sessionCache.on(
    'changed',
    ({ app }) => app?.publication && hint('reconcile-apps', app.publication.id),
  )
  sessionCache.on(
    'removed',
    ({ app }) => app?.publication && hint('reconcile-apps', app.publication.id),
  )
  work.runningJobs.on(
    'changed',
    (job) => hasSucceeded(job) && (job.schedule ?? job.firstJob) && hint('publish-results'),
  )
  live.onChange(() => void access.run())
  const files = new VersionFiles({ store })
  const services = { store, known, access, publisher, files, appSessions }
  return {
    ...services,
    waker: new Waker({ known, appSessions, reconciler }),
    visits: new Visits({ store, audit }),
    routes: (api: Api) => addRoutes(api, opened, deps, services),
    tasks: [
      access,
      reconciler,
      followSchedules,
      { name: 'read-publications', period: 30_000, run: () => known.readAll() },
      { name: 'clean-publications', period: CLEAN_UP_MS, run: () => store.removeLeftovers() },
    ],
  }
}

function addRoutes(
  api: Api,
  opened: OpenedNode,
  deps: PublicationsDeps,
  services: {
    readonly store: ReturnType<typeof publicationStore>
    readonly known: KnownPublications
    readonly access: PublicationAccess
    readonly publisher: Publisher
    readonly files: VersionFiles
    readonly appSessions: AppSessions
  },
): void {
  const { live } = opened
  const { store, known, access, publisher, files, appSessions } = services
  const { fileServers } = deps.homes
  const publishing = {
    ...readerChecks(opened, deps),
    publisher,
    views: new PublicationViews({
      known,
      access,
      appSessions,
      publicUrl: () => live.config.routing.public_url,
    }),
    ownPublications: (user: string) => store.ofUser(user),
  }
  publicationRoutes(api, { ...publishing, known, store })
  publishRoutes(api, {
    ...publishing,
    fileServers,
    secrets: deps.secrets,
    versions: (id) => store.versions(id),
    sessionCache: deps.work.sessionCache,
    clientOf: deps.clientOf,
    appDomain: () => live.config.routing.app_domain,
    isShared: live.config.routing.public_url !== undefined,
  })
  publishJobRoutes(api, {
    ...publishing,
    ...deps.jobs,
    schedules: deps.schedules,
    store,
    fileServers,
    homeOf,
  })
  publicationFileRoutes(api, { known, access, files, fileServers, homeOf })
}

function readerChecks(
  { live, database }: OpenedNode,
  { signIn, sessionSubject }: PublicationsDeps,
): ReaderDeps {
  const hasProvider = usesProvider(live.config.auth.method)
  const teams = teamStore(database)
  return {
    accounts: signIn.accounts,
    sharing: sessionSubject.sharing,
    nameOf: signIn.nameOf,
    hasProvider,
    hasTeam: async (name) => (await teams.list(name)).length > 0,
    async hasGroup(name) {
      const identities = hasProvider ? [...(await signIn.claims.all()).values()] : []
      return (
        identities.some(({ groups }) => groups.includes(name)) ||
        (await nameService.findGroup(name)) !== undefined
      )
    },
  }
}
