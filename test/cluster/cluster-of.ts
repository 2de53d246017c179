import {
  gossipKey,
  type Member,
  type MemberMeta,
  type MemberState,
  SwimMembership,
  type SwimMembershipDeps,
  type TcpFallback,
} from '../../cluster/index.ts'
import { FakeNetwork } from './fake-network.ts'
import { VirtualTime } from './virtual-time.ts'

export const KEY = gossipKey('the secret of the test cluster')

export const META: MemberMeta = { version: '0.1.0', sessions: 0, load: 0, draining: false }

/** Returns the parts of a member, with defaults for those that a test does not set. */
export function depsOf(
  name: string,
  deps: Pick<SwimMembershipDeps, 'transport'> & Partial<SwimMembershipDeps>,
): SwimMembershipDeps {
  return {
    name,
    bootId: `boot-of-${name}`,
    url: `http://${name}.example:8787`,
    meta: META,
    keys: [KEY],
    label: 'test',
    seeds: () => [],
    ...deps,
  }
}

/** A member as others see it. */
export function memberOf(name: string, changed: Partial<Member> = {}): Member {
  return {
    name,
    bootId: `boot-of-${name}`,
    startedAt: 1_800_000_000_000,
    address: '10.0.0.1:7946',
    url: `http://${name}.example:8787`,
    state: 'alive',
    meta: META,
    ...changed,
  }
}

/** Members on an in-memory network in virtual time. The first member is the seed for all others. */
export class FakeCluster {
  readonly time: VirtualTime
  readonly network: FakeNetwork
  readonly members = new Map<string, SwimMembership>()
  readonly events: string[] = []
  /** Whether members that start from now on can use TCP. */
  hasTcp = false
  /** The class of the members that start from now on. */
  implementation = SwimMembership

  constructor({ time, network }: { time: VirtualTime; network: FakeNetwork }) {
    this.time = time
    this.network = network
  }

  get all(): readonly SwimMembership[] {
    return [...this.members.values()]
  }

  addressOf(name: string): string {
    return `10.0.0.${Number(name.slice(1)) + 1}:7946`
  }

  async start(
    name: string,
    {
      problem = () => {},
      ...changed
    }: Partial<SwimMembershipDeps> & { problem?: (error: Error) => void } = {},
  ): Promise<SwimMembership> {
    const address = this.addressOf(name)
    const member = new this.implementation(
      depsOf(name, {
        transport: this.network.transport(address),
        seeds: () => [this.addressOf('n0')],
        clock: this.time.clock,
        ...(this.hasTcp && { tcp: this.#tcpOf(address) }),
        ...changed,
      }),
    )
    for (const event of ['join', 'restart', 'leave', 'fail', 'conflict'] as const) {
      member.on(event, (...[{ name: other }]) => {
        if (this.all.includes(member)) this.events.push(`${name}: ${event} ${other}`)
      })
    }
    member.on('problem', problem)
    this.members.set(name, member)
    await member.join()
    return member
  }

  async startAll(count: number, changed: Partial<SwimMembershipDeps> = {}): Promise<void> {
    for (let i = 0; i < count; i++) await this.start(`n${i}`, changed)
    await this.time.until(() => this.agrees(), `${count} members that see one another alive`)
  }

  /** Simulates the death of the member's process. */
  kill(name: string): void {
    this.network.kill(this.addressOf(name))
    this.members.delete(name)
  }

  /** Returns whether every running member sees exactly the running members, all of them alive. */
  agrees(): boolean {
    const names = [...this.members.keys()].sort().join()
    return this.all.every(
      (member) =>
        alive(member).join() === names && member.members().length === alive(member).length,
    )
  }

  /** The events of members that were marked as failed. */
  get deaths(): readonly string[] {
    return this.events.filter((event) => event.includes('fail'))
  }

  #tcpOf(from: string): TcpFallback {
    const { network } = this
    const serverAt = (url: string) =>
      this.all.find(({ local }) => local.url === url && network.connects(from, local.address))
    return {
      listens: async (url) => serverAt(url) !== undefined,
      async probe({ url }, probe) {
        const server = serverAt(url)
        const isStalled = [from, server?.local.address ?? ''].some((end) =>
          network.stalled.has(end),
        )
        const answer = isStalled ? undefined : server?.respondToProbe(probe)
        if (answer === undefined) throw new Error(`${url} does not answer`)
        return answer
      },
    }
  }
}

/** Returns the names of the members that this member sees as alive. */
export function alive(member: SwimMembership): readonly string[] {
  return inState('alive', member)
}

/** Returns the names of the members that this member sees as failed. */
export function failed(member: SwimMembership): readonly string[] {
  return inState('failed', member)
}

function inState(wanted: MemberState, member: SwimMembership): readonly string[] {
  return member
    .members()
    .filter(({ state }) => state === wanted)
    .map(({ name }) => name)
}

/** Runs a scenario in virtual time on an in-memory network. The same seed gives the same run. */
export async function inVirtualTime(
  story: (cluster: FakeCluster, time: VirtualTime, network: FakeNetwork) => Promise<void>,
  { seed = 1 }: { seed?: number } = {},
): Promise<void> {
  const time = new VirtualTime()
  const restore = time.install(seed)
  try {
    const network = new FakeNetwork()
    await story(new FakeCluster({ time, network }), time, network)
  } finally {
    // Finishes pending work in virtual time, because it would never end in real time.
    await time.pass(0)
    restore()
  }
}
