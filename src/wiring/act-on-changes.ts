import type { SessionProxy } from '../gateway/proxy/session-proxy.ts'
import { isFinalJob } from '../jobs/workbench-job.ts'
import type { PeerLinks } from '../nodes/peers/peer-links.ts'
import { reconcilerOf } from '../sessions/reconcile-sessions.ts'
import { isFinal } from '../sessions/session.ts'
import type { Sessions } from '../sessions/sessions.ts'
import type { TaskDriver } from '../system/task.ts'
import type { JobServices } from './build-jobs.ts'
import type { SessionServices } from './build-sessions.ts'
import type { OpenedNode } from './joined-cluster.ts'

interface ChangeParts {
  readonly sessionServices: SessionServices
  readonly jobServices: JobServices
  readonly sessions: Pick<Sessions, 'withdraw'>
  readonly sessionProxy: Pick<SessionProxy, 'closeSession' | 'closeNode'>
  readonly links: PeerLinks
  readonly tasks: Pick<TaskDriver, 'hint'>
}

/** Reacts to changes of sessions, jobs and nodes: clears caches and triggers tasks. */
export function actOnChanges(opened: OpenedNode, parts: ChangeParts): void {
  onSessions(opened, parts)
  onJobs(opened, parts)
  onNodes(opened, parts)
}

function onSessions({ live, node, joined }: OpenedNode, parts: ChangeParts): void {
  const { sessionServices, sessions, sessionProxy, tasks } = parts
  const { sessionCache, activity, watch, ports, reports, sessionTokens, sharing } = sessionServices
  const { externalClusters } = sessionServices
  const forget = (id: string) => {
    sessionProxy.closeSession(id)
    activity.forget(id)
    watch.forget(id)
    ports.forget(id)
    reports.forget(id)
    sessionTokens.ended(id)
  }
  sessionCache.on('removed', ({ id }) => forget(id))
  live.onChange(() => sessionCache.all().forEach((session) => sharing.check(session)))
  sessionCache.on('changed', (session, before) => {
    sharing.check(session)
    // Connections to the superseded job are no longer valid.
    if (before !== undefined && before.epoch !== session.epoch) forget(session.id)
    const isLost = session.state === 'Lost' && session.node !== node
    // Requests to a suspended session would wait, and take up the browser's connections.
    if (isLost || session.reasonCode === 'suspended') sessionProxy.closeSession(session.id)
    void sessions.withdraw(session).catch(() => undefined)
    if (isFinal(session.state)) forget(session.id)
    // The final measurement is available.
    if (isFinal(session.state) && session.node === node) tasks.hint('note-usage', session.id)
    if (session.node === node) {
      const isExternal = externalClusters.has(session.cluster)
      if (isExternal) tasks.hint(reconcilerOf(session.cluster))
      else tasks.hint(reconcilerOf(null), session.id)
    }
    joined.news.emit('changed')
  })
}

function onJobs({ node }: OpenedNode, { jobServices, tasks }: ChangeParts): void {
  const { unfinished, outputs, watch } = jobServices
  watch.on('ended', ({ webhook }) => {
    if (webhook !== null) tasks.hint('deliver-webhooks')
  })
  unfinished.on('changed', (job, before) => {
    const mayLetStart = isFinalJob(job.state) && unfinished.waiting(job.user) > 0
    if (job.node === node || mayLetStart) tasks.hint('reconcile-jobs')
    // Another node has taken the job over and stores its output.
    if (job.node !== node && before?.node === node) void outputs.ended(job.id)
    if (job.node !== node) return
    if (isFinalJob(job.state)) void outputs.ended(job.id)
    else outputs.follow(job)
  })
}

function onNodes({ node, joined }: OpenedNode, { tasks, links, sessionProxy }: ChangeParts): void {
  links.on('cut', (other) => sessionProxy.closeNode(other))
  const { membership, news, nodes } = joined
  nodes.on('changed', () => {
    // An administrator has started or ended draining this node.
    if (nodes.get(node)?.draining !== membership.local.meta.draining) tasks.hint('renew-lease')
  })
  membership.on('fail', () => tasks.hint('lose-nodes'))
  // The node may have ended between a change and its hint.
  membership.on('fail', () => tasks.hint('read-locations'))
  membership.on('leave', () => nodes.resync())
  news.on('changed', () => tasks.hint('tell-launcher'))
}
