import t from 'tap'
import { alive, failed, inVirtualTime, META } from './cluster-of.ts'
import {
  deathIsNoticed,
  suspicionRunsOut,
  halvesHeal,
  lossKillsNobody,
  standingStillIsNoDeath,
  viewsBecomeEqual,
} from './stories.ts'
import { strictly } from '../fixtures/strictly.ts'

t.test('all members mark a dead member as failed, in small and large clusters', (t) =>
  deathIsNoticed(t, [2, 3, 10]),
)

t.test('a dead member is marked as failed even if the first accusers die too', (t) =>
  suspicionRunsOut(t, [1]),
)

t.test('both halves of a split network keep working and find each other again', (t) =>
  halvesHeal(t, [[6, 2]], 60_000),
)

t.test('the halves find each other without seeds', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    let seeds = [cluster.addressOf('n0')]
    await cluster.startAll(4, { seeds: () => seeds })
    seeds = []
    const addresses = cluster.all.map(({ local }) => local.address)
    network.cut(addresses.slice(0, 2), addresses.slice(2))
    await time.until(() => cluster.all.every((member) => failed(member).length === 2))
    await time.pass(60_000)
    network.heal()
    await time.until(() => cluster.agrees())
    t.pass('healed')
  })
})

t.test('at 20 % datagram loss, no live member is marked as failed', (t) => lossKillsNobody(t, [1]))

t.test('an update of a member reaches all others within a second', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(30)
    cluster.members.get('n7')?.updateMeta({ sessions: 12, load: 0.5 })
    const took = await time.until(() =>
      cluster.all.every((member) => member.get('n7')?.meta.sessions === 12),
    )
    t.ok(took < 1000, `${took} ms`)
    t.same(cluster.members.get('n3')?.get('n7')?.meta, { ...META, sessions: 12, load: 0.5 })
  })
})

t.test(
  'a member that leaves is shown as leaving and then removed, even at 50 % datagram loss',
  async (t) => {
    await inVirtualTime(async (cluster, time, network) => {
      await cluster.startAll(5)
      const leaver = cluster.members.get('n4')
      leaver?.startLeaving()
      await time.until(() => cluster.all.every((member) => member.get('n4')?.state === 'leaving'))
      network.loss = 0.5
      const left = leaver?.leave()
      cluster.members.delete('n4')
      await time.until(() => cluster.all.every((member) => member.get('n4') === undefined))
      await left
      await time.pass(60_000)
      t.ok(
        cluster.all.every((member) => member.get('n4') === undefined),
        'the member stays removed',
      )
      t.equal(cluster.events.filter((event) => event.endsWith('leave n4')).length, 4)
      t.notOk(cluster.events.some((event) => event.endsWith('fail n4')))
    })
  },
)

t.test('a member that has left can join again at the same address', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(3)
    const left = cluster.members.get('n2')?.leave()
    await time.pass(1000)
    await left
    await cluster.start('n2', { bootId: 'second' })
    await time.until(() => cluster.agrees())
    t.equal(cluster.members.get('n0')?.get('n2')?.bootId, 'second')
  })
})

t.test('a restart faster than failure detection is recognized by the boot id', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    await cluster.startAll(3)
    cluster.kill('n2')
    await time.pass(200)
    network.revive(cluster.addressOf('n2'))
    await cluster.start('n2', { bootId: 'second', meta: { ...META, version: '0.2.0' } })
    await time.until(() => cluster.all.every((member) => member.get('n2')?.bootId === 'second'))
    t.ok(cluster.events.includes('n0: restart n2') && cluster.events.includes('n1: restart n2'))
    t.notOk(cluster.events.some((event) => event.includes('fail')))
    t.equal(
      cluster.members.get('n2')?.local.meta.version,
      '0.2.0',
      'the restarted member keeps its own metadata',
    )
    t.equal(cluster.members.get('n0')?.get('n2')?.meta.version, '0.2.0')
  })
})

t.test('a member that restarts with its clock set back can join again', async (t) => {
  await inVirtualTime(async (cluster, time, network) => {
    await cluster.startAll(3)
    for (let i = 0; i < 50; i++) cluster.members.get('n2')?.updateMeta({ sessions: i + 1 })
    await time.pass(1000)
    cluster.kill('n2')
    await time.until(() => cluster.all.every((member) => member.get('n2')?.state === 'failed'))
    network.revive(cluster.addressOf('n2'))
    const { clock } = time
    await cluster.start('n2', {
      bootId: 'second',
      clock: { wall: () => clock.wall() - 25_000, monotonic: () => clock.monotonic() },
    })
    await time.until(() => cluster.agrees())
    t.equal(cluster.members.get('n0')?.get('n2')?.bootId, 'second')
  })
})

