import t from 'tap'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import { JobScripts } from '../../fixtures/jobs/jobs.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

t.test('a stopping node still answers, but gets no new sessions and jobs', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const scripts = await JobScripts.in(await dataDirectory(t))
  const script = await scripts.write('short.sh', '')
  const stopping = await cluster.add('stopping', { server: { stop_delay_seconds: 600 } })
  t.teardown(() => stopping.die())
  await stopping.revive()
  await untilAllSeeAll(user, { nodes: [...nodes, stopping] })
  process.kill(stopping.pid, 'SIGTERM')
  await until(() => stopping.log().some(({ msg }) => msg.includes('still accepts connections')))
  for (const { name, address } of [stopping, nodes[0]]) {
    const wishes = { sessions: { ide: 'jupyterlab' }, jobs: { script } }
    for (const [kind, wish] of Object.entries(wishes)) {
      // On a busy machine, nodes may suspect each other for a moment, and respond with 503.
      const { status, body } = await until(async () => {
        const answer = await user
          .at(address)
          .request<{ readonly node: string }>('POST', `/api/v1/${kind}`, wish)
        return answer.status === 503 ? undefined : answer
      })
      t.equal(status, 201, `${name} accepts new ${kind}`)
      // It is the only node without sessions, so it would be the first choice.
      t.not(body.node, 'stopping')
    }
  }
})
