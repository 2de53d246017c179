import type { IncomingMessage } from 'node:http'
import { bodyParser } from '@koa/bodyparser'
import Router from '@koa/router'
import Koa from 'koa'
import helmet from 'koa-helmet'
import type { Log } from '../log.ts'
import type { Tally } from '../system/tally.ts'
import { Api } from './api.ts'
import { type AssetParts, assetsElsewhere } from './assets-elsewhere.ts'
import { type RunningParts, runningRoutes } from './sessions/running.ts'
import {
  atFallbackNode,
  atHolder,
  atJobsNode,
  errorAnswers,
  type FallbackParts,
  genuineHops,
  type HolderParts,
  type JobHolderParts,
  ownOrigin,
  unreadableBody,
} from './middleware.ts'
import { type DashboardParts, dashboardRoutes } from './admin/dashboard.ts'
import { type DocumentParts, documentRoutes } from './document.ts'
import { type EventParts, eventRoutes } from './events.ts'
import { FailureLimit, RateLimit } from './rate-limit.ts'
import { type HealthParts, healthRoutes } from './health.ts'
import { type HistoryParts, historyRoutes } from './admin/history.ts'
import { type IdeParts, ideRoutes } from './sessions/ides.ts'
import { type FileParts, fileRoutes } from './files/files.ts'
import { transferRoutes } from './files/transfers.ts'
import { type JobChoiceParts, jobChoiceRoutes } from './jobs/job-choices.ts'
import { type JobParts, jobRoutes } from './jobs/jobs.ts'
import type { JobOutputAccess } from './jobs/job-access.ts'
import { jobDownloadRoutes } from './jobs/job-download.ts'
import { jobLineRoutes } from './jobs/job-lines.ts'
import { type JobOutputParts, jobOutputRoutes } from './jobs/job-output.ts'
import { jobOutputEventRoutes } from './jobs/job-output-events.ts'
import { jobUsageRoutes } from './jobs/job-usage.ts'
import { type MetricsParts, metricsRoutes } from './nodes/metrics.ts'
import { type KeepParts, keepRoutes } from './sessions/keep.ts'
import { type RestartParts, restartRoutes } from './sessions/restart.ts'
import { type SessionParts, sessionRoutes } from './sessions/sessions.ts'
import { type ClusterChoiceParts, sessionChoiceRoutes } from './sessions/cluster-choices.ts'
import { ClusterOutlook } from './sessions/cluster-outlook.ts'
import { limitRoutes, type UserLimitParts } from './sessions/limits.ts'
import { type LauncherParts, launcherRoutes } from './nodes/launcher.ts'
import { type MeParts, meRoutes } from './sign-in/me.ts'
import { type OutputParts, outputRoutes } from './sessions/output.ts'
import { type NodeEventParts, nodeEventRoutes } from './nodes/node-events.ts'
import { type NodeParts, nodeRoutes } from './nodes/nodes.ts'
import { type NoticeParts, noticeRoutes } from './admin/notices.ts'
import { OpenStreams, STREAMS_MOST } from './event-stream.ts'
import { type PeerParts, peerRoutes } from './nodes/peer.ts'
import { type PortParts, portRoutes } from './sessions/ports.ts'
import { type PageParts, pages } from './pages.ts'
import { type ProfileParts, profileRoutes } from './sessions/profiles.ts'
import { type ProjectParts, projectRoutes } from './files/projects.ts'
import { type ScheduleParts, scheduleRoutes } from './jobs/schedules.ts'
import { signedIn, type SignedInParts } from './sign-in/signed-in.ts'
import { type LinkParts, signInRoutes } from './sign-in/sign-in.ts'
import { type PasswordParts, passwordRoutes } from './sign-in/sign-in-password.ts'
import { type ProxiedParts, proxiedRoutes } from './sign-in/sign-in-proxied.ts'
import { type SignOutParts, signOutRoutes } from './sign-in/sign-out.ts'
import { type TokenParts, tokenRoutes } from './sign-in/tokens.ts'
import { type WebhookParts, webhookRoutes } from './jobs/webhooks.ts'
import { type VersionParts, versionRoutes } from './sessions/versions.ts'

