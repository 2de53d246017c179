import { bodyParser } from '@koa/bodyparser'
import Router from '@koa/router'
import Koa from 'koa'
import helmet from 'koa-helmet'
import { Api } from './api.ts'
import { assetsElsewhere } from './assets-elsewhere.ts'
import { runningRoutes } from './sessions/running.ts'
import {
  atFallbackNode,
  atHolder,
  atJobsNode,
  errorAnswers,
  genuineHops,
  ownOrigin,
  unreadableBody,
} from './middleware.ts'
import { auditRoutes } from './admin/audit.ts'
import { auditedRequests, auditedTokens } from './admin/audited-requests.ts'
import { credentialRoutes } from './credentials/credentials.ts'
import { runRoutes } from './credentials/run-routes.ts'
import { dashboardRoutes } from './admin/dashboard.ts'
import { diskRoutes } from './disks/disks.ts'
import { documentRoutes } from './document.ts'
import { eventRoutes } from './events.ts'
import { FailureLimit, RateLimit } from './rate-limit.ts'
import { healthRoutes } from './health.ts'
import { historyRoutes } from './admin/history.ts'
import { usageRoutes } from './admin/usage.ts'
import { appRoutes } from './sessions/apps.ts'
import { siteRoutes } from './site/site.ts'
import { ideRoutes } from './sessions/ides.ts'
import { fileRoutes } from './files/files.ts'
import { transferRoutes } from './files/transfers.ts'
import { jobChoiceRoutes } from './jobs/job-choices.ts'
import { jobDirectiveRoutes } from './jobs/job-directives.ts'
import { jobRoutes } from './jobs/jobs.ts'
import { jobDownloadRoutes } from './jobs/job-download.ts'
import { jobLineRoutes } from './jobs/job-lines.ts'
import { jobOutputRoutes } from './jobs/job-output.ts'
import { jobOutputEventRoutes } from './jobs/job-output-events.ts'
import { jobProgramRoutes } from './jobs/job-programs.ts'
import { jobTextRoutes } from './jobs/job-text.ts'
import { jobTaskRoutes } from './jobs/job-tasks.ts'
import { jobUsageRoutes } from './jobs/job-usage.ts'
import { metricsRoutes } from './nodes/metrics.ts'
import { keepRoutes } from './sessions/keep.ts'
import { restartRoutes } from './sessions/restart.ts'
import { sessionRoutes } from './sessions/sessions.ts'
import { sessionChoiceRoutes } from './sessions/cluster-choices.ts'
import { ClusterOutlook } from './sessions/cluster-outlook.ts'
import { limitRoutes } from './sessions/limits.ts'
import { gpuRoutes } from './nodes/gpus.ts'
import { launcherRoutes } from './nodes/launcher.ts'
import { meRoutes } from './sign-in/me.ts'
import { outputRoutes } from './sessions/output.ts'
import { nodeEventRoutes } from './nodes/node-events.ts'
import { nodeRoutes } from './nodes/nodes.ts'
import { noticeRoutes } from './admin/notices.ts'
import { OpenStreams, STREAMS_MOST } from './event-stream.ts'
import { peerRoutes } from './nodes/peer.ts'
import { portRoutes } from './sessions/ports.ts'
import { manual } from './manual.ts'
import { withRoles } from './others.ts'
import { pages } from './pages.ts'
import { profileRoutes } from './sessions/profiles.ts'
import { projectRoutes } from './files/projects.ts'
import { scheduleRoutes } from './jobs/schedules.ts'
import { signedIn } from './sign-in/signed-in.ts'
import { signInRoutes } from './sign-in/sign-in.ts'
import { passwordRoutes } from './sign-in/sign-in-password.ts'
import { proxiedRoutes } from './sign-in/sign-in-proxied.ts'
import { samlRoutes } from './sign-in/sign-in-saml.ts'
import { samlReturn } from './sign-in/saml-return.ts'
import { signOutRoutes } from './sign-in/sign-out.ts'
import { clientRoutes } from './sign-in/client.ts'
import { sshHostRoutes } from './sessions/ssh-hosts.ts'
import { teamRoutes } from './teams/teams.ts'
import { tokenRoutes } from './sign-in/tokens.ts'
import { sessionLogRoutes } from './users/session-log.ts'
import { personalDataRoutes } from './users/personal-data.ts'
import { userChangeRoutes } from './users/user-changes.ts'
import { userRoutes } from './users/users.ts'
import { webhookRoutes } from './jobs/webhooks.ts'
import { versionRoutes } from './sessions/versions.ts'
import type { ControlParts } from './control-parts.ts'

