import { bodyParser } from '@koa/bodyparser'
import Router from '@koa/router'
import { auditedRequests, auditedTokens } from '../api/admin/audited-requests.ts'
import { Api } from '../api/api.ts'
import { controlApp } from '../api/app.ts'
import { OpenStreams, MAX_STREAMS } from '../api/event-stream.ts'
import { jobFor } from '../api/jobs/others-jobs.ts'
import { atFallbackNode, atHolder, atJobsNode, unreadableBody } from '../api/middleware.ts'
import { withRoles } from '../api/others.ts'
import { RateLimit } from '../api/rate-limit.ts'
import { tokenFailures } from '../api/sign-in/failure-limits.ts'
import { signedIn } from '../api/sign-in/signed-in.ts'
import { dataPaths } from '../config.ts'
import { PeerAssets } from '../nodes/peers/peer-assets.ts'
import type { OpenedNode } from './joined-cluster.ts'
import type { Subjects } from './wire-subjects.ts'

/** Creates the pages and the API of a node, with the routes of all subjects. */
export function controlPlane(opened: OpenedNode, subjects: Subjects, stopping: AbortSignal) {
  const { node, webDirectory, peerClient, log } = opened
  const { peers, clients } = subjects.peerSubject
  const { isFromPeer, clientOf } = clients
  const { ways, signIns, pageKeys } = subjects.signIn
  const api = emptyApi(opened, subjects, stopping)
  const openRouter = new Router()
  for (const subject of subjects.all) {
    subject.routes?.(api)
    subject.openRoutes?.(openRouter)
  }
  const app = controlApp({
    api,
    openRouter,
    peerRouter: subjects.peerRouter,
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
function emptyApi(
  { live, joined, log }: OpenedNode,
  subjects: Subjects,
  stopping: AbortSignal,
): Api {
  const { apiTokens, audit } = subjects
  const { sessions, sessionTokens } = subjects.sessionSubject
  const { workbenchJobs, jobTokens } = subjects.jobSubject
  const { signIns, pageKeys, accounts, roles, terms, wrongSecrets } = subjects.signIn
  const { apiForwarder, clients } = subjects.peerSubject
  const { clientOf, isSecure, isFromPeer } = clients
  const { fallbackNode } = subjects.placement
  const perMinute = () => live.config.api.sign_ins_per_minute
  const identify = signedIn({
    signIns,
    apiTokens,
    sessionTokens,
    jobTokens,
    pageKeys,
    accounts,
    isSecure,
    failures: tokenFailures({ perMinute, clientOf, wrongSecrets, log }),
  })
  return new Api({
    signedIn: withRoles({ roles }, auditedTokens({ audit, clientOf }, identify)),
    limited: new RateLimit({ perMinute: () => live.config.api.requests_per_minute }).ofUser(),
    limitedUploads: new RateLimit({
      perMinute: () => live.config.api.requests_per_minute,
    }).ofUser(),
    atFallbackNode: atFallbackNode({ fallbackNode, apiForwarder, signIns, isFromPeer }),
    readBody: bodyParser({ enableTypes: ['json'], jsonLimit: '100kb', onError: unreadableBody }),
    atHolder: atHolder({ sessions, apiForwarder }),
    atJobsNode: atJobsNode({
      jobFor: (asking, id) => jobFor(workbenchJobs, asking, id),
      jobsShared: live.config.jobs.shared,
      outputRoot: dataPaths(live.config).jobOutput,
      isMember: (node) => joined.nodes.get(node) !== undefined,
      apiForwarder,
    }),
    audited: auditedRequests({ audit, clientOf }),
    requireTerms: (user) => terms.require(user),
    openStreams: new OpenStreams({ most: MAX_STREAMS }),
    stopping,
  })
}