t.test('a member with a clock that is a minute off is rejected and counted', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(2)
    const { clock } = time
    const late = await cluster.start('n2', {
      clock: { wall: () => clock.wall() - 60_000, monotonic: () => clock.monotonic() },
    })
    await time.pass(30_000)
    t.same(alive(late), ['n2'])
    t.ok((cluster.members.get('n0')?.counts().rejected['wrong-time'] ?? 0) > 0)
  })
})

t.test('a failed member is eventually removed from all lists', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(3, { timing: { reapFailedAfter: 60_000, reapLeftAfter: 60_000 } })
    cluster.kill('n2')
    await time.until(() => cluster.all.every((member) => member.get('n2')?.state === 'failed'))
    const took = await time.until(() =>
      cluster.all.every((member) => member.get('n2') === undefined),
    )
    t.ok(took >= 50_000)
    await time.pass(60_000)
    t.ok(cluster.agrees())
    t.notOk(
      cluster.events.some((event) => event.includes('leave')),
      'the failure is not reported as a leave',
    )
  })
})

t.test('a member with a lagging event loop suspects no others until it recovers', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    let lag = 0
    const { clock } = time
    await cluster.startAll(2)
    const lagging = await cluster.start('n2', {
      clock: { wall: () => clock.wall(), monotonic: () => clock.monotonic() + lag },
    })
    await time.until(() => cluster.agrees())
    cluster.network.cut([cluster.addressOf('n0'), cluster.addressOf('n1')])
    for (let i = 0; i < 40; i++) {
      lag += 400
      await time.pass(400)
    }
    t.same(alive(lagging), ['n0', 'n1', 'n2'])
    await time.until(() => alive(lagging).length === 1)
    t.pass('the member detects failures again')
  })
})

t.test('a member that pauses for 4 s is not marked as failed', (t) =>
  standingStillIsNoDeath(t, [[3, 2]]),
)

t.test('tiny changes of the load are not sent to other members', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(2)
    await time.pass(10_000)
    let updates = 0
    cluster.members.get('n1')?.on('update', () => updates++)
    for (const load of [0.501, 0.502, 0.499, 0.5049]) {
      cluster.members.get('n0')?.updateMeta({ load })
      await time.pass(1000)
    }
    t.equal(updates, 1)
    t.equal(cluster.members.get('n1')?.get('n0')?.meta.load, 0.5)
  })
})

t.test('a second node with the same name is a conflict, but a moved node is not', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    await cluster.startAll(2)
    await time.pass(1000)
    cluster.kill('n1')
    const moved = await cluster.start('n2', { name: 'n1', bootId: 'moved' })
    cluster.members.delete('n2')
    cluster.members.set('n1', moved)
    await time.until(() => cluster.members.get('n0')?.get('n1')?.bootId === 'moved')
    t.ok(cluster.events.includes('n0: restart n1'), 'the same name at a new address is a restart')
    await time.pass(60_000)
    t.ok(cluster.agrees())
    t.notOk(cluster.events.some((event) => event.includes('conflict')))
    await cluster.start('n3', { name: 'n0', bootId: 'impostor' })
    await time.until(() => cluster.events.includes('n0: conflict n0'))
    t.equal(cluster.members.get('n0')?.get('n0')?.bootId, 'boot-of-n0')
  })
})

t.test('a member retries the seeds after any error', async (t) => {
  await inVirtualTime(async (cluster, time) => {
    const problems: string[] = []
    let asked = 0
    await cluster.start('n0')
    await cluster.start('n1', {
      problem: (error) => problems.push(error.message),
      seeds: async () => {
        if (asked++ === 0) throw new Error('the database is unavailable')
        return asked < 3 ? ['nonsense', 'nobody.invalid:7946'] : ['node-zero.example:7946']
      },
      lookup: async (name) => {
        if (name === 'nobody.invalid') throw new Error('ENOTFOUND')
        return [{ address: '10.0.0.1' }]
      },
    })
    await time.until(() => cluster.agrees())
    t.match(
      problems,
      strictly([
        'cannot get the seeds of the cluster',
        'invalid seed "nonsense": expected host:port',
        'cannot resolve the seed "nobody.invalid:7946"',
      ]),
    )
  })
})

t.test('all live members agree again after random network failures', (t) =>
  viewsBecomeEqual(t, [10]),
)
