import type { Test } from 'tap'
import { DEFAULT_TIMING, suspicionTimeout } from '../../cluster/timing.ts'
import { alive, failed, inVirtualTime } from './cluster-of.ts'

// Of three members, each probes the two others in turn, so the dead one is probed within three periods.
const SUSPECTED_WITHIN_MS = 3000

/** The number of members, and the seed for random numbers. */
type Case = readonly [count: number, seed: number]

/** Kills a member in clusters of these sizes and checks that all others mark it as failed. */
export async function deathIsNoticed(t: Test, counts: readonly number[]): Promise<void> {
  for (const count of counts) {
    await inVirtualTime(async (cluster, time) => {
      await cluster.startAll(count)
      cluster.kill(`n${count - 1}`)
      const took = await time.until(() =>
        cluster.all.every((member) => member.get(`n${count - 1}`)?.state === 'failed'),
      )
      t.ok(
        took < SUSPECTED_WITHIN_MS + suspicionTimeout(count, DEFAULT_TIMING),
        `${count} members: ${took} ms`,
      )
      t.equal(cluster.events.filter((event) => event.includes('fail')).length, count - 1)
    })
  }
}

/** Kills a member, then the first members that suspect it. Checks that the others still mark it as failed. */
export async function suspicionRunsOut(t: Test, seeds: readonly number[]): Promise<void> {
  for (const seed of seeds) {
    await inVirtualTime(
      async (cluster, time) => {
        await cluster.startAll(6)
        const suspecting = () =>
          cluster.all.filter((member) => member.get('n5')?.state === 'suspect')
        cluster.kill('n5')
        await time.until(() => suspecting().length > 0)
        const accusers = suspecting()
        await time.until(() => suspecting().length === cluster.all.length)
        for (const { local } of accusers) cluster.kill(local.name)
        const took = await time.until(() =>
          cluster.all.every((member) => member.get('n5')?.state === 'failed'),
        )
        t.ok(
          took <= suspicionTimeout(6, DEFAULT_TIMING),
          `seed ${seed}: ${took} ms, without its ${accusers.length} accusers`,
        )
      },
      { seed },
    )
  }
}

/** Splits the network into halves for `cutMs` and checks that they find each other again. */
export async function halvesHeal(t: Test, cases: readonly Case[], cutMs: number): Promise<void> {
  for (const [count, seed] of cases) {
    await inVirtualTime(
      async (cluster, time, network) => {
        await cluster.startAll(count)
        const addresses = cluster.all.map(({ local }) => local.address)
        network.cut(addresses.slice(0, count / 2), addresses.slice(count / 2))
        await time.until(() => cluster.all.every((member) => failed(member).length === count / 2))
        t.ok(cluster.all.every((member) => alive(member).length === count / 2))
        await time.pass(cutMs)
        network.heal()
        const took = await time.until(() => cluster.agrees())
        t.ok(took < 60_000, `${count} members: healed after ${took} ms`)
      },
      { seed },
    )
  }
}

/** Drops 20 % of all datagrams for a minute and checks that no member is marked as failed. */
export async function lossKillsNobody(t: Test, seeds: readonly number[]): Promise<void> {
  for (const seed of seeds) {
    await inVirtualTime(
      async (cluster, time, network) => {
        await cluster.startAll(10)
        network.loss = 0.2
        await time.pass(60_000)
        network.loss = 0
        await time.until(() => cluster.agrees())
        const deaths = cluster.events.filter((event) => event.includes('fail'))
        t.same(deaths, [], `no member was marked as failed in 60 s, seed ${seed}`)
      },
      { seed },
    )
  }
}

/** Pauses a member for 4 s several times and checks that it is not marked as failed. */
export async function standingStillIsNoDeath(t: Test, cases: readonly Case[]): Promise<void> {
  for (const [count, seed] of cases) {
    await inVirtualTime(
      async (cluster, time, network) => {
        await cluster.startAll(count)
        for (let i = 0; i < 5; i++) {
          network.kill(cluster.addressOf('n1'))
          await time.pass(4000)
          network.revive(cluster.addressOf('n1'))
          await time.pass(5000)
        }
        t.same(
          cluster.events.filter((event) => event.includes('fail')),
          [],
          `${count} members`,
        )
      },
      { seed },
    )
  }
}

/** Cuts the network and drops datagrams at random. Checks that all views are equal after the network heals. */
export async function viewsBecomeEqual(t: Test, seeds: readonly number[]): Promise<void> {
  for (const seed of seeds) {
    await inVirtualTime(
      async (cluster, time, network) => {
        await cluster.startAll(7)
        for (let round = 0; round < 4; round++) {
          const addresses = cluster.all.map(({ local }) => local.address)
          network.cut(
            addresses.filter(() => Math.random() < 0.5),
            addresses.filter(() => Math.random() < 0.5),
          )
          network.loss = Math.random() * 0.4
          await time.pass(Math.random() * 20_000)
          network.heal()
          await time.pass(Math.random() * 5000)
        }
        network.loss = 0
        const took = await time.until(() => cluster.agrees())
        t.ok(took < 60_000, `seed ${seed}: ${took} ms`)
      },
      { seed },
    )
  }
}