/** Rate limits of users and clients. */
interface LimitParts {
  /**
   * Requests per minute of each user, and failed sign-ins per minute of each client. Read on every
   * request.
   */
  readonly limits: { readonly requests: () => number; readonly signIns: () => number }
  readonly clientOf: (request: IncomingMessage) => { readonly address: string }
  /** Counts failed sign-ins and invalid API tokens. */
  readonly wrongSecrets: Tally<'sign-in' | 'token'>
}

/** Dependencies of the control plane. */
export type ControlParts = LimitParts & { readonly log: Log } & DocumentParts &
  LinkParts &
  Omit<PasswordParts, 'failures' | 'accountFailures'> &
  ProxiedParts &
  SignOutParts &
  HealthParts &
  MetricsParts &
  Omit<SignedInParts, 'failures'> &
  MeParts &
  IdeParts &
  VersionParts &
  ProfileParts &
  UserLimitParts &
  ClusterChoiceParts &
  SessionParts &
  JobParts &
  JobOutputAccess &
  JobHolderParts &
  JobChoiceParts &
  FileParts &
  ScheduleParts &
  WebhookParts &
  KeepParts &
  RestartParts &
  OutputParts &
  PortParts &
  RunningParts &
  PeerParts &
  HolderParts &
  FallbackParts &
  EventParts &
  LauncherParts &
  JobOutputParts &
  NodeParts &
  NodeEventParts &
  DashboardParts &
  HistoryParts &
  NoticeParts &
  ProjectParts &
  TokenParts &
  AssetParts &
  PageParts

/**
 * Builds the control plane (pages and API). The middleware is listed in the order in which requests
 * pass through it.
 */
export function controlApp(parts: ControlParts): Koa {
  const app = new Koa()
  app.silent = true

  app.use(errorAnswers(parts.log))
  app.use(securityHeaders())
  app.use(genuineHops(parts))
  const health = new Router()
  healthRoutes(health, parts)
  metricsRoutes(health, parts, { isOpen: false })
  app.use(health.routes())
  app.use(peerRoutes(parts).routes())

  app.use(ownOrigin())
  for (const middleware of apiOf(parts).middleware()) app.use(middleware)
  app.use(assetsElsewhere(parts))
  app.use(pages(parts))
  return app
}

/** Builds the API with all its operations. */
export function apiOf(given: ControlParts): Api {
  const { limits, clientOf, wrongSecrets, log } = given
  const outlook = new ClusterOutlook(given)
  const parts = {
    ...given,
    extras: { ...given.extras, outlook },
    jobExtras: { ...given.jobExtras, outlook },
  }
  const requests = new RateLimit({ perMinute: limits.requests })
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
  const api = new Api({
    signedIn: signedIn({ ...parts, failures: tokenFailures }),
    limited: requests.ofUser(),
    atFallbackNode: atFallbackNode(parts),
    readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '100kb', onError: unreadableBody }),
    atHolder: atHolder(parts),
    atJobsNode: atJobsNode(parts),
    openStreams: new OpenStreams({ most: STREAMS_MOST }),
    stopping: parts.stopping,
  })
  documentRoutes(api, parts)
  signInRoutes(api, { ...parts, failures })
  passwordRoutes(api, { ...parts, failures, accountFailures })
  proxiedRoutes(api, parts)
  signOutRoutes(api, parts)
  meRoutes(api, parts)
  ideRoutes(api, parts)
  versionRoutes(api, parts)
  profileRoutes(api, parts)
  sessionChoiceRoutes(api, parts)
  limitRoutes(api, parts)
  sessionRoutes(api, parts)
  jobRoutes(api, parts)
  jobLineRoutes(api, parts)
  jobDownloadRoutes(api, parts)
  jobOutputEventRoutes(api, parts)
  jobUsageRoutes(api, parts)
  jobChoiceRoutes(api, parts)
  fileRoutes(api, parts)
  transferRoutes(api, parts)
  scheduleRoutes(api, parts)
  webhookRoutes(api, parts)
  keepRoutes(api, parts)
  restartRoutes(api, parts)
  outputRoutes(api, parts)
  portRoutes(api, parts)
  runningRoutes(api, parts)
  eventRoutes(api, parts)
  tokenRoutes(api, parts)
  launcherRoutes(api, parts)
  jobOutputRoutes(api, parts)
  nodeRoutes(api, parts)
  nodeEventRoutes(api, parts)
  dashboardRoutes(api, parts)
  historyRoutes(api, parts)
  noticeRoutes(api, parts)
  projectRoutes(api, parts)
  return api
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
