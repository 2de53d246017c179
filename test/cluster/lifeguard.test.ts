import t from 'tap'
import { DEFAULT_TIMING, gossipKey } from '../../cluster/index.ts'
import { suspicionTimeout } from '../../cluster/timing.ts'
import { failed, inVirtualTime } from './cluster-of.ts'

const MIN_MS = suspicionTimeout(3, DEFAULT_TIMING)

t.test('a stalled process gets 15 s, and one that has ended does not', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    cluster.hasTcp = true
    await cluster.startAll(3)
    network.stalled.add(cluster.addressOf('n2'))
    await time.pass(14_000)
    t.strictSame(cluster.deaths, [])
    await time.pass(4000)
    t.ok(cluster.deaths.includes('n0: fail n2'))
    network.stalled.clear()
    await time.until(() => cluster.agrees())
    cluster.kill('n1')
    cluster.events.length = 0
    await time.pass(8000)
    t.ok(cluster.deaths.includes('n0: fail n1'))
  })
})

t.test('without any datagrams, TCP keeps members alive and carries their changes', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    cluster.hasTcp = true
    await cluster.startAll(3)
    network.loss = 1
    cluster.members.get('n1')?.updateMeta({ draining: true })
    await time.pass(20_000)
    t.ok(cluster.agrees())
    const observer = cluster.members.get('n0')
    t.equal(observer?.get('n1')?.meta.draining, true)
    t.ok(Number(observer?.heardAgo('n1')) > 19_000, 'the doctor still sees that UDP is blocked')

    network.stalled.add(cluster.addressOf('n1'))
    await time.until(() => observer?.get('n1')?.state === 'suspect')
    network.stalled.clear()
    await time.until(() => cluster.agrees())
    t.strictSame(cluster.deaths, [], 'a suspect refutes over TCP')
  })
})

for (const [what, changed] of [
  ['address', {}],
  ['key', { keys: [gossipKey('another secret')] }],
] as const) {
  t.test(
    `a successor at the same URL with another ${what} keeps no dead member alive`,
    async (t) => {
      await inVirtualTime(async (cluster, time) => {
        cluster.hasTcp = true
        await cluster.startAll(2)
        cluster.kill('n1')
        await cluster.start('n2', { url: 'http://n1.example:8787', ...changed })
        await time.pass(20_000)
        t.ok(cluster.deaths.includes('n0: fail n1'))
      })
    },
  )
}

t.test(
  'a member that is cut off is slow to judge, and others do not adopt its verdicts',
  async (t) => {
    await inVirtualTime(async (cluster, time, network) => {
      await cluster.startAll(5)
      network.kill(cluster.addressOf('n4'))
      const ofOthers = () => cluster.deaths.filter((event) => !event.endsWith('n4'))
      await time.pass(20_000)
      t.equal(cluster.deaths.length, 4, 'confirmed suspicions have expired')
      t.strictSame(ofOthers(), [], 'unconfirmed ones have not')
      await time.until(() => ofOthers().length === 4)
      network.revive(cluster.addressOf('n4'))
      await time.until(() => cluster.agrees())
      t.equal(ofOthers().length, 4)
    })
  },
)

t.test(
  'a member that reaches no relay probes less often, until probes succeed again',
  async (t) => {
    await inVirtualTime(async (cluster, time, network) => {
      await cluster.startAll(8)
      const member = cluster.members.get('n7')
      const suspects = () =>
        member?.members().filter(({ state }) => state === 'suspect').length ?? 0
      network.kill(cluster.addressOf('n7'))
      await time.pass(5000)
      t.ok(suspects() > 0 && suspects() <= 4, `${suspects()} suspects after ten intervals`)
      network.revive(cluster.addressOf('n7'))
      await time.pass(20_000)
      network.kill(cluster.addressOf('n7'))
      await time.pass(1010)
      t.ok(suspects() > 0)
    })
  },
)

t.test('a suspicion that is due after an own stall waits for the unread refutation', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    let stall = 0
    const member = await cluster.start('n0', {
      clock: { wall: () => time.now, monotonic: () => time.now + stall },
    })
    await cluster.start('n1')
    await time.until(() => cluster.agrees())
    network.loss = 1
    await time.until(() => member.get('n1')?.state === 'suspect')
    await time.pass(MIN_MS - 50)
    stall = 9000
    await time.pass(900)
    t.strictSame(failed(member), [])
    await time.pass(1000)
    t.strictSame(failed(member), ['n1'], 'without a refutation, it expires soon')
  })
})

t.test(
  'a member that joins after a death learns of it, and forgets it with the others',
  async (t) => {
    await inVirtualTime(async (cluster, time) => {
      const timing = { reapFailedAfter: 30_000 }
      await cluster.startAll(3, { timing })
      void cluster.members.get('n1')?.leave()
      cluster.members.delete('n1')
      cluster.kill('n2')
      await time.until(() => cluster.deaths.length > 0)
      await time.pass(20_000)
      const late = await cluster.start('n3', { timing })
      await time.pass(100)
      t.strictSame(failed(late), ['n2'], 'the member that has left is not failed')
      await time.pass(17_000)
      t.ok(cluster.agrees())
    })
  },
)
