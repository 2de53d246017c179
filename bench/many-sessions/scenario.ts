import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { BrowserSockets } from './browser-sockets.ts'
import { inParallel } from './in-parallel.ts'
import { accountNames, type LoadPlan, SESSIONS_PER_USER } from './load-plan.ts'
import type { AtSize, LoadMeasurements, Rest } from './load-result.ts'
import { Person, refusals } from './person.ts'
import { readCluster, sumOfMetric } from './readings.ts'
import type { PrivateCluster } from './private-cluster.ts'

/** The number of people who start or stop sessions at the same time. */
const AT_ONCE = 6
/** How long the benchmark waits for WebSockets to close and for jobs to expire, in ms. */
const PATIENCE_MS = 150_000

interface ScenarioDeps {
  readonly cluster: PrivateCluster
  readonly plan: LoadPlan
  readonly say: (text: string) => void
}

/** Fills a cluster with people and their sessions, measures it at each step, and empties it again. */
export class Scenario {
  readonly #deps: ScenarioDeps
  readonly #people: Person[] = []

  constructor(deps: ScenarioDeps) {
    this.#deps = deps
  }

  /** Runs all steps. Throws if a request or a session fails. */
  async run(): Promise<LoadMeasurements> {
    const { sizes } = this.#deps.plan
    await this.#warmUp()
    const empty = await this.#rest()
    const small = await this.#measureAt(sizes[0])
    const large = await this.#measureAt(sizes[1])
    const sockets = await this.#webSockets()
    const classSeconds = await this.#startClass()
    await this.#empty()
    await this.#jobsExpired()
    const emptied = await this.#rest(this.#deps.plan.idleSeconds / 2)
    return { empty, small, large, sockets, classSeconds, emptied, refusals: refusals.count }
  }

  /** Runs all code once, so that the base line contains it and the first size does not pay for compiling it. */
  async #warmUp(): Promise<void> {
    const [size] = this.#deps.plan.sizes
    await this.#growTo(size / 2)
    const sockets = new BrowserSockets()
    await sockets.open(this.#people, size)
    await sockets.close()
    await this.#empty()
  }

  /** Measures the last starts before this size, and then the idle cluster. Both sizes measure as many starts. */
  async #measureAt(size: number): Promise<AtSize> {
    const { cluster, plan } = this.#deps
    const count = plan.sizes[0] * 0.8
    await this.#growTo(size - count)
    const from = await readCluster(cluster)
    await this.#growTo(size)
    const starts = { count, from, to: await readCluster(cluster) }
    // Nodes begin to ask new sessions whether they are busy.
    await delay(plan.idleSeconds * 500)
    return { size, starts, rest: await this.#rest() }
  }

  async #rest(seconds = this.#deps.plan.idleSeconds): Promise<Rest> {
    const { cluster, say } = this.#deps
    say(`measuring the idle cluster with ${this.#people.length * SESSIONS_PER_USER} sessions`)
    const from = await readCluster(cluster)
    await delay(seconds * 1000)
    const to = await readCluster(cluster)
    return { from, to, collected: await readCluster(cluster, 'collect') }
  }

  async #webSockets(): Promise<LoadMeasurements['sockets']> {
    const { cluster, plan, say } = this.#deps
    const open = () => sumOfMetric(cluster, 'atelier_websockets')
    say(`opening ${plan.webSockets} WebSockets`)
    const sockets = new BrowserSockets()
    await sockets.open(this.#people, plan.webSockets)
    const opened = await readCluster(cluster, 'collect')
    say('waiting until the nodes notice the vanished browsers')
    const begin = performance.now()
    sockets.vanish()
    await sockets.close()
    await patiently(async () => (await open()) === 0)
    const seconds = (performance.now() - begin) / 1000
    return {
      count: plan.webSockets,
      opened,
      seconds,
      left: await open(),
      broken: sockets.broken,
      rest: await this.#rest(plan.idleSeconds / 2),
    }
  }

  /** Returns the seconds from the first sign-in until all members of a class have loaded a page of their session. */
  async #startClass(): Promise<number> {
    const { plan, say } = this.#deps
    say(`starting a class of ${plan.classSize}`)
    const begin = performance.now()
    await Promise.all(this.#newcomers(plan.classSize).map((arrive) => arrive(1)))
    return (performance.now() - begin) / 1000
  }

  async #growTo(size: number): Promise<void> {
    const newcomers = this.#newcomers(size / SESSIONS_PER_USER - this.#people.length)
    await inParallel(AT_ONCE, newcomers, async (arrive) => {
      await arrive(SESSIONS_PER_USER)
      this.#deps.say(`${this.#people.length * SESSIONS_PER_USER} of ${size} sessions`)
    })
  }

  /** Returns a function for each of the next people, with which that person arrives and starts sessions. */
  #newcomers(count: number): ((sessions: number) => Promise<void>)[] {
    const { cluster, plan } = this.#deps
    const names = accountNames(plan).slice(this.#people.length, this.#people.length + count)
    return names.map((name, index) => async (sessions) => {
      const port = cluster.servers[index % cluster.servers.length]?.port ?? 0
      const person = await Person.arrive(name, port, cluster.proxySecret)
      for (let started = 0; started < sessions; started++) await person.start()
      this.#people.push(person)
    })
  }

  async #empty(): Promise<void> {
    const { say } = this.#deps
    const people = this.#people.splice(0)
    // A stop mostly waits for the next check of the job.
    await inParallel(4 * AT_ONCE, people, async (person, index) => {
      await person.leave()
      say(`${index + 1} of ${people.length} people have left`)
    })
  }

  async #jobsExpired(): Promise<void> {
    const { cluster, say } = this.#deps
    say('waiting until the ended jobs expire')
    const files = () =>
      cluster.servers.flatMap(({ directory }) => readdirSync(join(directory, 'jobs')))
    await patiently(async () => !files().some((name) => /^[0-9a-z]{12}$/.test(name)))
  }
}

/** Waits for a condition. If it does not come true, the measurements show what is left. */
async function patiently(isDone: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS
  while (performance.now() < deadline && !(await isDone())) await delay(1000)
}