/**
 * Builds the control plane (pages and API). The middleware is listed in the order in which requests
 * pass through it.
 */
export function controlApp(parts: ControlParts): Koa {
  const { signIn, sessions, cluster } = parts
  const { isFromPeer, clientOf } = signIn
  const { reports, usage } = sessions
  const app = new Koa()
  app.silent = true

  app.use(errorAnswers(cluster.log))
  app.use(securityHeaders())
  app.use(genuineHops({ isFromPeer }))
  const health = new Router()
  healthRoutes(health, cluster)
  metricsRoutes(health, cluster, { isOpen: false })
  runRoutes(health, parts.credentials)
  app.use(health.routes())
  app.use(peerRoutes({ ...cluster, isFromPeer, reports, usage }).routes())

  app.use(samlReturn({ ...cluster, ways: signIn.ways }))
  app.use(ownOrigin())
  for (const middleware of apiOf(parts).middleware()) app.use(middleware)
  app.use(assetsElsewhere({ ...cluster, isFromPeer, clientOf }))
  app.use(manual(cluster))
  app.use(pages(cluster, signIn))
  return app
}

/** Builds the API with all its operations. */
export function apiOf(parts: ControlParts): Api {
  const { signIn, cluster, admin } = parts
  const { signIns, isFromPeer, accounts, clientOf, audit } = signIn
  const { launcher, userLimits, profiles, externalClusters, gpuPool } = parts.sessions
  const choices = { launcher, userLimits, profiles, externalClusters, gpuPool }
  const outlook = new ClusterOutlook({ launcher: cluster.launcher, externalClusters })
  const sessions = { ...parts.sessions, extras: { ...parts.sessions.extras, outlook } }
  const jobs = { ...parts.jobs, ...choices, jobExtras: { ...parts.jobs.jobExtras, outlook } }
  const requests = new RateLimit({ perMinute: signIn.limits.requests })
  const { failures, tokenFailures, accountFailures } = failureLimits(signIn)
  const api = new Api({
    signedIn: withRoles(
      signIn,
      auditedTokens(signIn, signedIn({ ...signIn, failures: tokenFailures })),
    ),
    limited: requests.ofUser(),
    atFallbackNode: atFallbackNode({ ...cluster, signIns, isFromPeer }),
    readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '100kb', onError: unreadableBody }),
    atHolder: atHolder(sessions),
    atJobsNode: atJobsNode(jobs),
    audited: auditedRequests(signIn),
    requireTerms: (user) => signIn.terms.require(user),
    openStreams: new OpenStreams({ most: STREAMS_MOST }),
    stopping: cluster.stopping,
  })
  documentRoutes(api, signIn)
  signInRoutes(api, { ...signIn, failures })
  passwordRoutes(api, { ...signIn, failures, accountFailures })
  proxiedRoutes(api, signIn)
  samlRoutes(api, { ...signIn, failures })
  signOutRoutes(api, signIn)
  meRoutes(api, signIn)
  siteRoutes(api, signIn)
  ideRoutes(api, sessions)
  appRoutes(api, sessions)
  versionRoutes(api, sessions)
  profileRoutes(api, sessions)
  sessionChoiceRoutes(api, sessions)
  limitRoutes(api, sessions)
  sessionRoutes(api, { ...sessions, clientOf })
  jobRoutes(api, jobs)
  jobLineRoutes(api, jobs)
  jobDownloadRoutes(api, jobs)
  jobOutputEventRoutes(api, jobs)
  jobUsageRoutes(api, jobs)
  jobProgramRoutes(api, jobs)
  jobTextRoutes(api, jobs)
  jobTaskRoutes(api, jobs)
  jobChoiceRoutes(api, jobs)
  jobDirectiveRoutes(api, jobs)
  fileRoutes(api, { ...sessions, clientOf, audit })
  transferRoutes(api, { ...sessions, clientOf, audit })
  teamRoutes(api, parts.teams)
  scheduleRoutes(api, { ...jobs, clientOf, audit })
  webhookRoutes(api, jobs)
  keepRoutes(api, sessions)
  restartRoutes(api, sessions)
  outputRoutes(api, sessions)
  portRoutes(api, { ...sessions, accounts, clientOf })
  runningRoutes(api, sessions)
  sshHostRoutes(api, sessions)
  eventRoutes(api, {
    ...sessions,
    runningJobs: jobs.runningJobs,
    jobExtras: jobs.jobExtras,
    nodeNews: cluster.nodeNews,
    notices: admin.notices,
  })
  tokenRoutes(api, signIn)
  credentialRoutes(api, parts.credentials)
  clientRoutes(api, signIn)
  launcherRoutes(api, cluster)
  jobOutputRoutes(api, sessions)
  nodeRoutes(api, { ...cluster, extras: sessions.extras })
  nodeEventRoutes(api, cluster)
  const gpus = {
    nodes: cluster.nodes,
    sessionCache: sessions.sessionCache,
    runningJobs: jobs.runningJobs,
  }
  gpuRoutes(api, gpus)
  dashboardRoutes(api, { ...admin, ...gpus })
  diskRoutes(api, sessions, parts.teams.directory)
  historyRoutes(api, admin)
  usageRoutes(api, admin)
  noticeRoutes(api, admin)
  auditRoutes(api, admin)
  userRoutes(api, parts.users)
  sessionLogRoutes(api, parts.users)
  userChangeRoutes(api, parts.users, parts.teams.teams)
  personalDataRoutes(api, parts.users, parts.teams.teams)
  projectRoutes(api, sessions)
  return api
}

