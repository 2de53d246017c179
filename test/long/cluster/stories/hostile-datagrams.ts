import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import type { Test } from 'tap'
import { systemClock } from '../../../../cluster/timing.ts'
import { gossipKey } from '../../../../cluster/index.ts'
import { DatagramSeal } from '../../../../cluster/sealed-datagram.ts'
import { ClusterKey } from '../../../../src/auth/cluster-key.ts'
import { HOSTILE } from '../../../cluster/hostile-datagrams.ts'
import type { TestCluster, TestNode } from '../../../fixtures/cluster.ts'
import { nodeStates, untilAllSeeAll } from '../../../fixtures/clients/cluster-view.ts'
import { sharedCluster } from '../../../fixtures/shared-cluster.ts'
import { steadyRequests } from '../../../fixtures/clients/steady-requests.ts'
import { until } from '../../../fixtures/until.ts'

const KINDS = 5
/** The number of datagrams between two waits. The receive queue of a socket can hold this many. */
const AT_ONCE = 50
/** The level of errors in the log. */
const ERROR = 50

/** Sends `count` hostile datagrams to a node and checks that the node keeps working. */
export async function hostileDatagrams(t: Test, count: number): Promise<void> {
  const { cluster, nodes, user } = await sharedCluster()
  const [attacked, other] = nodes
  const since = attacked.log().length
  const { pid } = attacked
  const answers = steadyRequests(t, async () => {
    const { status } = await user.fetch('/api/v1/sessions')
    return status === 200 ? undefined : `answered ${status}`
  })
  const states = steadyRequests(t, async () => {
    const { 'node-1': state } = await nodeStates(user.at(other.address))
    return state === 'failed' || state === undefined
      ? `the other node sees it as ${state}`
      : undefined
  })

  const [row] = await cluster.db.query<{ address: string; id: string }>(
    `select gossip_address as address, cluster.id from atelier.nodes, atelier.cluster
     where name = 'node-1'`,
  )
  const [host, port] = row?.address.split(':') ?? []
  const socket = createSocket('udp4')
  t.teardown(() => socket.close())
  const hostile = await datagramsOf(cluster, row?.id ?? '')
  for (let sent = 0; sent < count; sent++) {
    const datagram = hostile(sent)
    await new Promise<void>((resolve, reject) => {
      socket.send(datagram, Number(port), host, (error) => (error ? reject(error) : resolve()))
    })
    if (sent % AT_ONCE === 0)
      while ((await queueOf(attacked, Number(port))).bytes > 0) await delay(1)
  }

  await until(async () => (await queueOf(attacked, Number(port))).bytes === 0)
  t.equal((await queueOf(attacked, Number(port))).dropped, 0, 'no datagram was dropped')
  await untilAllSeeAll(user, cluster)
  for (const stream of [answers, states]) {
    const { made: asked, failures } = await stream.stop()
    t.strictSame(failures, [], `${asked} requests were answered meanwhile`)
  }
  t.equal(attacked.pid, pid)
  // On a busy machine, a node may also log unrelated lines.
  const lines = attacked.log().slice(since)
  t.strictSame(
    lines.filter(({ level }) => Number(level) >= ERROR),
    [],
    'no errors were logged',
  )
  t.ok(lines.length < 20, `${lines.length} lines were written`)
  const names = nodes.map(({ name }) => name)
  t.strictSame(Object.keys(await nodeStates(user)), names, 'no fake node was added')
}

/** Returns a function that creates hostile datagrams: random, sealed with a wrong key, truncated or replayed. */
async function datagramsOf(
  { keyFile }: TestCluster,
  label: string,
): Promise<(at: number) => Uint8Array> {
  const clock = systemClock
  const clusterKey = new ClusterKey(Buffer.from(await readFile(keyFile, 'utf8'), 'base64'))
  const own = new DatagramSeal({ keys: [gossipKey(clusterKey.derive('gossip'))], label, clock })
  const strange = new DatagramSeal({ keys: [gossipKey(randomBytes(32))], label, clock })
  const first = own.seal(Buffer.from('hello'))
  return (at) => {
    const [, payload = Buffer.alloc(0)] = HOSTILE[Math.floor(at / KINDS) % HOSTILE.length] ?? []
    if (at % KINDS === 0) return randomBytes(Math.floor(Math.random() * 1400))
    if (at % KINDS === 1) return strange.seal(payload)
    const sealed = own.seal(payload)
    if (at % KINDS === 2) return sealed
    if (at % KINDS === 3) return sealed.subarray(0, Math.floor(Math.random() * sealed.length))
    return first
  }
}

/** Returns the queued bytes and the dropped datagrams of this IPv4 UDP port on the host of the node. */
async function queueOf(
  { pid }: TestNode,
  port: number,
): Promise<{ bytes: number; dropped: number }> {
  const lines = (await readFile(`/proc/${pid}/net/udp`, 'utf8'))
    .split('\n')
    .map((line) => line.trim())
  const end = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  const fields = lines.map((line) => line.split(/\s+/)).find(([, local]) => local?.endsWith(end))
  if (fields === undefined) throw new Error(`no socket uses UDP port ${port}`)
  return { bytes: parseInt(fields[4]?.split(':')[1] ?? '', 16), dropped: Number(fields.at(-1)) }
}
