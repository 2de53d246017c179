import { setTimeout as delay } from 'node:timers/promises'
import { until } from '../fixtures/until.ts'
import type { NodeView, Recorder, SeenRun, SeenSession, View } from './history.ts'
import { disagreements, unsettled } from './rules/agreement.ts'
import { idesOf, waitedIn } from './rules/facts.ts'
import type { Server } from './site/server.ts'
import type { Site } from './site/site.ts'
import { type Client, errorOf, seenJob, seenSession, send } from './users/client.ts'
import { useSession } from './users/tab.ts'
import type { User } from './users/user.ts'

/** The time between two views, in ms. */
const LOOK_MS = 1000
/** How long a calm waits for the nodes to finish what they have begun, in ms in which they could run. */
const SETTLE_MS = 60_000

export interface CalmDeps {
  readonly site: Site
  readonly recorder: Recorder
  readonly administrator: Client
  readonly users: readonly User[]
}

/** Waits until each server has started its processes. */
export async function untilUp({ servers }: Site): Promise<void> {
  for (const server of servers) await until(() => server.isUp(), undefined, `${server.name} starts`)
}

/**
 * Records the beginning of a calm, and what the nodes say until they agree and have settled. `lastChanges` resolves when
 * the users' last requests have ended.
 */
export async function observeCalm(deps: CalmDeps, lastChanges: Promise<unknown>): Promise<void> {
  const { site, recorder } = deps
  await untilUp(site)
  const began = recorder.now()
  recorder.add('calm', {}, began)
  let isQuiet = false
  void lastChanges.then(() => (isQuiet = true))
  await untilOrLate(recorder, async () => {
    const wasQuiet = isQuiet
    const view = await viewOf(deps)
    site.witness.look()
    recorder.add('view', view)
    const problems = [...disagreements(view), ...unsettled(view, idesOf(recorder.history))]
    return wasQuiet && problems.length === 0
  })
  await lastChanges
}

/** Repeats a check until it succeeds or the time to settle is over. The rules judge the result. */
export async function untilOrLate(
  recorder: Recorder,
  check: () => Promise<boolean>,
): Promise<void> {
  const began = recorder.now()
  while (!(await check())) {
    const ended = recorder.now()
    if (ended - began - waitedIn(recorder.history, { began, ended }) > SETTLE_MS) return
    await delay(LOOK_MS)
  }
}

async function viewOf(deps: CalmDeps): Promise<View> {
  const began = deps.recorder.now()
  const views = deps.site.servers.map(async (server) => {
    const view = await nodeViewOf(deps, server).catch((error: Error) => error.message)
    return [server.name, view] as const
  })
  return { began, by: Object.fromEntries(await Promise.all(views)) }
}

async function nodeViewOf({ administrator, users }: CalmDeps, server: Server): Promise<NodeView> {
  const address = `http://${server.place}`
  const list = async <T>(path: string) => {
    const answer = await administrator.request<{ items: T[] }>('GET', `/api/v1${path}`, { address })
    if (answer.status !== 200) throw new Error(`${path}: ${errorOf(answer)}`)
    return answer.body.items
  }
  const [sessions, jobs, nodes] = await Promise.all([
    list<SeenSession>('/sessions?user=*&limit=200'),
    list<SeenRun>('/jobs?user=*&limit=200&state=Pending,Running,Suspended,Lost'),
    list<NodeView['nodes'][number]>('/nodes'),
  ])
  const tokens = users
    .flatMap((user) => user.tokens)
    .map(async ({ name, token }) => {
      const headers = { authorization: `Bearer ${token}` }
      return [name, (await send('GET', `${address}/api/v1/me`, { headers })).status] as const
    })
  const answers = users.flatMap(({ client }) =>
    sessions
      .filter(({ user, state }) => user === client.user && (state === 'Active' || state === 'Idle'))
      .map(async ({ id }) => [id, await useSession(client, id, address)] as const),
  )
  return {
    sessions: sessions.map(seenSession),
    jobs: jobs.map(seenJob),
    nodes: nodes.map(({ name, state, draining }) => ({ name, state, draining })),
    tokens: Object.fromEntries(await Promise.all(tokens)),
    answers: Object.fromEntries(await Promise.all(answers)),
  }
}
