import { bodyParser } from '@koa/bodyparser'
import Router from '@koa/router'
import { auditedRequests, auditedTokens } from '../api/admin/audited-requests.ts'
import { Api } from '../api/api.ts'
import { controlApp } from '../api/app.ts'
import { OpenStreams, STREAMS_MOST } from '../api/event-stream.ts'
import { jobFor } from '../api/jobs/others-jobs.ts'
import { atFallbackNode, atHolder, atJobsNode, unreadableBody } from '../api/middleware.ts'
import { withRoles } from '../api/others.ts'
import { RateLimit } from '../api/rate-limit.ts'
import { tokenFailures } from '../api/sign-in/failure-limits.ts'
import { signedIn } from '../api/sign-in/signed-in.ts'
import { PeerAssets } from '../nodes/peers/peer-assets.ts'
import { buildPeerRoutes } from './build-peer-routes.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { SharedServices } from './shared-services.ts'
import type { Subject } from './subject.ts'

/** Creates the pages and the API of a node, with the routes of these subjects. */
export function buildControlPlane(
  opened: OpenedNode,
  shared: SharedServices,
  subjects: readonly Subject[],
) {
  const { node, webDirectory, peerClient, log } = opened
  const { sessionServices, signInServices, peers, stopping } = shared
  const { isFromPeer, clientOf, ways, signIns, pageKeys } = signInServices
  const api = buildApi(opened, shared)
  const openRouter = new Router()
  for (const subject of subjects) {
    subject.routes?.(api)
    subject.openRoutes?.(openRouter)
  }
  const app = controlApp({
    api,
    openRouter,
    peerRouter: buildPeerRoutes(opened, { sessionServices, signInServices, stopping }),
    peerAssets: new PeerAssets({ others: () => peers.others(node), client: peerClient }),
    webDirectory,
    isFromPeer,
    clientOf,
    ways,
    signIns,
    pageKeys,
    log,
  })
  return { api, app }
}

/** Creates the API without operations. It uses `apiForwarder` for requests that only another node can answer. */
function buildApi({ live, joined, log }: OpenedNode, shared: SharedServices): Api {
  const { sessions, workbenchJobs, apiTokens, apiForwarder, terms, audit, stopping } = shared
  const { signIns, pageKeys, accounts, roles, wrongSecrets } = shared.signInServices
  const { clientOf, isSecure, isFromPeer } = shared.signInServices
  const { fallbackNode } = shared.placementServices
  const perMinute = () => live.config.api.sign_ins_per_minute
  const identify = signedIn({
    signIns,
    apiTokens,
    sessionTokens: shared.sessionServices.sessionTokens,
    pageKeys,
    allPagesHaveKeys: () =>
      joined.membership
        .members()
        .every(({ state, meta }) => state === 'failed' || meta.givesPageKeys),
    accounts,
    isSecure,
    failures: tokenFailures({ perMinute, clientOf, wrongSecrets, log }),
  })
  return new Api({
    signedIn: withRoles({ roles }, auditedTokens({ audit, clientOf }, identify)),
    limited: new RateLimit({ perMinute: () => live.config.api.requests_per_minute }).ofUser(),
    atFallbackNode: atFallbackNode({ fallbackNode, apiForwarder, signIns, isFromPeer }),
    readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '100kb', onError: unreadableBody }),
    atHolder: atHolder({ sessions, apiForwarder }),
    atJobsNode: atJobsNode({
      jobFor: (asking, id) => jobFor(workbenchJobs, asking, id),
      jobsShared: live.config.jobs.shared,
      apiForwarder,
    }),
    audited: auditedRequests({ audit, clientOf }),
    requireTerms: (user) => terms.require(user),
    openStreams: new OpenStreams({ most: STREAMS_MOST }),
    stopping,
  })
}
