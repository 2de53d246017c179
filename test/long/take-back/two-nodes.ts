import type { Test } from 'tap'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { startTestCluster, type TestNode } from '../../fixtures/cluster.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'

/** Starts two nodes with the plain IDE, and signs a user in at the first. Their addresses survive a restart. */
export async function startTwoNodes(t: Test, options: Parameters<typeof startTestCluster>[1] = {}) {
  const place = await dataDirectory(t)
  const settings = { ides: { directory: await placePlainIde(place) }, ...options.settings }
  const cluster = await startTestCluster(t, { nodes: 2, inheriting: true, ...options, settings })
  const [one, two] = cluster.nodes
  if (one === undefined || two === undefined) throw new Error('a node is missing')
  const user = await cluster.signIn(one)
  await untilAllSeeAll(user, cluster)
  return { cluster, one, two, user, place, scripts: await JobScripts.in(place) }
}

/** Starts a session on a node, and returns it with the state of its IDE after one change. */
export async function usedSession(user: ApiUser, { name: node }: TestNode, more: object = {}) {
  const session = await user.start('jupyterlab', 'Active', { node, ...more })
  return { ...session, state: await ideState(user, session, 'remember') }
}

/** Stops a session and waits until it has ended. */
export async function stop(user: ApiUser, { id }: Pick<SessionResponse, 'id'>): Promise<void> {
  await user.request('DELETE', `/api/v1/sessions/${id}`)
  await user.untilState(id, 'Stopped')
}

/** Starts a stopped session again, and returns the state of its new IDE after one change. */
export async function restart(user: ApiUser, session: Pick<SessionResponse, 'id' | 'url'>) {
  await user.request('POST', `/api/v1/sessions/${session.id}/restart`)
  await user.untilState(session.id, 'Active')
  return ideState(user, session, 'remember')
}

/** Returns the ids of the sessions or jobs that the nodes have logged as taken back. */
export function takenBack(nodes: readonly TestNode[], kind: 'session' | 'job'): readonly unknown[] {
  const sentence = `took back a ${kind} that the database had forgotten`
  return nodes.flatMap((node) =>
    node.log().flatMap((line) => (line.msg === sentence ? [line[kind]] : [])),
  )
}
