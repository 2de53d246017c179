import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import t, { type Test } from 'tap'
import type { JobJson } from '../../../src/api/jobs/job-json.ts'
import type { ApiUser, SessionResponse } from '../../fixtures/api.ts'
import { untilJob } from '../../fixtures/jobs/jobs.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { until } from '../../fixtures/until.ts'
import type { KubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'

const MANY = 100
/** How long a busy machine may take to start all pods, in ms. */
const LIMIT = 20 * 60_000

t.test(`${MANY} sessions and ${MANY} jobs start together, and a node is killed`, async (t) => {
  const { user, one, namespace, scripts } = await startPodCluster(t, { ides: placePlainIde })
  const stopWatching = watchPods(t, namespace)
  const ran = join(scripts.directory, 'many')
  const script = await scripts.write('many.sh', `echo "$1" >>${ran}`)
  const numbers = Array.from({ length: MANY }, (_, at) => at)
  const began = performance.now()
  const passed = (what: string) =>
    t.comment(`${what} after ${Math.round((performance.now() - began) / 1000)} s`)

  const [sessions, jobs] = await Promise.all([
    createAll<SessionResponse>(
      user,
      'sessions',
      numbers.map(() => ({ ide: 'jupyterlab', cluster: 'pods' })),
    ),
    createAll<JobJson>(
      user,
      'jobs',
      numbers.map((at) => ({ script, args: [`${at}`], cluster: 'pods' })),
    ),
  ])
  await one.kill()
  passed('all are created')

  await t.test('each job runs once', async (t) => {
    for (const { id } of jobs) await untilJob(user, id, { state: 'Finished', exitCode: 0 }, LIMIT)
    passed('all jobs have ended')
    const seen = readFileSync(ran, 'utf8').trim().split('\n').map(Number)
    t.strictSame(
      seen.toSorted((a, b) => a - b),
      numbers,
    )
  })

  await t.test('each session has an IDE of its own', async (t) => {
    for (const { id } of sessions) await user.untilState(id, 'Active', LIMIT)
    passed('all sessions are active')
    // An IDE that several sessions share would remember more than one request.
    const answers = await Promise.all(
      sessions.map((session) => ideState(user, session, 'remember')),
    )
    t.strictSame(
      answers.map(({ remembered }) => remembered),
      numbers.map(() => 1),
    )
    t.equal((await scripts.pids(join(namespace.directory, 'ides', 'ide.mjs'))).length, MANY)
  })

  t.equal((await stopWatching()).size, sessions.length + jobs.length, 'no pod is replaced')
})

/**
 * Watches the pods of a namespace. The returned function ends the watch, and returns the names of all pods that have existed.
 * The counters of Jobs would miss some, because a suspended Job does not count the pod that it deletes.
 */
function watchPods(t: Test, { name, kubernetes }: KubernetesNamespace) {
  const args = [`--namespace=${name}`, 'get', 'pods', '--watch', '--output=name']
  const watch = execa('kubectl', args, { env: kubernetes.environment, reject: false, lines: true })
  const stop = async () => {
    watch.kill()
    return new Set((await watch).stdout)
  }
  t.teardown(stop)
  return stop
}

/** Creates all at once, as clients should: again with the same key, if a busy server responds with 503. */
function createAll<T>(
  user: ApiUser,
  kind: 'sessions' | 'jobs',
  bodies: readonly object[],
): Promise<readonly T[]> {
  const create = async (body: object, at: number) => {
    const response = await until(async () => {
      const answer = await user.fetch(`/api/v1/${kind}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'idempotency-key': `${kind}-${at}` },
        body: JSON.stringify(body),
      })
      return answer.status === 503 ? undefined : answer
    }, LIMIT)
    if (!response.ok) throw new Error(`POST ${kind}: ${response.status} ${await response.text()}`)
    return (await response.json()) as T
  }
  return Promise.all(bodies.map(create))
}
