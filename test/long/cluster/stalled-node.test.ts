import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { startOnEach, untilAllSeeAll } from '../../fixtures/clients/cluster-view.ts'
import type { TestCluster } from '../../fixtures/cluster.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'

const PAUSE_SECONDS = 9

const deathsIn = ({ nodes }: TestCluster) =>
  nodes.flatMap((node) => node.log()).filter(({ msg }) => msg === 'a node does not respond').length

t.test('requests through nginx wait for a node that pauses for 9 s', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  const [, session] = await startOnEach(user, cluster)
  const [, slow] = nodes
  const places = nodes.map(({ address }) => new URL(address).host)
  const url = `${await startBalancer(t, 'nginx', places)}${session?.url}api/told`
  const ask = async (method: string, hint: string) => {
    const headers = { cookie: `${user.cookie}; ${hint}`, origin: new URL(url).origin }
    const response = await fetch(url, { method, headers })
    const body = await response.text()
    return response.ok ? undefined : `${method} ${response.status} ${body}`
  }
  const before = deathsIn(cluster)
  const answers: Promise<string | undefined>[] = []
  for (let pause = 0; pause < 3; pause++) {
    process.kill(slow.pid, 'SIGSTOP')
    for (let second = 0; second < PAUSE_SECONDS; second++) {
      for (const hint of ['', `atelier-node=${slow.name}`])
        answers.push(ask(second % 2 === 0 ? 'GET' : 'POST', hint))
      await delay(1000)
    }
    process.kill(slow.pid, 'SIGCONT')
    await Promise.all(answers)
    await untilAllSeeAll(user, cluster)
  }
  const failures = (await Promise.all(answers)).filter((failure) => failure !== undefined)
  t.strictSame(
    [...new Set(failures)],
    [],
    `${failures.length} of ${answers.length} requests failed`,
  )
  t.equal(deathsIn(cluster), before, 'no node was marked as failed')
})

t.test('a node that receives no datagrams stays alive by its HTTP port', async (t) => {
  const { cluster, nodes, user } = await sharedCluster()
  await untilAllSeeAll(user, cluster)
  const before = deathsIn(cluster)
  const [{ host }] = nodes
  t.teardown(() => host?.heal())
  host?.loseDatagrams(100)
  // Longer than any suspicion among three nodes.
  await delay(20_000)
  t.ok(Number(host?.lostDatagrams()) > 0)
  t.equal(deathsIn(cluster), before)
})
