import t from 'tap'
import { ApiUser, type SessionResponse } from '../../fixtures/api.ts'
import { startOnEach } from '../../fixtures/clients/cluster-view.ts'
import { startBalancer } from '../../fixtures/network/balancers.ts'
import { FaithfulSocket } from '../../fixtures/network/faithful-socket.ts'
import { sharedCluster } from '../../fixtures/shared-cluster.ts'
import { until } from '../../fixtures/until.ts'

/** Sends a request to a session with this hint, and returns the status and the hint that the response sets. */
async function visit({ address, cookie }: ApiUser, { url }: SessionResponse, hint = '') {
  const response = await fetch(`${address}${url}api/status`, {
    headers: { cookie: `${cookie}; ${hint}` },
  })
  await response.text()
  const given = response.headers.getSetCookie().find((each) => each.startsWith('atelier-node='))
  return { status: response.status, given }
}

for (const name of ['nginx', 'haproxy'] as const) {
  t.test(`${name} sends the traffic of a session to its node`, async (t) => {
    const { cluster, nodes, user: direct } = await sharedCluster()
    const sessions = await startOnEach(direct, cluster)
    const places = nodes.map(({ address }) => new URL(address).host)
    const user = direct.at(await startBalancer(t, name, places))
    const hintOf = ({ node }: SessionResponse) => `atelier-node=${node}`

    for (const session of sessions) {
      const right = `${hintOf(session)}; Path=${session.url}; HttpOnly; SameSite=Lax`
      const wrong = sessions.filter((other) => other !== session).map(hintOf)
      for (const hint of ['', ...wrong, 'atelier-node=gone', 'atelier-node=127.0.0.1:1/"$x']) {
        t.strictSame(await visit(user, session, hint), { status: 200, given: right }, hint)
      }
      t.strictSame(await visit(user, session, hintOf(session)), { status: 200, given: undefined })
      const stranger = new ApiUser({ address: user.address, cookie: 'a=b' })
      t.strictSame(await visit(stranger, session, hintOf(session)), {
        status: 404,
        given: undefined,
      })
    }

    const sockets = sessions.flatMap((session) => {
      const cookie = `${user.cookie}; ${hintOf(session)}`
      const hinted = new ApiUser({ address: user.address, cookie })
      return Array.from({ length: 6 }, () => {
        const socket = new FaithfulSocket({ user: hinted, path: `${session.url}api/echo` })
        socket.start(t)
        return { session, socket }
      })
    })
    await until(() => sockets.every(({ socket }) => socket.isOpen))
    const [, sick] = nodes
    const others = sockets.filter(({ session }) => session.node !== sick.name)
    const { session: there } = sockets.find((each) => !others.includes(each)) ?? {}
    if (there === undefined) throw new Error(`${sick.name} has no session`)

    process.kill(sick.pid, 'SIGSTOP')
    // Requests of the first seconds may wait in the node. The test ends them with the node.
    let answers = 0
    await until(() => {
      const count = ({ status }: { status: number }) => (answers += Number(status === 503))
      visit(user, there, hintOf(there)).then(count, () => undefined)
      return new Promise((resolve) => setTimeout(() => resolve(answers > 0), 500))
    })
    t.equal((await visit(user, there, hintOf(there))).status, 503, 'another node answers')
    await sick.kill()
    await sick.start()
    await until(async () => (await visit(user, there, hintOf(there))).status === 200)
    await sick.stop()
    await sick.start()
    await until(() => sockets.every(({ socket }) => socket.isOpen))
    t.strictSame(
      others.map(({ socket }) => socket.opened),
      others.map(() => 1),
      'a node that hangs, dies and restarts interrupts no WebSocket of other nodes',
    )
  })
}