/** Creates the limits for wrong passwords, links and API tokens. */
function failureLimits({ limits, clientOf, wrongSecrets, log }: ControlParts['signIn']) {
  const signIns = new RateLimit({ perMinute: limits.signIns })
  const failures = new FailureLimit({
    limit: signIns,
    clientOf,
    onFailure: (address) => {
      wrongSecrets.add('sign-in')
      // Leave out the user name: users sometimes type their password there.
      log.info({ address }, 'sign-in failed')
    },
  })
  // Counted separately, so that a program with an expired token does not block sign-ins from the
  // same address.
  const wrongTokens = new RateLimit({ perMinute: limits.signIns })
  const tokenFailures = new FailureLimit({
    limit: wrongTokens,
    clientOf,
    onFailure: (address) => {
      wrongSecrets.add('token')
      log.info({ address }, 'invalid API token')
    },
  })
  // Counted per account, so that a password cannot be guessed from many addresses.
  const ofAccount = new RateLimit({ perMinute: () => Math.ceil(limits.signIns() / 3) })
  const accountFailures = new FailureLimit({ limit: ofAccount, clientOf })
  return { failures, tokenFailures, accountFailures }
}

// Mantine creates style elements at run time, so inline styles are allowed and inline scripts are
// not.
function securityHeaders(): Koa.Middleware {
  return helmet({
    contentSecurityPolicy: {
      useDefaults: false,
      directives: {
        defaultSrc: ["'self'"],
        styleSrc: ["'self'", "'unsafe-inline'"],
        imgSrc: ["'self'", 'data:'],
        frameAncestors: ["'none'"],
        baseUri: ["'none'"],
        formAction: ["'self'"],
        objectSrc: ["'none'"],
      },
    },
    strictTransportSecurity: false,
    // Session pages open in their own tabs and must not access the page that opened them.
    crossOriginOpenerPolicy: { policy: 'same-origin' },
    referrerPolicy: { policy: 'same-origin' },
  })
}
