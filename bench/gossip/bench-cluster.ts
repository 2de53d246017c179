import { until } from '../../test/fixtures/until.ts'
import { BenchMember } from './bench-member.ts'
import type { GossipContender } from './gossip-contenders.ts'
import type { LossyNetwork } from './lossy-network.ts'
import type { Sighting } from './reports.ts'
import { falseDeaths, seesAlive, type Spread, spreadOf } from './sightings.ts'

/** Members that start at the same time. If 50 start at once on two processors, they consider each other dead. */
const STARTS_AT_A_TIME = 4
const AGREE_MS = 180_000

/** The member processes of one contender. The first member is the seed and runs as long as the cluster. */
export class BenchCluster {
  readonly #contender: GossipContender
  readonly #network: LossyNetwork
  readonly #members: BenchMember[] = []
  readonly #past: BenchMember[] = []
  #falseDeathsOfPast = 0
  #seed = ''
  #started = 0

  private constructor(contender: GossipContender, network: LossyNetwork) {
    this.#network = network
    this.#contender = contender
  }

  /** Starts `size` members and waits until they all see each other. */
  static async start(
    contender: GossipContender,
    network: LossyNetwork,
    size: number,
  ): Promise<BenchCluster> {
    const cluster = new BenchCluster(contender, network)
    cluster.#seed = (await cluster.add().joined()).address
    while (cluster.#members.length < size) {
      const missing = Math.min(STARTS_AT_A_TIME, size - cluster.#members.length)
      const added = Array.from({ length: missing }, () => cluster.add())
      for (const member of added) await member.joined()
    }
    await cluster.agreed()
    return cluster
  }

  get members(): readonly BenchMember[] {
    return this.#members
  }

  /** Number of times that a running member was considered dead. */
  get falseDeaths(): number {
    return this.#falseDeathsOfPast + this.#falseDeathsOf(this.#members)
  }

  /** Waits until every member sees all others as alive. Throws after a timeout of minutes. */
  async agreed(): Promise<void> {
    const names = this.#members.map(({ name }) => name)
    await until(
      () => {
        this.#requireRunning()
        return this.#members.every(({ seen, name }) =>
          seesAlive(
            seen,
            names.filter((each) => each !== name),
          ),
        )
      },
      AGREE_MS,
      `${names.length} members of ${this.#contender.name} to see each other`,
    )
  }

  /** Removes a random member other than the seed from the list. Its process keeps running until it is killed. */
  takeOut(): BenchMember {
    const member = this.random()
    this.#members.splice(this.#members.indexOf(member), 1)
    this.#past.push(member)
    this.#falseDeathsOfPast += this.#falseDeathsOf([member])
    return member
  }

  /** Returns a random member other than the seed. Throws if there is only the seed. */
  random(): BenchMember {
    const index = 1 + Math.floor(Math.random() * (this.#members.length - 1))
    const member = this.#members[index]
    if (!member) throw new Error('a cluster of one has no other members')
    return member
  }

  /** Starts the process of another member, without waiting until it has joined. */
  add(): BenchMember {
    const name = `n${this.#started++}`
    const member = new BenchMember(
      name,
      this.#network.start([...this.#contender.command, name, this.#seed]),
    )
    this.#members.push(member)
    return member
  }

  /** Returns how long after `since` all members except the named one saw an event. Throws after a timeout of minutes. */
  async spread(
    name: string,
    since: number,
    isIt: (sighting: Sighting) => boolean,
  ): Promise<Spread> {
    const observers = this.#members.filter((member) => member.name !== name)
    return until(
      () => {
        this.#requireRunning()
        return spreadOf(
          observers.map(({ seen }) => seen),
          since,
          (sighting) => sighting.name === name && isIt(sighting),
        )
      },
      AGREE_MS,
      `news of ${name} to reach ${observers.length} members of ${this.#contender.name}`,
    ).catch((cause: unknown) => {
      const last = observers.map((observer) => {
        const sighting = observer.seen.findLast((each) => each.name === name)
        return `${observer.name} last saw ${JSON.stringify(sighting)}`
      })
      throw new Error([`${name} changed at ${since}.`, ...last].join('\n'), { cause })
    })
  }

  /** Ends all processes of the cluster. */
  stop(): void {
    for (const member of this.#members) member.kill()
  }

  #falseDeathsOf(running: readonly BenchMember[]): number {
    return falseDeaths(
      [...this.#members, ...this.#past].map(({ seen }) => seen),
      running.map(({ name }) => name),
    )
  }

  #requireRunning(): void {
    for (const member of this.#members) member.requireRunning()
  }
}
